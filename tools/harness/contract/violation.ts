/** Shows the end of a history that is not linearizable, as text and as a picture. */
import type { Fields } from './workload.ts'

/** A command from its first sending to its reply. */
export interface Operation {
  readonly fields: Fields
  readonly fromMs: number
  readonly toMs: number
  readonly outcome: string
  readonly sends?: number
  /** The reply says only that the write was executed, so any outcome fits. */
  readonly isEvicted?: boolean
}

export interface Violation {
  /** The longest order that fits, and the operations that could follow it. */
  readonly order: readonly Operation[]
  readonly open: readonly Operation[]
  /** One of them, with the oracle's reply to it. */
  readonly operation: Operation
  readonly expected: string
  /** False if the search has given up. */
  readonly isProved: boolean
}

const SHOWN = 20
const LABEL_LENGTH_MAX = 100

const labelOf = ({ fields, outcome, sends = 1 }: Operation): string => {
  const words = Object.values(fields)
    .filter((value) => value !== true && value !== 'json')
    .flat()
    .join(' ')
  const label = `${words}${sends > 1 ? ` (sent ${sends} times)` : ''} → ${outcome.replace(/\s+/g, ' ')}`
  return label.length > LABEL_LENGTH_MAX ? `${label.slice(0, LABEL_LENGTH_MAX - 1)}…` : label
}

const verdictOf = ({ operation, expected, isProved }: Violation): readonly string[] => {
  const first = expected.split('').findIndex((char, i) => char !== operation.outcome[i])
  const near = (text: string): string => text.slice(Math.max(0, first - 50)).slice(0, 130)
  return [
    `${isProved ? 'Not linearizable' : 'No order found within the limit'}: the reply to "${operation.fields.prefix}"`,
    `  was:    ${near(operation.outcome)}`,
    `  oracle: ${near(expected)}`,
  ]
}

const shownOf = ({ order, open }: Violation): readonly Operation[] => [...order.slice(-SHOWN), ...open]

export const printViolation = (violation: Violation): string =>
  [
    ...verdictOf(violation),
    ...shownOf(violation).map(
      (one) => `${(one.fromMs % 1e6).toFixed(0)}–${(one.toMs % 1e6).toFixed(0)} ms ${labelOf(one)}`,
    ),
  ].join('\n')

const [ROW, BARS_WIDTH, WIDTH] = [20, 400, 1200]

/** A bar for each operation. The axis has the order of requests and replies, not their times. */
export const drawViolation = (violation: Violation): string => {
  const shown = shownOf(violation)
  const times = [...new Set(shown.flatMap(({ fromMs, toMs }) => [fromMs, toMs]))].sort((a, b) => a - b)
  const xOf = (ms: number): number => 10 + (BARS_WIDTH * times.indexOf(ms)) / times.length
  const text = (x: number, row: number, words: string): string =>
    `<text x="${x}" y="${ROW * (row + 1)}" xml:space="preserve">${words.replace(/[<&]/g, (char) => `&#${char.charCodeAt(0)};`)}</text>`
  const head = [
    ...verdictOf(violation),
    'Time runs to the right. Green: the longest order that fits. Red: cannot follow it.',
  ]
  const bars = shown.map((one, i) => {
    const [row, from, to] = [head.length + 1 + i, xOf(one.fromMs), xOf(one.toMs)]
    const fill = violation.open.includes(one) ? '#c62828' : '#66a86a'
    return `<rect x="${from}" y="${ROW * row + 9}" width="${Math.max(2, to - from)}" height="13" fill="${fill}"/>${text(to + 8, row, labelOf(one))}`
  })
  const size = `width="${WIDTH}" height="${ROW * (head.length + shown.length + 2)}"`
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" ${size} font-family="monospace" font-size="12"><rect ${size} fill="white"/>`,
    ...head.map((line, row) => text(10, row, line)),
    ...bars,
    '</svg>',
  ].join('\n')
}
