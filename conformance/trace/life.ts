/**
 * A cluster's life, in real processes that write traces. It grows from one monitor to five, endures a lasting partial partition, removes
 * its leader, changes its ranks, and replaces the new leader's lost store under the same name. A client writes and reads after each change.
 */
import { appendFile, mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import * as E from 'fp-ts/lib/Either.js'
import { expectDefined } from '#base/assert.ts'
import { UTIME_ZERO } from '#ceph/codec/type/utime.ts'
import { initialMonMap, monInfo } from '#ceph/map/mon-map/edit.ts'
import { monMapBytes } from '#ceph/map/mon-map/mon-map.ts'
import { cephCommand } from '#toolkit/client/ceph-command.ts'
import { createCluster, type LocalCluster, type LocalMonitor } from '#toolkit/launch/local-cluster.ts'
import { queryMonitorStatus } from '#toolkit/launch/process/monitor-process.ts'
import { BIND_OFFSET, Links, linkSettings } from '#tools/harness/real/links.ts'
import { freePort, Quorum, type RealRun, tracePathOf } from './cluster.ts'

const NAMES = ['a', 'b', 'c', 'd', 'e']
/** Longer than two elections that time out. */
const PARTITION_MS = 12_000
const WRITE_INTERVAL_MS = 3000

const addressOf = ({ port }: LocalMonitor): string => `v2:127.0.0.1:${port}`

/** The steps of the scenario. Each throws if it fails. */
class Life {
  readonly quorum: Quorum
  private readonly cluster: LocalCluster
  private readonly links: Links
  /** The running monitors of the monmap. */
  private members: readonly LocalMonitor[] = []
  private writeCount = 0

  constructor(cluster: LocalCluster, links: Links) {
    this.cluster = cluster
    this.links = links
    this.quorum = new Quorum(cluster)
  }

  async run(): Promise<void> {
    for (const name of NAMES) await this.create(name)
    // The proxy finds the ends of a connection in /proc.
    if (process.platform === 'linux') await this.partition(await this.settle())
    else this.quorum.story.push('NO PARTITION, which needs Linux')
    await this.remove(await this.settle())
    const { name } = expectDefined(this.members.at(-2), 'a peon')
    await this.command('mon', 'set-rank', name, '0')
    this.quorum.story.push(`gave mon.${name} rank 0`)
    const leader = await this.settle()
    await this.loseStore(leader)
    await this.create(leader)
  }

  private monitor(name: string): LocalMonitor {
    return expectDefined(this.cluster.monitors[NAMES.indexOf(name)], `mon.${name}`)
  }

  private async command(...words: readonly string[]): Promise<Buffer> {
    const monHost = this.members.map(addressOf).join()
    const args = { directory: this.cluster.directory, help: false, words, monHost }
    const { code, out, err } = await cephCommand(args, {}, Buffer.alloc(0))
    if (code !== 0) throw new Error(`${words.join(' ')}: ${err}`)
    return out
  }

  private async write(): Promise<void> {
    const key = `life/${++this.writeCount}`
    await this.command('config-key', 'set', key, 'value')
    await this.command('config-key', 'get', key)
  }

  /** Waits for a quorum of all members, writes to it, and returns its leader. */
  private async settle(): Promise<string> {
    const leader = await this.quorum.awaitQuorum(this.members)
    if (E.isLeft(leader)) throw new Error(leader.left)
    await this.write()
    return leader.right
  }

  /** Starts a monitor with a new store, from the cluster's monmap if there is one. */
  private async create(name: string): Promise<void> {
    const monitor = this.monitor(name)
    const first = initialMonMap(this.cluster.fsid, [monInfo(name, monitor.addrs.slice(0, 1))], UTIME_ZERO)
    await writeFile(
      this.cluster.monmap,
      this.members.length === 0 ? monMapBytes(first) : await this.command('mon', 'getmap'),
    )
    this.members = [...this.members, monitor]
    this.quorum.start(monitor, [
      ...['--public-addr', addressOf(monitor), '--mon-host', this.members.map(addressOf).join()],
      ...['--mon-sync-max-payload-keys', '100'],
    ])
    this.quorum.story.push(`created mon.${name}`)
    await this.settle()
  }

  /** Cuts the link between the leader and one peon, until the time is over and a write has been committed. */
  private async partition(leader: string): Promise<void> {
    const all = this.members
    const peon = expectDefined(
      all.findLast(({ name }) => name !== leader),
      'a peon',
    ).name
    this.links.cut([
      { from: leader, to: peon },
      { from: peon, to: leader },
    ])
    await sleep(WRITE_INTERVAL_MS)
    this.members = all.filter(({ name }) => name !== leader && name !== peon)
    await this.write()
    const [endMs, status] = [performance.now() + PARTITION_MS, await queryMonitorStatus(this.monitor(leader))]
    if (status?.state === 'leader' && status.quorum.length === all.length)
      throw new Error('the link was not cut')
    while (performance.now() < endMs) await Promise.all([this.write(), sleep(WRITE_INTERVAL_MS)])
    this.quorum.story.push(
      `wrote for ${PARTITION_MS / 1000} s without a link between mon.${leader} and mon.${peon}`,
    )
    this.members = all
    this.links.mend()
  }

  private async remove(name: string): Promise<void> {
    this.members = this.members.filter((member) => member.name !== name)
    await this.command('mon', 'rm', name)
    this.quorum.story.push(`removed mon.${name}`)
    await this.settle()
  }

  private async loseStore(name: string): Promise<void> {
    await this.quorum.kill(name)
    await rm(this.monitor(name).directory, { recursive: true })
    this.quorum.story.push('deleted its store')
    this.members = this.members.filter((member) => member.name !== name)
    await this.settle()
  }
}

/** Creates a cluster and runs the scenario. Errors: a message with the reason and the cluster's directory, which is then kept. */
export const runLife = async (): Promise<E.Either<string, RealRun>> => {
  const port = await freePort((first) => NAMES.flatMap((_, at) => [first + at, first + at + BIND_OFFSET]))
  if (port === null) return E.left('no free ports; set MONCLAVE_PORT')
  const directory = await mkdtemp(join(tmpdir(), 'monclave-life-'))
  const cluster = createCluster(directory, NAMES.length, port)
  if (E.isLeft(cluster)) return cluster
  await appendFile(cluster.right.conf, `${linkSettings(port, NAMES).join('\n')}\n`)
  const links = await Links.open({
    directory,
    names: NAMES,
    addressOf: (name) => `127.0.0.1:${port + NAMES.indexOf(name)}`,
  })
  const life = new Life(cluster.right, links)
  const { story } = life.quorum
  try {
    await life.run()
  } catch (error) {
    return E.left(`${story.join('; ')}; then ${E.toError(error).message} (${directory})`)
  } finally {
    await life.quorum.stopAll()
    links.close()
  }
  return E.right({
    files: new Map(
      cluster.right.monitors.map((monitor) => [monitor.name, tracePathOf(cluster.right, monitor)]),
    ),
    story,
    remove: () => rm(directory, { recursive: true, force: true }),
  })
}
