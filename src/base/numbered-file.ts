/** The names of a monitor's rotating files, such as `a.00000012.recording`. They sort by age. */

const NUMBER_DIGITS = 8
const STEM = /^(.+)\.(\d{8})$/

export const numberedFile = (name: string, number: number, suffix: string): string =>
  `${name}.${String(number).padStart(NUMBER_DIGITS, '0')}${suffix}`

/** Inverse of `numberedFile`; undefined for other files. */
export const parseNumberedFile = (
  file: string,
  suffix: string,
): { readonly name: string; readonly number: number } | undefined => {
  const [, name, number] = STEM.exec(file.endsWith(suffix) ? file.slice(0, -suffix.length) : '') ?? []
  return name === undefined ? undefined : { name, number: Number(number) }
}
