/** Quotes `text` as a single POSIX shell argument, for commands that the user will copy. Quotes are added only where needed. */
export const shellWord = (text: string): string =>
  /^[\w./:@%+,-][\w./:@%+,=-]*$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`
