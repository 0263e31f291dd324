/**
 * Numbers with units, as Ceph prints them: at most two decimals, and a space before a byte unit.
 *
 * Source: ceph src/include/types.h format_u, byte_u_t, si_u_t.
 */

const BYTE_UNITS = ['B', 'KiB', 'MiB', 'GiB', 'TiB', 'PiB', 'EiB']
const SI_UNITS = ['', 'k', 'M', 'G', 'T', 'P', 'E']

const TEXT_CHARS_MAX = 7

const printScaled = (value: bigint, base: number, units: readonly string[], separator: string): string => {
  let index = 0
  let whole = value
  while (whole >= BigInt(base) && index < units.length - 1) {
    whole /= BigInt(base)
    index++
  }
  const unit = `${separator}${units[index] ?? ''}`
  const divisor = BigInt(base) ** BigInt(index)
  if (index === 0 || value % divisor === 0n) return `${whole}${unit}`
  const quotient = Number(value) / Number(divisor)
  // Two decimals, fewer when the text with its unit would be longer than seven characters.
  for (let decimals = 2; decimals > 0; decimals--) {
    const text = `${quotient.toFixed(decimals)}${unit}`
    if (text.length <= TEXT_CHARS_MAX) return text
  }
  return `${quotient.toFixed(0)}${unit}`
}

/** Prints a size with a binary unit, such as `1.5 MiB`. */
export const printBytes = (bytes: bigint): string => printScaled(bytes, 1024, BYTE_UNITS, ' ')

/** Prints a count with an SI suffix, such as `1.5k`. */
export const printCount = (count: bigint): string => printScaled(count, 1000, SI_UNITS, '')
