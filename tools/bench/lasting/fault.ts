/** The lasting faults. In each of them, some member still has good links to a majority. */
import { type ChildProcess, spawn } from 'node:child_process'
import { setTimeout as sleep } from 'node:timers/promises'

/** What a fault can do to a cluster. Member 0 is the leader when the fault begins. */
export interface Injector {
  readonly drop: (to: number, from: readonly number[], percent?: number) => void
  readonly heal: (member: number) => void
  readonly delaySyncs: (member: number, ms: number) => void
  readonly restart: (member: number) => Promise<void>
  /** Starts clients at each member that write without a pause. */
  readonly addClients: (each: number) => Promise<unknown>
  /** Needs `hasFakeClocks`. */
  readonly shiftClock: (member: number, seconds: number) => void
}

/** Makes each later fsync of a process take `ms` longer. */
export const slowSyncs = ({ pid }: ChildProcess, ms: number): void => {
  const delay = ['--trace=fsync,fdatasync', `--inject=fsync,fdatasync:delay_exit=${ms}ms`]
  spawn('strace', ['-f', ...delay, '-p', String(pid)], { stdio: 'ignore' }).on('exit', (code) => {
    throw new Error(`strace has exited with ${code}`)
  })
}

/** For LD_PRELOAD; the dynamic loader expands `$LIB`. Source: ld.so(8). */
export const FAKETIME = '/usr/$LIB/faketime/libfaketimeMT.so.1'

interface Fault {
  readonly title: string
  readonly size: number
  readonly hasFakeClocks?: true
  /** A fault that repeats never resolves. */
  readonly inject: (injector: Injector) => unknown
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

/** Conditions that a lease of 5 s tolerates, and under which a short one may cause elections or expire. */
export const LEASE_FAULTS: readonly Fault[] = [
  { title: '126 more clients write without a pause', size: 3, inject: ({ addClients }) => addClients(42) },
  {
    title: 'all disks take 0.3 s for each fsync',
    size: 3,
    inject: ({ delaySyncs }) => [0, 1, 2].forEach((member) => delaySyncs(member, 300)),
  },
  {
    title: "a peon's disk takes 1 s for each fsync",
    size: 3,
    inject: ({ delaySyncs }) => delaySyncs(2, 1000),
  },
  ...[1, -1].map((seconds): Fault => ({
    title: `the leader's clock is 1 s ${seconds > 0 ? 'ahead' : 'behind'}`,
    size: 3,
    hasFakeClocks: true,
    inject: ({ shiftClock }) => shiftClock(0, seconds),
  })),
]
