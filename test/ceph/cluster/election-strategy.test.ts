/** Tests changing the election strategy by command, in a quorum of one monitor of ours and two of Debian's packages. */
import assert from 'node:assert/strict'
import { until } from '#tools/harness/real/daemons.ts'
import {
  damageInLog,
  makeQuorum,
  type QuorumCluster,
  waitForQuorum,
} from '#tools/harness/real/quorum-cluster.ts'
import { firstPort } from '../support/ports.ts'

const PORT = firstPort(import.meta.filename)

/**
 * The connections in a dump of scores, as `rank>peer high alive`. It is parsed as text because Ceph's JSON repeats a key.
 */
const connectionsIn = (dump: string): readonly string[] =>
  dump
    .split('{"rank":')
    .flatMap((report) =>
      [...report.matchAll(/"peer_rank":(\d+),"peer_score":([\d.e-]+),"peer_alive":(true|false)/g)].map(
        ([, peer, score, alive]) =>
          `${parseInt(report, 10)}>${peer ?? ''} ${Number(score) > 0.99 ? 'high' : 'low'} ${alive ?? ''}`,
      ),
    )

const ALL_CONNECTED = ['0>1', '0>2', '1>0', '1>2', '2>0', '2>1'].map((pair) => `${pair} high true`)

describe('election strategies of a mixed quorum', () => {
  let cluster: QuorumCluster
  before(async () => {
    cluster = makeQuorum(PORT, ['real', 'ours', 'real'])
    for (const name of cluster.names) cluster.start(name)
    await waitForQuorum(cluster)
  })
  after(() => {
    cluster.stop()
  })

  /** Waits until all are in one quorum with a leader that `willDo` accepts; returns its name. */
  const leads = async (what: string, willDo: (leader: string) => boolean): Promise<string> => {
    let last = ''
    let leader = ''
    await until(
      `${what} leads all`,
      () => {
        last = cluster.ceph(['quorum_status']).stdout
        const status = JSON.parse(last || '{}') as {
          quorum_names?: readonly string[]
          quorum_leader_name?: string
        }
        leader = status.quorum_leader_name ?? ''
        return status.quorum_names?.length === 3 && willDo(leader)
      },
      () => last,
    )
    return leader
  }
  const leadsAs = (name: string): Promise<string> => leads(`mon.${name}`, (leader) => leader === name)

  it('include "disallow", with which a disallowed monitor does not lead', async () => {
    cluster.ok(['mon', 'set', 'election_strategy', 'disallow'])
    cluster.ok(['mon', 'add', 'disallowed_leader', 'a'])
    await leadsAs('b')
    cluster.ok(['mon', 'add', 'disallowed_leader', 'b'])
    await leadsAs('c')
    cluster.ok(['mon', 'rm', 'disallowed_leader', 'b'])
    await leadsAs('b')
  })
  it('include "connectivity", with which every monitor knows the scores of all connections', async () => {
    cluster.ok(['mon', 'rm', 'disallowed_leader', 'a'])
    cluster.ok(['mon', 'set', 'election_strategy', 'connectivity'])
    // Scores of equally connected monitors differ in the sixth digit, so any of them may lead.
    await leads('somebody', () => true)
    for (const name of cluster.names) {
      const dump = (): string =>
        cluster.ok(['tell', `mon.${name}`, 'connection', 'scores', 'dump', '-f', 'json'])
      await until(
        `mon.${name} knows all connections`,
        () => connectionsIn(dump()).join() === ALL_CONNECTED.join(),
        dump,
      )
    }
  })

  it('include "connectivity", with which a killed leader rejoins and another monitor leads', async () => {
    const killed = await leads('somebody', () => true)
    cluster.kill(killed)
    await waitForQuorum(
      cluster,
      cluster.names.filter((name) => name !== killed),
    )
    cluster.start(killed)
    await leads('another one', (leader) => leader !== killed)
  })

  it('can be changed back to "classic"', async () => {
    cluster.ok(['mon', 'set', 'election_strategy', 'classic'])
    await leadsAs('a')
  })

  it('cause no failed assertion and no decoding error in any log', () => {
    for (const name of cluster.names) assert.deepEqual(damageInLog(cluster, name), [], `mon.${name}`)
  })
})
