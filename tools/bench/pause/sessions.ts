/**
 * Connects the daemons and the writer to chosen monitors. Without this, they would all leave the leader at its first failure and never
 * return, so later trials would miss the slow case: a session with a monitor that hangs.
 *
 * `mon_client_target_rank` selects the monitor of the next session (ceph src/mon/MonClient.cc MonClient::_reopen_session). It is set only
 * until the connections have been reset, so that any monitor may be chosen after the fault.
 */
import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import * as E from 'fp-ts/lib/Either.js'
import * as t from 'io-ts'
import { queryAdminSocket } from '#io/admin/client.ts'
import type { Random } from '#tools/harness/random.ts'
import type { Cluster } from '#tools/thrash/cluster.ts'
import { type Layout, METADATA_SERVERS, OSDS } from '#tools/thrash/layout.ts'
import { askSocket } from '#tools/thrash/observe.ts'
import { waitFor } from '#tools/thrash/wait.ts'
import { WRITER } from './writer.ts'

/** Daemon or writer → its monitor. */
type Sessions = Readonly<Record<string, string>>

const SessionList = t.array(t.type({ entity_name: t.string }))

/** The writer takes the monitors in turn, and daemons take random ones. In stretch mode an OSD must use a monitor of its site. */
export const drawSessions = ({ monitors, sites }: Layout, trial: number, random: Random): Sessions => {
  const allowedFor = (osd: number) => sites.find(({ osds }) => osds.includes(osd))?.monitors ?? monitors
  return Object.fromEntries([
    [WRITER, monitors[trial % monitors.length] ?? ''] as const,
    ...OSDS.map((osd) => [`osd.${osd}`, random.pick(allowedFor(osd))] as const),
    ...METADATA_SERVERS.map((mds) => [`mds.${mds}`, random.pick(monitors)] as const),
  ])
}

const setTargetRank = async ({ quorum }: Cluster, name: string, rank: number): Promise<void> => {
  const request = { prefix: 'config set', var: 'mon_client_target_rank', val: [String(rank)] }
  const reply = await queryAdminSocket(join(quorum.directory, `ceph-${name}.asok`), request)()
  if (E.isLeft(reply) || !reply.right.includes('success'))
    throw new Error(`cannot set ${request.var} of ${name}`)
}

export const moveSessions = async (cluster: Cluster, sessions: Sessions): Promise<void> => {
  const entries = Object.entries(sessions)
  for (const [name, monitor] of entries)
    await setTargetRank(cluster, name, cluster.layout.monitors.indexOf(monitor))
  // The monitors have other network namespaces, so their connections with each other stay open.
  execFileSync('ss', ['--tcp', '--kill', 'dport = 3300'], { stdio: 'ignore' })
  for (const [name, monitor] of entries) {
    await waitFor(
      `a session of ${name} with mon.${monitor} (ss --kill needs CONFIG_INET_DIAG_DESTROY)`,
      async () => {
        const list = await askSocket(cluster, `ceph-mon.${monitor}.asok`, 'sessions', SessionList)
        return list?.some(({ entity_name }) => entity_name === name) ?? false
      },
    )
    await setTargetRank(cluster, name, -1)
  }
}
