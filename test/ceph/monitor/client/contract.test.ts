/**
 * Conflicting commands of every service through librados and through Monclave's client, while monitors are killed, stopped, cut off and
 * have to copy stores. CONTRACT_FAULTS is the number of faults, CONTRACT_SEED chooses them and the commands.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import { expectDefined } from '#base/assert.ts'
import { firstPort } from '#test/ceph/support/ports.ts'
import { haveCeph } from '#test/ceph/support/real-mon.ts'
import { assertLinearizable } from '#tools/harness/contract/history.ts'
import { outcomeOf } from '#tools/harness/contract/message.ts'
import type { Operation } from '#tools/harness/contract/violation.ts'
import { ALL_TOPICS, type Fields, OPTIONS, readsOf, roundsOf } from '#tools/harness/contract/workload.ts'
import { nightlyIf } from '#tools/harness/nightly.ts'
import { Random } from '#tools/harness/random.ts'
import { FAULTS } from '#tools/harness/real/faults.ts'
import { Links, linkSettings } from '#tools/harness/real/links.ts'
import { wholeQuorum } from '#tools/harness/real/mon-status.ts'
import { makeQuorum } from '#tools/harness/real/quorum-cluster.ts'
import { type Clients, libradosClients, ownClients } from './contract-clients.ts'

const SEED = Number(process.env['CONTRACT_SEED'] ?? 1)
const FAULT_COUNT = Number(process.env['CONTRACT_FAULTS'] ?? 5)
const ROUNDS_PER_FAULT = 50
const PORT = firstPort(import.meta.filename)
const NAMES = ['a', 'b', 'c']
/** librados checks pool operations against its own osdmap, and does not send them all. */
const TOPICS = ALL_TOPICS.filter((topic) => topic !== 'librados')

const SETTINGS = [
  ...Object.entries({ ...OPTIONS, paxos_min: 20, paxos_trim_min: 10 }).map((entry) => entry.join(' = ')),
  ...[
    '[client]',
    'admin socket =',
    'mon client hunt interval = 0.5',
    'mon client ping interval = 1',
    'mon client ping timeout = 2',
  ],
  ...linkSettings(PORT, NAMES),
]

const KINDS = [
  ['librados', libradosClients],
  ['monclave', ownClients],
] as const

describe('a quorum of processes under faults', () => {
  for (const [kind, openClients] of KINDS)
    it(`gives ${kind} a linearizable history, seed ${SEED}${nightlyIf(kind !== 'librados')}`, async function () {
      if (!haveCeph()) this.skip()
      const cluster = makeQuorum(PORT, ['ours', 'ours', 'ours'], SETTINGS)
      const links = await Links.open(cluster)
      NAMES.forEach(cluster.start)
      let clients: Clients | undefined
      const history: Operation[] = []
      const ask = async (round: readonly Fields[]): Promise<void> => {
        const replies = await expectDefined(clients, 'the clients').ask(round)
        for (const [i, { fromMs, toMs, code, text, data }] of replies.entries()) {
          const fields = expectDefined(round[i], 'a command')
          history.push({ fields, fromMs, toMs, outcome: outcomeOf(fields, code, text, data) })
        }
      }
      const [random, rounds] = [new Random(SEED), roundsOf(new Random(SEED), TOPICS)]
      const work = async (): Promise<void> => {
        for (let i = 0; i < ROUNDS_PER_FAULT; i++) await ask(rounds.next().value)
      }
      const strike = async (leader: string): Promise<void> => {
        const scene = {
          cluster,
          links,
          leader,
          peon: random.pick(NAMES.filter((name) => name !== leader)),
        }
        const fault = random.pick(FAULTS)
        await sleep(random.below(300))
        fault.begin(scene)
        await sleep(1000 + random.below(5000))
        fault.end(scene)
      }
      const whole = (): Promise<string> => wholeQuorum(cluster.adminSocket, NAMES, 60_000)
      try {
        await whole()
        clients = await openClients(cluster.conf)
        for (let i = 0; i < FAULT_COUNT; i++) await Promise.all([strike(await whole()), work()])
        await whole()
        for (const read of readsOf(TOPICS)) await ask([read])
        await clients.checkSubscriptions?.()
      } finally {
        await clients?.close()
        links.close()
        cluster.stop()
      }
      assertLinearizable(history, TOPICS, `${kind}-${SEED}`)
    }).timeout(60_000 * (FAULT_COUNT + 1))
})
