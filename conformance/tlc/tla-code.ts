/** Separates the code of a TLA+ module or configuration from its comments, for the hashes of proofs, counterexamples and graphs. */

/** Neither kind of comment begins within a string. One in braces is a pragma, and so is code, unless it only selects a prover. */
const IN_CODE = /\(\*\{(?! by \(prover:"\w+"\) \}\*\))|\(\*|\\\*.*|"(?:\\.|[^"\\\n])*"|[^("\\]+|[^]/y
/** Comments nest. */
const IN_COMMENT = /\(\*|\*\)|[^(*]+|[^]/y

/** Replaces comments by blanks. Columns are kept, because they delimit bulleted lists. */
export const withoutComments = (text: string): string => {
  let [code, depth] = ['', 0]
  while (code.length < text.length) {
    const pattern = depth > 0 ? IN_COMMENT : IN_CODE
    pattern.lastIndex = code.length
    const [token = ' '] = pattern.exec(text) ?? []
    if (token === '(*') depth++
    code += depth > 0 || token.startsWith('\\*') ? token.replace(/./g, ' ') : token
    if (token === '*)') depth--
  }
  return code
}

/** The same for two texts that differ only in comments, empty lines and blanks at the ends of lines. */
export const codeOf = (text: string): string =>
  withoutComments(text)
    .split('\n')
    .map((line) => line.trimEnd())
    .join('\n')
    .replace(/\n+/g, '\n')

/** The modules that a module extends or instantiates. */
export const namedModules = (text: string): readonly string[] =>
  [...withoutComments(text).matchAll(/\bEXTENDS\s+(\w+(?:\s*,\s*\w+)*)|\bINSTANCE\s+(\w+)/g)].flatMap(
    ([, list, instance]) => (list ?? instance ?? '').split(/\s*,\s*/),
  )
