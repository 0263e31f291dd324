/** `text` as one word of a POSIX shell, for a command that the user is to copy. Quotes are added only where needed. */
export const shellWord = (text: string): string =>
  /^[\w./:@%+,-][\w./:@%+,=-]*$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`
