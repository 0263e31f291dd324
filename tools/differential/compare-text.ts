/** Compares what compare.ts leaves out: the text of any output, with its layout, its order and its repeated keys. */
import { isMasked } from './compare.ts'
import { REWORDINGS } from './intended.ts'
import { BACKPORTED_FIELD, VOLATILE_TEXT } from './mask.ts'
import type { Reply } from './session.ts'
import type { Step } from './step.ts'

/** Epochs and versions in plain text, after the words that introduce them. Only zero is kept, for the reason at EPOCH_FIELD. */
const VOLATILE_NUMBER =
  /\b(e|v|epoch:?\s+|\w+_version |last_change |up_from |up_thru |down_at |lost_at |lfor |incarnation |last_failure\w*\s+|version |\(was )\d+(\/\d+\/\d+)?\b/g
/** Durations, which depend on the clock; a pair of epochs; and the monitors' ports. */
const VOLATILE_PHRASE =
  /\((since|age) [\w.]+\)|(?<=was down for )\d+|(?<=since )\d[\w.]+|(?<=last_clean_interval )\S+|(?<=\d+:)\d{5}\b/g
/** Each cluster has its own sink. */
const GRAYLOG_PORT = /(?<=graylog_port\b).*?final\W+\d+/gs
const BLOCKLIST =
  /(?<=blocklist": ?\{)[^}]+|(?<=<(range_)?blocklist>).*?(?=<\/(range_)?blocklist>)|(\w*blocklist \S+ expires \*\n)+/gs
const QUIESCE_MEMBERS =
  /(?<="qdb_cluster": ?\[)[^\]]+|(?<=<qdb_cluster>).*?(?=<\/qdb_cluster>)|(?<= members: )[\d,]+/gs
const JSON_FIELD = /"([^"]+)": ?("[^"]*"|[\d.e+-]+)/g
const XML_FIELD = /<([\w-]+)>([^<\n]*)(?=<\/)/g

/** Ceph keeps the blocklist and the members of `qdb_cluster` in hash tables, so the pieces of their text are sorted. */
const sorted = (text: string): string =>
  text
    .split(/[,\n[\]]|(?=<)/)
    .map((piece) => piece.trim())
    .sort()
    .join('\n')

/** `text` with `*` for all that differs between any two clusters. */
export const masked = (text: string): string =>
  text
    .replace(VOLATILE_TEXT, '*')
    .replace(BACKPORTED_FIELD, '')
    .replace(JSON_FIELD, (all, name: string, value: string) => (isMasked(name, value) ? `"${name}":*` : all))
    .replace(XML_FIELD, (all, name: string, value: string) => (isMasked(name, value) ? `<${name}>*` : all))
    .replace(VOLATILE_NUMBER, (all) => all.replace(/[1-9]\d*/g, '*'))
    .replace(VOLATILE_PHRASE, '*')
    .replace(GRAYLOG_PORT, '*')
    .replace(BLOCKLIST, sorted)
    .replace(QUIESCE_MEMBERS, sorted)

/** Without what REWORDINGS lists. */
const reworded = (text: string): string =>
  REWORDINGS.reduce((rest, { pattern }) => rest.replace(pattern, ''), masked(text))

export const outputText = ({ prefix }: Step, { data }: Reply): string =>
  /^osd bl.cklist ls$/.test(prefix) ? sorted(masked(data.toString())) : data.toString()

/** A message that is only a number is an epoch or a version. */
export const messageText = ({ text }: Reply): string => text.replace(/^\d+$/, '*')

const BEFORE_CHARS = 60
const AFTER_CHARS = 100

/** Both texts around their first difference; undefined if they have none. */
export const textMismatch = (oursText: string, realText: string): string | undefined => {
  if (oursText === realText) return undefined
  const [ours, real] = [reworded(oursText), reworded(realText)]
  if (ours === real) return undefined
  let at = 0
  while (ours[at] === real[at]) at++
  const around = (text: string): string =>
    JSON.stringify(text.slice(Math.max(0, at - BEFORE_CHARS), at + AFTER_CHARS))
  return `ours ${around(ours)}, Ceph ${around(real)}`
}

/** Ceph 17 writes the time and the level of a line as numbers. */
const RAW_LINE = /^\d+\.\d+ (.*? : \w+) (\d) /
const LEVELS = ['[DBG]', '[INF]', '[SEC]', '[WRN]', '[ERR]']

/** The different lines of a cluster log file, without their times, sequence numbers and the addresses of clients, which are random. */
export const logLines = (file: string): ReadonlySet<string> =>
  new Set(
    file.split('\n').map((line) =>
      reworded(line)
        .replace(
          RAW_LINE,
          (_, source: string, level: string) => `* ${source} ${LEVELS[Number(level)] ?? level} `,
        )
        .replace(/\) \d+ : /, ') * : ')
        .replace(/(?<=from='\S+ )[^']+(?=' entity)/, '*'),
    ),
  )
