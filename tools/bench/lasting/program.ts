/** The programs that are compared under lasting faults, behind one interface. */
import { tmpdir } from 'node:os'
import { setTimeout as sleep } from 'node:timers/promises'
import * as t from 'io-ts'
import { expectDefined } from '#base/assert.ts'
import { leaderOfAll, monStatus, wholeQuorum } from '#tools/harness/real/mon-status.ts'
import { type Command, ipOf } from '#tools/harness/real/network.ts'
import { type Implementation, makeQuorum } from '#tools/harness/real/quorum-cluster.ts'
import { ALL_CONTENDERS, implementationOf, settingsOf } from '../contender.ts'
import { etcdArguments, EtcdClient } from '../etcd-cluster.ts'
import { IMPLEMENTATIONS, TITLES } from '../report.ts'
import { monotonicMs, Writers } from '../writers.ts'
import { PAUSE_MS } from './waiting.ts'

interface Cluster {
  /** Runs a member in the foreground. */
  readonly command: (member: number) => Command
  /** Starts one client at each member. Returns the times of each client's replies, in lists that grow. */
  readonly startClients: () => Promise<readonly (readonly number[])[]>
  /** Starts further clients at each member, which write without a pause. */
  readonly addClients?: (each: number) => Promise<unknown>
  /** The member that all follow, or -1. */
  readonly leader: () => Promise<number>
  /** The number of elections that a member knows of; undefined if it does not reply. */
  readonly elections: (member: number) => Promise<number | undefined>
}

export interface Program {
  readonly name: Implementation | 'etcd'
  readonly title: string
  readonly create: (members: readonly number[]) => Cluster
}

const START_TIMEOUT_MS = 120_000
/** A client of etcd tries the next member after this time, so one lost request is not yet a slow write. */
const ETCD_TIMEOUT_MS = 400
const ETCD_RETRY_MS = 50
const STATUS_TIMEOUT_MS = 2000

const monitors = (
  implementation: Implementation,
  strategy: string,
  members: readonly number[],
  settings: readonly string[] = [],
): Cluster => {
  const cluster = makeQuorum(
    (member) => `${ipOf(member)}:3300`,
    members.map(() => implementation),
    // The default, which makeQuorum lowers.
    ['monclave probation max = 300', ...settings],
  )
  const { names, adminSocket } = cluster
  const nameOf = (member: number): string => expectDefined(names[member], `member ${member}`)
  return {
    command: (member) => {
      const [program, args] = cluster.program(nameOf(member))
      return [program, [...args, '-f']]
    },
    startClients: async () => {
      await wholeQuorum(adminSocket, names, START_TIMEOUT_MS)
      cluster.ok(['mon', 'set', 'election_strategy', strategy])
      await wholeQuorum(adminSocket, names, START_TIMEOUT_MS)
      return (await Writers.start(cluster, names, { clientsEach: 1, pauseMs: PAUSE_MS })).ackedMsByClient
    },
    addClients: (clientsEach) => Writers.start(cluster, names, { clientsEach, pauseMs: 0 }),
    leader: async () => names.indexOf((await leaderOfAll(adminSocket, names)) ?? ''),
    elections: async (member) => {
      const status = await monStatus(adminSocket(nameOf(member)))
      return status && Math.floor(status.election_epoch / 2)
    },
  }
}

const clientUrl = (member: number): string => `http://${ipOf(member)}:2379`
const peerUrl = (member: number): string => `http://${ipOf(member)}:2380`

const EtcdStatus = t.intersection([
  t.type({ header: t.type({ member_id: t.string }), raftTerm: t.string }),
  t.partial({ leader: t.string }),
])

/** Undefined while the member does not reply. */
const etcdStatus = async (member: number): Promise<t.TypeOf<typeof EtcdStatus> | undefined> => {
  const request = { method: 'POST', body: '{}', signal: AbortSignal.timeout(STATUS_TIMEOUT_MS) }
  const status: unknown = await fetch(`${clientUrl(member)}/v3/maintenance/status`, request)
    .then((reply) => reply.json())
    .catch(() => undefined)
  return EtcdStatus.is(status) ? status : undefined
}

const startEtcdClient = (first: number, members: readonly number[]): readonly number[] => {
  const ackedMs: number[] = []
  const connections = members.map((step) => new EtcdClient(clientUrl((first + step) % members.length)))
  const write = async (): Promise<never> => {
    for (;;)
      for (const connection of connections) {
        while (await connection.put(`gap/${first}`, String(ackedMs.length), ETCD_TIMEOUT_MS)) {
          ackedMs.push(monotonicMs())
          await sleep(PAUSE_MS)
        }
        await sleep(ETCD_RETRY_MS)
      }
  }
  void write()
  return ackedMs
}

const etcd = (members: readonly number[]): Cluster => ({
  command: (member) => [
    'etcd',
    [...etcdArguments(member, tmpdir(), clientUrl(member), members.map(peerUrl)), '--pre-vote'],
  ],
  startClients: () => Promise.resolve(members.map((member) => startEtcdClient(member, members))),
  leader: async () => {
    const all = await Promise.all(members.map(etcdStatus))
    return all.findIndex(
      (one) => one !== undefined && all.every((other) => other?.leader === one.header.member_id),
    )
  },
  elections: async (member) => {
    const status = await etcdStatus(member)
    return status && Number(status.raftTerm)
  },
})

export const PROGRAMS: readonly Program[] = [
  ...IMPLEMENTATIONS.flatMap((name) =>
    ['classic', 'connectivity'].map((strategy): Program => ({
      name,
      title: `${TITLES[name]}, ${strategy}`,
      create: (members) => monitors(name, strategy, members),
    })),
  ),
  { name: 'etcd', title: 'etcd with pre-vote', create: etcd },
]

export const LEASE_PROGRAMS: readonly Program[] = ALL_CONTENDERS.map((contender) => ({
  name: implementationOf(contender),
  title: TITLES[contender],
  create: (members) => monitors(implementationOf(contender), 'classic', members, settingsOf(contender)),
}))
