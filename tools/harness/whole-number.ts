/** The value of an option of a program under test/. Errors: it is no number from 1 on, with which the program would do nothing. */
export const wholeNumber = (option: string, text: string): number => {
  if (!/^[1-9]\d*$/.test(text)) throw new Error(`--${option} ${text}: give a whole number from 1 on`)
  return Number(text)
}
