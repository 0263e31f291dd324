/**
 * Parses a runbook: lines of `ceph …` commands with a shell's quotes, comments and separators. Nothing is run or expanded, and whatever
 * only a shell could interpret is an error, so that no command is left out unnoticed.
 */
import * as E from 'fp-ts/lib/Either.js'
import { isHostProgram } from './procedure/host-programs.ts'
import { PROSE, UNTIL_SAFE } from './procedure/procedure.ts'

export interface RunbookCommand {
  readonly line: number
  /** The arguments of `ceph`, or one of whatif's own steps. `#` begins a line that may be a comment or a command. */
  readonly words: readonly string[]
}

/** The loop with which upmap-remapped.py of cernceph/ceph-scripts waits for peering. */
const WAIT_LOOP = /while ceph (?:status|-s|health) \| grep -q "[\w\\|+ ]{1,200}"; do sleep \d+; done/g
/** The loop with which Ceph's manual waits for OSDs, or for all OSDs of a bucket. */
const SAFE_LOOP =
  /(?:while !|until) (?:sudo )?ceph osd safe-to-destroy (?:([\w. ]{1,2000})|\$\(ceph osd ls-tree ([\w.-]{1,200})\) ?); ?do sleep \w+ ?; ?done(?! *&(?!&))/g
/** `$ `, `[user@host dir]# ` or `user@host:dir# `. */
const PROMPT = /^(?:\$|\[[^\]]{1,200}\][#$]|[\w-]{1,64}@[^\s#$]{1,200}[#$]) /
/** A command after root's prompt `# `, or in a comment. */
const AFTER_HASH = new RegExp(
  `^\\s*#\\s*(?=(?:sudo |monclave )*(?:${[
    /(?:[\w./]{0,40}\/)?(?:ceph|cephadm|ceph-\w+|rados|rbd|systemctl|kubectl|ssh) +[a-z-]/,
    /(?:reboot|poweroff)\s*$|shutdown +(?:-|now)|(?:for|while|until) .*; *do\b/,
    /(?:down|up|out|in) +[a-z._-]*\d[\w.-]*(?: +[\w.-]+)?\s*$/,
  ]
    .map(({ source }) => source)
    .join('|')}))`,
)
const DISCARDED_OUTPUT = / (?:[12&]?> ?\/dev\/null|2>&1)(?=[\s;]|$)/g
const TOKEN = /\s+|#.*|&&|[;&]|(?:[^\s"'\\;&|<>$`(){}*?]|\\.|'[^']*'|"(?:[^"\\$`]|\\.)*")+/y
/** Commands of the shell, with their arguments: a sentence may begin with the same word. */
const WITHOUT_EFFECT =
  /^(?:echo(?: .*)?|true|sleep(?: [\d.]+[smhd]?)+|wait(?: %?\d+)+|set(?: [-+][a-zA-Z]*o [a-z]+| [-+][a-zA-Z]+)*|date(?: [-+].*)?)$/s
const STEP_VERBS = ['down', 'up', 'out', 'in', 'add', 'osd', 'pg', UNTIL_SAFE]
const SHELL_WORDS = ['sleep', 'wait', 'set', 'date', 'true']
/** Far more than a command that lists every OSD of the largest cluster. */
export const LINE_CHARS_MAX = 1 << 20

/** Follows a command that runs in the background. */
const BACKGROUND = '&'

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
  const text = line
    .trim()
    .replace(PROMPT, '')
    .replace(WAIT_LOOP, 'true')
    .replace(DISCARDED_OUTPUT, '')
    .replace(SAFE_LOOP, `${UNTIL_SAFE} $1$2`)
  const [pattern, commands]: [RegExp, string[][]] = [new RegExp(TOKEN), [[]]]
  for (let at = 0; at < text.length; at = pattern.lastIndex) {
    const token = pattern.exec(text)?.[0]
    if (token === undefined)
      return E.left(
        `\`${text.slice(at, at + 30)}\` needs a shell; write out variables, loops and pipes, close all quotes, and write \`wait\` to wait for recovery`,
      )
    if (token === '&') commands.push([BACKGROUND], [])
    else if (/^[;&]/.test(token)) commands.push([])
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

/** The step for a command that runs on `host`. Errors: a message for an unknown program. */
const stepOf = (words: readonly string[], host: string | undefined): E.Either<string, readonly string[]> => {
  const [program = '', login = '', ...remote] = words
  if (program.split('/').at(-1) === 'ceph') return E.right(words.slice(1))
  if (STEP_VERBS.includes(program)) return E.right(words)
  if (SHELL_WORDS.includes(program)) return E.right([PROSE, ...words])
  if (isHostProgram(program)) return E.right(host === undefined ? words : ['ssh', host, ...words])
  // The remote shell splits the words again, and would interpret other characters. A pattern of units matches no file there.
  if (
    program === 'ssh' &&
    !login.startsWith('-') &&
    /^[\w@.,:=/ -]+$/.test(remote.join(' ').replaceAll('@*', '@'))
  )
    return stepOf(withoutWrappers(remote.join(' ').trim().split(/ +/)), hostOf(login))
  return E.left(
    `\`${program}\` is not \`ceph\`; write \`down NAME\` and \`up NAME\` for stopping and starting OSDs or hosts, and \`wait\` to wait for recovery`,
  )
}

const hostOf = (login: string): string => login.slice(login.indexOf('@') + 1)

const parseLines = (lines: readonly string[]): E.Either<string, readonly RunbookCommand[]> => {
  const steps: RunbookCommand[] = []
  let hasJobs = false
  /** The hosts of the open `ssh` sessions. */
  const hosts: string[] = []
  for (let at = 0; at < lines.length; at++) {
    const line = at + 1
    let joined = lines[at] ?? ''
    if (joined.length <= LINE_CHARS_MAX && AFTER_HASH.test(joined)) {
      const rest = joined.replace(AFTER_HASH, '').trim()
      while (lines[at]?.endsWith('\\') === true) at++
      // Only a single command can be known to be harmless.
      steps.push({
        line,
        words: ['#', ...(/[;&|\\]/.test(rest) ? [rest] : withoutWrappers(rest.split(/\s+/)))],
      })
      continue
    }
    // A backslash at the end of a comment continues nothing: that line parses as it is.
    while (joined.endsWith('\\') && at + 1 < lines.length && E.isLeft(splitCommands(joined)))
      joined = joined.slice(0, -1) + (lines[++at] ?? '')
    const commands = splitCommands(/^```\w*$/.test(joined) ? '' : joined)
    if (E.isLeft(commands)) return E.left(`${line}: ${commands.left}`)
    for (const words of commands.right.map(withoutWrappers)) {
      const [program, text] = [words[0], words.join(' ')]
      if (program === undefined || WITHOUT_EFFECT.test(text)) continue
      if (text === BACKGROUND) hasJobs = true
      else if (text === 'wait') {
        // The shell's `wait` waits for commands in the background, and promises nothing about recovery.
        if (!hasJobs && joined.search(WAIT_LOOP) < 0) steps.push({ line, words })
        hasJobs = false
      } else if (/^ssh \w\S*$/.test(text)) hosts.push(hostOf(words[1] ?? ''))
      else if (text === 'exit' && hosts.length > 0) hosts.pop()
      else {
        const step = stepOf(words, hosts.at(-1))
        if (E.isLeft(step)) return E.left(`${line}: ${step.left}`)
        steps.push({ line, words: step.right })
      }
    }
  }
  return E.right(steps)
}

/** If all commands follow a `#`, that is root's prompt. Errors: a message that begins with a line number. */
export const parseRunbook = (text: string): E.Either<string, readonly RunbookCommand[]> => {
  // Web pages and word processors put no-break spaces between words.
  const lines = text.replace(/[^\S\r\n]/g, ' ').split(/\r\n|[\r\n]/)
  const parsed = parseLines(lines)
  return E.isRight(parsed) && parsed.right.length > 0 && parsed.right.every(({ words }) => words[0] === '#')
    ? parseLines(lines.map((line) => line.replace(AFTER_HASH.test(line) ? /^\s*#/ : /^\s*#\s/, '')))
    : parsed
}
