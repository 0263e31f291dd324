/** The panel with the details of the selected event. */
import { IN_TRANSIT, type PageLine, type RejectedEvent } from '../page-data.ts'
import { formatCount, el, eventLink } from './dom.ts'
import { rejectionView } from './rejection.ts'
import { SpecView } from './spec-view.ts'
import { fieldsText, stateTable } from './state-table.ts'
import type { Peer, Trace } from './trace.ts'
import { unpack } from './unpack.ts'

/** The maximum number of decompressed blocks of lines in the cache. */
const BLOCKS_MAX = 8

const MACHINE_LABELS = { election: 'of the election', paxos: 'of Paxos' }

const REJECTION_TITLES = {
  conforms: '',
  violates: 'The specification does not allow this event here',
  outOfModel: 'Not covered by the specification from here on',
}
const undecidedTitle = (count: number): string =>
  `One of ${count} marked events: the check cannot tell which of them is wrong`

export class Details {
  readonly element = el('aside', { class: 'details', 'aria-label': 'The selected event' })
  private readonly trace: Trace
  private readonly spec: SpecView
  /** The events at which the checks ended, with the text for each. */
  private readonly rejected: ReadonlyMap<number, readonly [string, RejectedEvent]>
  private readonly blocks = new Map<number, Promise<readonly PageLine[]>>()
  private chosen = -1

  constructor(trace: Trace) {
    this.trace = trace
    this.spec = new SpecView(trace.data.definitions)
    const brokenProperty = trace.data.counterexample?.property
    const broken = brokenProperty === undefined ? undefined : `This step breaks ${brokenProperty}`
    this.rejected = new Map(
      trace.data.checks.flatMap(({ verdict, rejected }) => {
        const title = rejected.length > 1 ? undecidedTitle(rejected.length) : REJECTION_TITLES[verdict]
        return rejected.map((one) => [one.event, [broken ?? title, one]] as const)
      }),
    )
  }

  /** Shows an event as soon as its line is unpacked, unless another event was selected meanwhile. */
  async show(event: number): Promise<void> {
    this.chosen = event
    const { linesPerBlock } = this.trace.data
    const lines = await this.loadBlock(Math.floor(event / linesPerBlock))
    const line = lines[event % linesPerBlock]
    if (line === undefined || this.chosen !== event) return
    this.spec.show(this.trace.actionOf(event).definition)
    this.element.replaceChildren(...this.renderSections(event, line))
    this.element.scrollTop = 0
  }

  private loadBlock(number: number): Promise<readonly PageLine[]> {
    const cachedBlock = this.blocks.get(number)
    if (cachedBlock !== undefined) return cachedBlock
    const unpacked = unpack<readonly PageLine[]>(`block-${number}`)
    this.blocks.set(number, unpacked)
    const [first] = this.blocks.keys()
    if (this.blocks.size > BLOCKS_MAX && first !== undefined) this.blocks.delete(first)
    return unpacked
  }

  private renderSections(event: number, line: PageLine): readonly HTMLElement[] {
    const { trace } = this
    const { machine, name, ceph } = trace.actionOf(event)
    const rejected = this.rejected.get(event)
    const lineIndex = trace.eventsByMonitor[trace.monitorOf(event)]?.indexOf(event) ?? 0
    const effects = line.out.map((item) => el('li', {}, fieldsText(item)))
    return [
      el('h2', {}, el('span', { class: machine }, name), ` on mon.${line.node}`),
      el(
        'p',
        { class: 'quiet' },
        eventLink(
          trace,
          event,
          `${trace.data.counterexample ? 'Step' : 'Event'} ${formatCount(trace.numberOf(event))}`,
        ),
        ` ${MACHINE_LABELS[machine]}, ${line.origin ?? `step ${formatCount(lineIndex + 1)} of its monitor`}`,
        ceph === '' ? '.' : `. In Ceph: ${ceph}.`,
      ),
      ...(rejected === undefined ? [] : [rejectionView(line, ...rejected)]),
      ...this.renderMessages(event),
      stateTable(line.before, line.after),
      ...(Object.keys(line.args).length === 0
        ? []
        : [el('h3', {}, 'Event'), el('p', {}, fieldsText(line.args))]),
      ...(effects.length === 0 ? [] : [el('h3', {}, 'Effects'), el('ul', {}, ...effects)]),
      el('h3', {}, 'Specification'),
      this.spec.element,
      ...this.renderTransitions(line),
    ]
  }

  /** The statechart's transitions from the mode before the event; the one that it has taken is marked. */
  private renderTransitions(line: PageLine): readonly HTMLElement[] {
    const mode = String(line.before['mode'])
    const items = this.trace.data.transitions
      .filter(({ machine, from }) => machine === line.machine && from === mode)
      .map(({ action, to }) =>
        action === line.action && to === line.after['mode']
          ? el('li', { 'aria-current': 'step' }, el('b', {}, `${action} → ${to}`))
          : el('li', { class: 'quiet' }, `${action} → ${to}`),
      )
    return items.length === 0 ? [] : [el('h3', {}, `Statechart: from ${mode}`), el('ul', {}, ...items)]
  }

  private renderMessages(event: number): readonly HTMLElement[] {
    const { trace } = this
    const renderPeer = ({ monitor, event: other }: Peer, missing: string): Node | string =>
      other < 0
        ? `${trace.nameOf(monitor)} (${other === IN_TRANSIT ? 'still in transit' : missing})`
        : eventLink(trace, other, `${trace.nameOf(monitor)} #${formatCount(trace.numberOf(other))}`)
    const unreceived = trace.data.counterexample ? 'lost' : 'not received in the trace'
    const sender = trace.senderOf(event)
    const receivers = trace.receiversOf(event)
    if (sender === undefined && receivers.length === 0) return []
    return [
      el(
        'p',
        { class: 'peers' },
        ...(sender === undefined ? [] : ['Sent by ', renderPeer(sender, 'no such event in the trace'), '. ']),
        ...(receivers.length === 0 ? [] : ['Sent to ']),
        ...receivers.flatMap((peer, at) => [at === 0 ? '' : ', ', renderPeer(peer, unreceived)]),
        receivers.length === 0 ? '' : '.',
      ),
    ]
  }
}
