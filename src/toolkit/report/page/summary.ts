/** The top of the page: the verdict, and buttons that show what the colours mean and which statechart transitions the trace has taken. */
import type { TransitionCoverage, CheckResult, PageData } from '../page-data.ts'
import { button, formatCount, el, eventLink } from './dom.ts'
import { MODE_STYLES } from './mode-style.ts'
import type { Trace } from './trace.ts'

const MACHINE_LABELS = { election: 'Election', paxos: 'Paxos' }
const VERDICT_TEXTS = { conforms: 'conforms', violates: 'does not conform', outOfModel: 'leaves the model' }

/** The worst of several verdicts. */
export const worstVerdictOf = ({ checks, conclusion }: PageData): CheckResult['verdict'] | 'unchecked' =>
  (['violates', 'outOfModel', 'conforms'] as const).find(
    (verdict) => conclusion?.verdict === verdict || checks.some((check) => check.verdict === verdict),
  ) ?? 'unchecked'

const TITLES = {
  // Without TLC: a build with a bug in a handler agrees with its own trace.
  conforms: 'This trace agrees with the handlers',
  violates: 'This trace does not follow the specification',
  outOfModel: 'The specification does not cover this trace',
  unchecked: 'This trace has not been checked against the specification',
}

const TLC_TITLE = 'TLC accepts this trace: it follows the specification'
const INCOMPLETE_TITLE = 'This trace could not be checked completely'

const HOW_TO_CHECK = 'monclave check-traces DIRECTORY -o FILE'

const rejectedLinks = (trace: Trace): readonly HTMLElement[] =>
  trace.rejected.map((event, _, { length }) =>
    eventLink(
      trace,
      event,
      length === 1
        ? 'Show where'
        : `${trace.nameOf(trace.monitorOf(event))} #${formatCount(trace.numberOf(event))}`,
    ),
  )

export const verdictView = (trace: Trace): HTMLElement => {
  const { checks, conclusion, counterexample } = trace.data
  const brokenProperty = counterexample?.property
  const isIncomplete = conclusion?.verdict === 'notChecked' && worstVerdictOf(trace.data) !== 'violates'
  const verdict = isIncomplete ? 'outOfModel' : worstVerdictOf(trace.data)
  const isAccepted = verdict === 'conforms' && conclusion?.by === 'tlc'
  const title = isIncomplete ? INCOMPLETE_TITLE : isAccepted ? TLC_TITLE : TITLES[verdict]
  const checkSummaries = (brokenProperty === undefined ? checks : []).map(
    (check) =>
      `${MACHINE_LABELS[check.machine]} ${VERDICT_TEXTS[check.verdict]}` +
      (check.takenCount === 0
        ? ''
        : `: ${formatCount(check.takenCount)} events, ${formatCount(check.fieldCount)} fields compared with the handlers`),
  )
  return el(
    'section',
    { class: `verdict ${verdict}`, 'aria-label': 'Verdict' },
    el(
      'h2',
      {},
      brokenProperty === undefined ? title : `A counterexample: the specification breaks ${brokenProperty}`,
    ),
    el(
      'p',
      {},
      verdict === 'unchecked'
        ? `To check it: ${HOW_TO_CHECK}`
        : `${[...(conclusion ? [conclusion.text] : []), ...checkSummaries].join('. ')}.`,
    ),
    ...rejectedLinks(trace),
    counterexample === undefined ? '' : el('pre', { tabindex: '0' }, counterexample.definition),
  )
}

/** Creates a button and the dialog that it opens. Clicking a link in the dialog closes the dialog. */
const createDialog = (
  label: string,
  ...children: readonly (Node | string)[]
): readonly [HTMLButtonElement, HTMLDialogElement] => {
  const element = el('dialog', { 'aria-label': label, closedby: 'any' }, ...children)
  element.addEventListener('click', ({ target }) => {
    if (target instanceof HTMLAnchorElement) element.close()
  })
  element.prepend(button('Close', () => element.close(), 'close'))
  return [button(label, () => element.showModal()), element]
}

/** Creates the dialog that explains the colours of the modes and the keyboard shortcuts. */
export const legendView = (): readonly HTMLElement[] =>
  createDialog(
    'Colours and keys',
    el('h2', {}, 'Modes'),
    el(
      'ul',
      { class: 'legend' },
      ...MODE_STYLES.map(({ name, label, width }) =>
        el('li', {}, el('span', { class: `swatch ${name}`, style: `height: ${width}px` }), label),
      ),
    ),
    el(
      'p',
      {},
      'The mode next to a monitor’s name is the one at the selected event, or, if that is not visible, at the first visible event.',
    ),
    el('h2', {}, 'Events and messages'),
    el('p', {}, 'A filled dot is an election event; a ring is a Paxos event.'),
    el(
      'p',
      {},
      'An arrow connects the event that sent a message with the one that received it. A dashed line that ends in a cross is a message that was not received within the trace; a short solid arrow leads to an event that is filtered out or missing, or is still in transit at the end of a counterexample.',
    ),
    el('h2', {}, 'Keys'),
    el(
      'dl',
      {},
      ...(
        [
          ['↑ ↓', 'previous or next event'],
          ['Shift ↑ ↓', 'the same, for one monitor'],
          ['←', 'the event that sent the message'],
          ['→', 'the event that received it'],
          ['Page Up, Page Down', 'one screen up or down'],
          ['Home, End', 'first or last event'],
        ] as const
      ).flatMap(([key, what]) => [el('dt', {}, el('kbd', {}, key)), el('dd', {}, what)]),
    ),
  )

const transitionItem = (
  trace: Trace,
  { from, action, to, count: times, first }: TransitionCoverage,
): HTMLElement => {
  const text = `${from} → ${to}`
  const name = el('b', {}, action)
  return times === 0
    ? el('li', { class: 'missing' }, name, ` ${text}, never`)
    : el('li', {}, name, ' ', eventLink(trace, first, text), `, ${formatCount(times)}×`)
}

/** Creates the dialog that lists the transitions of both statecharts. Each covered transition links to its first event. */
export const coverageView = (trace: Trace): readonly HTMLElement[] => {
  const { transitions } = trace.data
  const isCovered = ({ first }: TransitionCoverage): boolean => first >= 0
  return createDialog(
    `Covered: ${transitions.filter(isCovered).length} of ${transitions.length} transitions`,
    el('p', {}, 'Each transition links to its first event in this trace.'),
    ...(['election', 'paxos'] as const).flatMap((machine) => {
      const machineTransitions = transitions.filter((transition) => transition.machine === machine)
      const title = `${MACHINE_LABELS[machine]}: ${machineTransitions.filter(isCovered).length} of ${machineTransitions.length} statechart transitions`
      return [
        el('h2', {}, title),
        el('ul', { class: 'transitions' }, ...machineTransitions.map((one) => transitionItem(trace, one))),
      ]
    }),
  )
}
