/** The events that pass the filters, in order. */
import { lastUpTo, type Trace } from './trace.ts'

export interface Filter {
  readonly monitors: ReadonlySet<number>
  readonly kind: string
}

/** The labels of the filter choices that cover more than one action. */
export const KINDS = {
  all: 'all events',
  election: 'the election',
  paxos: 'Paxos',
  roles: 'changes of role',
  modes: 'changes of mode',
}

export class Rows {
  readonly events: Int32Array
  readonly monitors: ReadonlySet<number>

  constructor(trace: Trace, { monitors, kind }: Filter) {
    const { events, actions } = trace.data
    const isActionShown = actions.map(
      ({ machine, name }) => kind === 'all' || kind === machine || kind === `${machine} ${name}`,
    )
    const names = trace.data.modes.map((mode) => (kind === 'roles' ? mode.split('.')[0] : mode))
    const lastModes = trace.data.monitors.map((): string | undefined => undefined)
    const isModeChange = (event: number, monitor: number): boolean => {
      const mode = names[events.mode[event] ?? -1]
      const isChange = mode !== lastModes[monitor]
      lastModes[monitor] = mode
      return isChange
    }
    const shownEvents: number[] = []
    for (let event = 0; event < trace.eventCount; event++) {
      const monitor = trace.monitorOf(event)
      const isShown =
        kind === 'modes' || kind === 'roles'
          ? isModeChange(event, monitor)
          : isActionShown[events.action[event] ?? 0] === true
      if (isShown && monitors.has(monitor)) shownEvents.push(event)
    }
    this.monitors = monitors
    this.events = Int32Array.from(shownEvents)
  }

  get count(): number {
    return this.events.length
  }

  event(row: number): number {
    return this.events[row] ?? 0
  }

  /** The row of an event, or undefined when it is filtered out. */
  rowOf(event: number): number | undefined {
    const row = lastUpTo(this.events, event)
    return this.events[row] === event ? row : undefined
  }

  /** The row of an event or, if it is filtered out, of the closest preceding event. */
  nearest(event: number): number {
    return Math.max(0, lastUpTo(this.events, event))
  }
}
