/** The comparisons that only `--wide` makes: the texts of replies in each format, and the cluster log. */
import assert from 'node:assert/strict'
import type { Difference } from './compare.ts'
import { logLines, messageText, outputText, textMismatch } from './compare-text.ts'
import type { Reply } from './session.ts'
import type { Side } from './side.ts'
import type { Step } from './step.ts'

export const WIDE_SETTINGS = [
  'mon client log interval = 0.5',
  'clog to monitors = true',
  'mon cluster log to file = true',
  'mon cluster log file level = info',
  'mon cluster log level = info',
  'mon cluster log to graylog = true',
]
/** Each output is also compared in these formats; the first is that of `ceph` without `--format`. */
const FORMATS = ['', 'json-pretty', 'xml', 'xml-pretty']
/** Their output is an encoded map, with epochs and times. The subscribers' maps are compared instead. */
export const BINARY = /get(crush)?map$/

/** For replies whose codes and JSON are equal. A read is repeated in the other formats. */
export const compareTexts = async (
  sides: readonly [ours: Side, real: Side],
  step: Step,
  ours: Reply,
  real: Reply,
  isRead: boolean,
): Promise<readonly Difference[]> => {
  const differing = (format: string, a: Reply, b: Reply): readonly Difference[] => {
    const parts = [
      ['code', String(a.code), String(b.code)],
      [a.code < 0 ? 'error text' : 'text', messageText(a), messageText(b)],
      ...(BINARY.test(step.prefix)
        ? []
        : [[`${format || 'plain'} output`, outputText(step, a), outputText(step, b)]]),
    ]
    return parts.flatMap(([part = '', x = '', y = '']) => {
      const detail = textMismatch(x, y)
      return detail === undefined ? [] : [{ kind: `${step.prefix}: ${part}`, detail }]
    })
  }
  const found = [...differing(step.format ?? 'json', ours, real)]
  for (const format of isRead && ours.code >= 0 ? FORMATS : []) {
    const [a, b] = await Promise.all([sides[0].run({ ...step, format }), sides[1].run({ ...step, format })])
    found.push(...differing(format, a, b))
  }
  // The indented form repeats a difference of the compact one.
  const kinds = found.map(({ kind }) => kind.replace('-pretty', ''))
  return found.filter((_, at) => kinds.indexOf(kinds[at] ?? '') === at)
}

const only = (side: string, lines: ReadonlySet<string>, other: ReadonlySet<string>): readonly Difference[] =>
  [...lines]
    .filter((line) => !other.has(line))
    .map((line) => ({
      kind: `log of ${side}: ${line.replace(/\{.*\}|\d+|entity='.*?'/g, '*')}`,
      detail: line,
    }))

/** The lines that only one cluster log has, and the forms of Graylog's messages that only one cluster has sent. */
export const compareLogs = async (oursSide: Side, realSide: Side): Promise<readonly Difference[]> => {
  const files = await Promise.all([oursSide.clusterLog(), realSide.clusterLog()])
  const [ours, real] = [logLines(files[0]), logLines(files[1])]
  const [sent, expected] = [oursSide.graylog.forms, realSide.graylog.forms]
  assert.notEqual(expected.size, 0, 'Ceph has sent nothing to Graylog')
  return [
    ...only('ours', ours, real),
    ...only('Ceph', real, ours),
    ...only('ours for Graylog', sent, expected),
    ...only('Ceph for Graylog', expected, sent),
  ]
}
