/**
 * What the stock `ceph` does itself, instead of sending it as a command. parseCephArguments leaves these options among the words, because
 * `monclave whatif` reads the same command lines.
 *
 * Source: ceph src/ceph.in parse_cmdargs, main.
 */
import { splitArgument } from '#ceph/config/split-argument.ts'

/** Names as `splitArgument` returns them, and what to do instead. */
const UNSUPPORTED: ReadonlyMap<string, string> = new Map([
  ['--block', 'watch the scrub with `pg dump`'],
  ['--completion', '`-h WORD…` lists commands'],
  ['--daemon_output_file', '`-o FILE` saves the reply'],
  ['--period', 'repeat the command instead'],
  ['-p', 'repeat the command instead'],
  ['daemonperf', '`daemon NAME perf dump` prints the counters'],
])

/** For words that are no valid command: a message about the first that only the stock program knows. */
export const unsupportedMessage = (words: readonly string[]): string | undefined => {
  const word = words.find((one) => UNSUPPORTED.has(splitArgument(one).name))
  return (
    word &&
    `monclave ceph does not have ${word.replace(/=.*/s, '')}; ${UNSUPPORTED.get(splitArgument(word).name) ?? ''}`
  )
}

export const asksForVersion = (words: readonly string[]): boolean =>
  words.slice(0, 1).some((word) => word === '--version' || word === '-v')

export interface Watch {
  /** Such as `info` or `warn`. */
  readonly level: string
  /** `*` for all. */
  readonly channel: string
}

/** Undefined unless the words are `-w` and its relatives, perhaps with `status`. */
export const watchOf = (words: readonly string[]): Watch | undefined => {
  let watch: Partial<Watch> | undefined
  for (let at = 0; at < words.length; at++) {
    const word = words[at] ?? ''
    const { name, inline } = /^-W[^=]/.test(word)
      ? { name: '-W', inline: word.slice(2) }
      : splitArgument(word)
    const level = /^--watch_(debug|info|sec|warn|error)$/.exec(name)?.[1]
    if (level !== undefined) watch = { ...watch, level }
    else if (name === '-w' || name === '--watch') watch = { ...watch }
    else if (name === '-W' || name === '--watch_channel') {
      const channel = inline ?? words[++at]
      if (channel === undefined) return undefined
      watch = { ...watch, channel }
    } else if (word !== 'status') return undefined
  }
  return watch && { level: 'info', channel: 'cluster', ...watch }
}
