/**
 * The value of a numeric option of a test program. Fails unless it is an integer of at least 1, because the program would do nothing
 * otherwise.
 */
export const wholeNumber = (option: string, text: string): number => {
  if (!/^[1-9]\d*$/.test(text)) throw new Error(`--${option} ${text}: give a whole number from 1 on`)
  return Number(text)
}
