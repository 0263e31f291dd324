/**
 * Parses a runbook: lines of `ceph …` commands with a shell's quotes, comments and separators. Nothing is run or expanded, and whatever
 * only a shell could interpret is an error, so that no command is left out unnoticed.
 */
import * as E from 'fp-ts/lib/Either.js'

export interface RunbookCommand {
  readonly line: number
  /** The arguments of `ceph`, or one of whatif's own steps. */
  readonly words: readonly string[]
}

/** The loop with which upmap-remapped.py of cernceph/ceph-scripts waits for peering. */
const WAIT_LOOP = /while ceph (?:status|-s|health) \| grep -q "[\w\\|+ ]{1,200}"; do sleep \d+; done/g
/** `$ `, `[user@host dir]# ` or `user@host:dir# `. A bare `#` begins a comment. */
const PROMPT = /^(?:\$|\[[^\]]{1,200}\][#$]|[\w-]{1,64}@[^\s#$]{1,200}[#$]) /
const DISCARDED_OUTPUT = / (?:[12&]?> ?\/dev\/null|2>&1)(?=[\s;]|$)/g
const TOKEN = /\s+|#.*|&&|[;&]|(?:[^\s"'\\;&|<>$`(){}*?]|\\.|'[^']*'|"(?:[^"\\$`]|\\.)*")+/y
const WITHOUT_EFFECT = ['sleep', 'wait', 'echo', 'set', 'date', 'true']
const STEP_VERBS = ['down', 'up', 'out', 'in', 'add', 'osd', 'pg']
/** Far more than a command that lists every OSD of the largest cluster. */
export const LINE_CHARS_MAX = 1 << 20

const unquote = (word: string): string => {
  let [text, quote] = ['', '']
  for (let at = 0; at < word.length; at++) {
    const char = word.charAt(at)
    if (char === '\\' && (quote === '' || (quote === '"' && '"\\$`'.includes(word.charAt(at + 1)))))
      text += word.charAt(++at)
    else if (quote === '' ? char === '"' || char === "'" : char === quote) quote = quote === '' ? char : ''
    else text += char
  }
  return text
}

const splitCommands = (line: string): E.Either<string, readonly (readonly string[])[]> => {
  if (line.length > LINE_CHARS_MAX)
    return E.left(`the line has more than ${LINE_CHARS_MAX} characters; split it`)
  const text = line.trim().replace(PROMPT, '').replace(WAIT_LOOP, 'wait').replace(DISCARDED_OUTPUT, '')
  const [pattern, commands]: [RegExp, string[][]] = [new RegExp(TOKEN), [[]]]
  for (let at = 0; at < text.length; at = pattern.lastIndex) {
    const token = pattern.exec(text)?.[0]
    if (token === undefined)
      return E.left(
        `\`${text.slice(at, at + 30)}\` needs a shell; write out variables, loops and pipes, and close all quotes`,
      )
    if (/^[;&]/.test(token)) commands.push([])
    else if (!/^[\s#]/.test(token)) commands.at(-1)?.push(unquote(token))
  }
  return E.right(commands)
}

const withoutWrappers = (words: readonly string[]): readonly string[] => {
  const wrapper = [['sudo'], ['cephadm', 'shell', '--'], ['cephadm', 'shell'], ['monclave']].find((prefix) =>
    prefix.every((word, i) => words[i] === word),
  )
  return wrapper === undefined ? words : withoutWrappers(words.slice(wrapper.length))
}

/** Errors: a message that begins with a line number. */
export const parseRunbook = (text: string): E.Either<string, readonly RunbookCommand[]> => {
  const lines = text.split(/\r\n|[\r\n]/)
  const steps: RunbookCommand[] = []
  for (let at = 0; at < lines.length; at++) {
    const line = at + 1
    let joined = lines[at] ?? ''
    // A backslash at the end of a comment continues nothing: that line parses as it is.
    while (joined.endsWith('\\') && at + 1 < lines.length && E.isLeft(splitCommands(joined)))
      joined = joined.slice(0, -1) + (lines[++at] ?? '')
    const commands = splitCommands(/^```\w*$/.test(joined) ? '' : joined)
    if (E.isLeft(commands)) return E.left(`${line}: ${commands.left}`)
    for (const words of commands.right.map(withoutWrappers)) {
      const [program] = words
      if (program === undefined || WITHOUT_EFFECT.includes(program)) continue
      const isCeph = program.split('/').at(-1) === 'ceph'
      if (!isCeph && !STEP_VERBS.includes(program))
        return E.left(
          `${line}: \`${program}\` is not \`ceph\`; write \`down NAME\` and \`up NAME\` for stopping and starting OSDs or hosts`,
        )
      steps.push({ line, words: isCeph ? words.slice(1) : words })
    }
  }
  return E.right(steps)
}
