/** A cluster that cephadm has created with Ceph's own image: three monitors, two managers, three OSDs, and a spare host. */
import * as E from 'fp-ts/lib/Either.js'
import * as t from 'io-ts'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { createNetwork } from '../harness/real/network.ts'
import { waitFor } from '../thrash/wait.ts'
import { type Client, startClient } from './client.ts'
import { addressOf, createDisk, createHost, type Host, HOSTS, on, waitOn } from './hosts.ts'
import { imageOf } from './images.ts'

export const FSID = '6d6f6e63-6c61-4665-8000-000000000001'
export const FIRST_HOSTS = ['a', 'b', 'c'] as const

/** Without use_repo_digest = false, the manager tries to pull the image in spite of --skip-pull. */
const INITIAL_CONF = `[global]
osd_pool_default_pg_autoscale_mode = off
mon_data_avail_warn = 5
mon_backup_min_avail = 1
[mgr]
mgr/cephadm/use_repo_digest = false
`

const Reply = t.tuple([t.number, t.string, t.string])
const Waits = t.type({ io: t.number, command: t.number })
type Waits = t.TypeOf<typeof Waits>
const NO_WAITS: Waits = { io: 0, command: 0 }
const QuorumStatus = t.type({
  quorum_names: t.array(t.string),
  monmap: t.type({ mons: t.array(t.type({ name: t.string })) }),
})
const Status = t.type({
  osdmap: t.type({ num_up_osds: t.number }),
  mgrmap: t.type({ available: t.boolean, num_standbys: t.number }),
  pgmap: t.type({ pgs_by_state: t.array(t.type({ state_name: t.string })) }),
})

const decoded = <A>(type: t.Type<A>, value: unknown): A => {
  const result = type.decode(value)
  if (E.isLeft(result)) throw new Error(`expected ${type.name}, but got ${JSON.stringify(value)}`)
  return result.right
}

/** Runs a line on a host that has the administrator's keyring, and is not lost in any step. */
export const admin = (line: string): Promise<string> => on('d', line)

export class Cluster {
  /** The hosts that should have a monitor. */
  monitors: readonly Host[] = FIRST_HOSTS
  private readonly commands: Client
  private readonly confDirectory: string
  private data: Client | undefined
  private waits = NO_WAITS

  private constructor(confDirectory: string) {
    this.confDirectory = confDirectory
    this.commands = startClient('commands', confDirectory)
  }

  static async create(directory: string): Promise<Cluster> {
    createNetwork([...HOSTS.keys()])
    const disks = FIRST_HOSTS.map((host) => createDisk(join(directory, `${host}.disk`)))
    for (const [i, host] of HOSTS.entries()) await createHost(host, directory, disks[i])
    await on('a', 'cat >initial.conf', INITIAL_CONF)
    await on(
      'a',
      `cephadm --image ${imageOf('ceph', 18)} bootstrap --fsid ${FSID} --mon-ip ${addressOf('a')} --config initial.conf ` +
        '--skip-pull --skip-monitoring-stack --skip-dashboard --skip-firewalld --orphan-initial-daemons',
    )
    const confDirectory = join(directory, 'conf')
    mkdirSync(confDirectory)
    for (const name of ['ceph.conf', 'ceph.client.admin.keyring'])
      writeFileSync(join(confDirectory, name), `${await on('a', `cat /etc/ceph/${name}`)}\n`)
    const cluster = new Cluster(confDirectory)
    await cluster.deploy(disks)
    return cluster
  }

  private async deploy(disks: readonly string[]): Promise<void> {
    const key = await on('a', 'cat /etc/ceph/ceph.pub')
    for (const host of HOSTS.slice(1)) {
      await on(host, `mkdir -p ~/.ssh; echo '${key}' >>~/.ssh/authorized_keys`)
      await on('a', `ceph orch host add ${host} ${addressOf(host)} --labels _admin`)
    }
    await on('a', `ceph orch apply mon ${this.monitors.join()}; ceph orch apply mgr a,d`)
    await this.waitForQuorum()
    // LVM would need the machine's device mapper.
    for (const [i, host] of FIRST_HOSTS.entries()) {
      await waitOn('a', `ceph orch device ls ${host} | grep /dev/loop`)
      await on('a', `ceph orch daemon add osd ${host}:${disks[i]} raw`)
    }
    await on('a', 'ceph osd pool create data 8; ceph osd pool application enable data test')
    await this.waitForHealth()
    this.data = startClient('data', this.confDirectory)
    await this.takeWaits()
  }

  /** Returns the output, or undefined if the command fails, as during an election. */
  async send(prefix: string, fields: object = {}): Promise<string | undefined> {
    const [code, output] = decoded(Reply, await this.commands(JSON.stringify({ prefix, ...fields })))
    return code === 0 ? output : undefined
  }

  async query<A>(prefix: string, type: t.Type<A>, fields: object = {}): Promise<A | undefined> {
    const output = await this.send(prefix, { format: 'json', ...fields })
    return output === undefined ? undefined : decoded(type, JSON.parse(output))
  }

  /** Waits until `members` are the quorum, and the monmap has `monitors`. */
  waitForQuorum(members = this.monitors): Promise<void> {
    return waitFor(`a quorum of ${members.join()} in a monmap of ${this.monitors.join()}`, async () => {
      const status = await this.query('quorum_status', QuorumStatus)
      return isDeepStrictEqual(
        [status?.quorum_names.toSorted(), status?.monmap.mons.map(({ name }) => name).toSorted()],
        [members, this.monitors],
      )
    })
  }

  /** Not HEALTH_OK: Debian's managers report crashes of modules that they cannot load. */
  async waitForHealth(): Promise<void> {
    await this.waitForQuorum()
    await waitFor('all OSDs and managers, and clean PGs', async () => {
      const status = await this.query('status', Status)
      return (
        status?.osdmap.num_up_osds === FIRST_HOSTS.length &&
        status.mgrmap.available &&
        status.mgrmap.num_standbys === 1 &&
        status.pgmap.pgs_by_state.map(({ state_name }) => state_name).join() === 'active+clean'
      )
    })
  }

  /** Waits until the client has completed a write of each kind, and has read all its objects. */
  async checkClient(): Promise<void> {
    const { io, command } = decoded(Waits, await this.data?.(''))
    this.waits = { io: Math.max(io, this.waits.io), command: Math.max(command, this.waits.command) }
  }

  /** Checks the client, and returns its longest waits since the last call. */
  async takeWaits(): Promise<Waits> {
    await this.checkClient()
    const { waits } = this
    this.waits = NO_WAITS
    return waits
  }
}
