/** Quotes `text` as a single POSIX shell argument, for commands that the user will copy. Quotes are added only where needed. */
export const shellQuote = (text: string): string =>
  /^[\w./:@%+,-][\w./:@%+,=-]*$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`
