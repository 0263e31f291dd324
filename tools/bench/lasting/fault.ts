/** The lasting faults. In each of them, some member still has good links to a majority. */
import { setTimeout as sleep } from 'node:timers/promises'

/** What a fault can do to a cluster. Member 0 is the leader when the fault begins. */
export interface Injector {
  readonly drop: (to: number, from: readonly number[], percent?: number) => void
  readonly heal: (member: number) => void
  readonly delaySyncs: (member: number, ms: number) => void
  readonly restart: (member: number) => Promise<void>
}

interface Fault {
  readonly title: string
  readonly size: number
  /** A fault that repeats never resolves. */
  readonly inject: (injector: Injector) => void | Promise<void>
}

const PERIOD_MS = 3000

/** Cuts all links between different groups. */
const separate =
  (...groups: readonly (readonly number[])[]): Fault['inject'] =>
  ({ drop }) => {
    for (const group of groups)
      for (const member of group) drop(member, groups.filter((other) => other !== group).flat())
  }

export const LASTING_FAULTS: readonly Fault[] = [
  { title: 'the link from the leader to a peon is cut', size: 3, inject: separate([0], [1]) },
  { title: 'that link is cut in one direction', size: 3, inject: ({ drop }) => drop(1, [0]) },
  { title: 'a peon loses 30 % of its packets', size: 3, inject: ({ drop }) => drop(2, [0, 1], 30) },
  { title: 'the leader loses 30 % of its packets', size: 3, inject: ({ drop }) => drop(0, [1, 2], 30) },
  { title: 'the leader loses 10 % of its packets', size: 3, inject: ({ drop }) => drop(0, [1, 2], 10) },
  {
    title: 'a peon is cut off for 3 s of every 6',
    size: 3,
    inject: async ({ drop, heal }) => {
      for (;;) {
        drop(2, [0, 1])
        await sleep(PERIOD_MS)
        heal(2)
        await sleep(PERIOD_MS)
      }
    },
  },
  {
    title: 'the first leader crashes every 3 s',
    size: 3,
    inject: async ({ restart }) => {
      for (;;) {
        await restart(0)
        await sleep(PERIOD_MS)
      }
    },
  },
  {
    title: "a peon's disk takes 0.5 s for each fsync",
    size: 3,
    inject: ({ delaySyncs }) => delaySyncs(2, 500),
  },
  { title: 'five members: two sites lose each other', size: 5, inject: separate([0, 1], [2, 3]) },
  { title: 'five members: only one reaches the others', size: 5, inject: separate([0], [1], [2], [3]) },
]
