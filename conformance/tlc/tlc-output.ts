/**
 * Parses TLC's output in `-tool` mode: messages framed by start and end lines that carry a message code.
 *
 * The parser relies on the message codes, and reads a message's text only to extract a count or a name.
 */

/** The outcome of a run. `property` is the name of the violated invariant or property, `Deadlock`, or `Temporal properties`. */
export type TlcVerdict =
  | { readonly _tag: 'Ok' }
  | { readonly _tag: 'Violated'; readonly property: string; readonly trace: readonly TraceState[] }
  | { readonly _tag: 'Failed'; readonly message: string }
  /** TLC was stopped at its time limit, and had found no violation. */
  | { readonly _tag: 'Stopped' }

/** One state of a counterexample: the action that led to it, and the state's text. */
export interface TraceState {
  readonly action: string
  readonly state: string
}

export interface TlcResult {
  readonly verdict: TlcVerdict
  readonly generatedCount: number
  readonly distinctCount: number
  readonly depth: number
  /** How often each named action produced a state, whether new or already visited. */
  readonly firedCount: ReadonlyMap<string, number>
  /** The strings that the specification printed with `PrintT`. */
  readonly printed: ReadonlySet<string>
}

interface Message {
  readonly code: number
  readonly severity: number
  readonly text: string
}

const MESSAGE_CHARS_MAX = 4000

const MESSAGE_START = /^@!@!@STARTMSG (\d+):(\d) @!@!@$/
const MESSAGE_END = /^@!@!@ENDMSG \d+ @!@!@$/

// TLC's message codes, from tlc2.output.EC.
const SUCCESS = 2193
const SIMULATION_STARTED = 2188
/** The codes in model-checking mode and in simulation mode, respectively. */
const INITIAL_STATES_COMPUTED = [2190, 2269]
const FINISHED = 2186
const STATISTICS = 2199
const PROGRESS = 2200
const DEPTH = 2194
const ACTION_COVERAGE = 2772
const TRACE_STATE = 2217
const TRACE_LOOP = 2122
const TRACE_STUTTERING = 2218
const SEVERITY_ERROR = 1
const SEVERITY_WARNING = 2
/** An invariant or a property, in the initial state or later. The text names it. */
const SAFETY_VIOLATIONS = [2107, 2108, 2110, 2112]
/** Only newer releases name the liveness property, so these violations have one name each. */
const OTHER_VIOLATIONS: ReadonlyMap<number, string> = new Map([
  [2114, 'Deadlock'],
  [2116, 'Temporal properties'],
])

const parseMessages = (output: string): readonly Message[] => {
  const messages: Message[] = []
  let open: { code: number; severity: number; lines: string[] } | undefined
  for (const line of output.split('\n')) {
    const start = MESSAGE_START.exec(line)
    if (start !== null) open = { code: Number(start[1]), severity: Number(start[2]), lines: [] }
    else if (MESSAGE_END.test(line)) {
      if (open !== undefined)
        messages.push({ code: open.code, severity: open.severity, text: open.lines.join('\n') })
      open = undefined
    } else open?.lines.push(line)
  }
  return messages
}

const traceOf = (messages: readonly Message[]): readonly TraceState[] =>
  messages.flatMap(({ code, text }): TraceState[] => {
    // TLC counts states from 1, so state n follows step n - 1.
    if (code === TRACE_LOOP)
      return [{ action: `The steps from ${parseInt(text, 10)} on repeat for ever`, state: '' }]
    if (code === TRACE_STUTTERING) return [{ action: 'Nothing more happens', state: '' }]
    if (code !== TRACE_STATE) return []
    const newline = text.indexOf('\n')
    const action = /<(\w+)/.exec(text.slice(0, newline))?.[1] ?? ''
    return [{ action, state: text.slice(newline + 1).trim() }]
  })

const verdictOf = (messages: readonly Message[]): TlcVerdict => {
  const violation = messages.find(
    ({ code }) => SAFETY_VIOLATIONS.includes(code) || OTHER_VIOLATIONS.has(code),
  )
  if (violation !== undefined) {
    const { code, text } = violation
    const property = OTHER_VIOLATIONS.get(code) ?? /(?:invariant|property) (\w+)/i.exec(text)?.[1] ?? text
    return { _tag: 'Violated', property, trace: traceOf(messages) }
  }
  if (messages.some(({ code }) => code === SUCCESS)) return { _tag: 'Ok' }
  const errors = messages.filter(
    ({ severity }) => severity === SEVERITY_ERROR || severity === SEVERITY_WARNING,
  )
  // A simulation that has generated all its behaviours prints no success message.
  const isSimulationComplete = [SIMULATION_STARTED, FINISHED].every((expectedCode) =>
    messages.some(({ code }) => code === expectedCode),
  )
  if (isSimulationComplete && errors.length === 0) return { _tag: 'Ok' }
  return { _tag: 'Failed', message: errors.map(({ text }) => text).join('\n') }
}

const parseCount = (text: string | undefined): number => Number((text ?? '0').replaceAll(',', ''))

const coverageOf = (messages: readonly Message[]): ReadonlyMap<string, number> => {
  const fired = new Map<string, number>()
  for (const { code, text } of messages) {
    if (code !== ACTION_COVERAGE) continue
    const match = /^<(\w+)[^>]*>: [\d,]+:([\d,]+)/.exec(text)
    if (match?.[1] !== undefined) fired.set(match[1], (fired.get(match[1]) ?? 0) + parseCount(match[2]))
  }
  return fired
}

/** Returns the messages from the last coverage report onwards. TLC prints such a report periodically. */
const lastCoverage = (messages: readonly Message[]): readonly Message[] => {
  const start = messages.findLastIndex(({ code }) => code === 2201)
  return start < 0 ? messages : messages.slice(start)
}

/** Returns the output outside TLC's framed messages, which is mostly parser errors. */
const unframedOutputOf = (output: string): string => {
  let inside = false
  const unframedLines = output.split('\n').filter((line) => {
    if (MESSAGE_START.test(line)) inside = true
    const keep = !inside
    if (MESSAGE_END.test(line)) inside = false
    return keep && !/^(Parsing file|Semantic processing)/.test(line)
  })
  return unframedLines.join('\n').trim()
}

/** Extracts the strings printed by `PrintT`, which appear in quotes between the framed messages. */
const parsePrintedStrings = (text: string): ReadonlySet<string> =>
  new Set([...text.matchAll(/^"(.*)"$/gm)].map(([, inner]) => inner ?? ''))

/** Whether the output so far shows that TLC has computed the initial states. */
export const hasInitialStates = (output: string): boolean =>
  parseMessages(output).some(({ code }) => INITIAL_STATES_COMPUTED.includes(code))

/** Parses the complete output of one TLC run. */
export const parseTlcOutput = (output: string): TlcResult => {
  const messages = parseMessages(output)
  const statistics =
    messages
      .findLast(({ code }) => code === STATISTICS || code === PROGRESS)
      ?.text.replace(/ \([^)]*\)/g, '') ?? ''
  const verdict = verdictOf(messages)
  return {
    verdict:
      verdict._tag === 'Failed'
        ? {
            _tag: 'Failed',
            message: `${verdict.message}\n${unframedOutputOf(output)}`.slice(0, MESSAGE_CHARS_MAX),
          }
        : verdict,
    generatedCount: parseCount(/([\d,]+) states generated/.exec(statistics)?.[1]),
    distinctCount: parseCount(/([\d,]+) distinct states found/.exec(statistics)?.[1]),
    depth: parseCount(/is ([\d,]+)\./.exec(messages.findLast(({ code }) => code === DEPTH)?.text ?? '')?.[1]),
    firedCount: coverageOf(lastCoverage(messages)),
    printed: parsePrintedStrings(unframedOutputOf(output)),
  }
}
