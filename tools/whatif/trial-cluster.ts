/** A cluster of Ceph's own daemons with OSDs in memory, on which steps are really carried out, and which is reset between trials. */
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { type CephRelease, runProgram } from '../harness/real/ceph-release.ts'
import { DAEMON_SETTINGS, Daemons } from '../harness/real/daemons.ts'
import { makeQuorum, monmapMaker, type QuorumCluster } from '../harness/real/quorum-cluster.ts'
import { type CommandResult, startStockClient } from '../harness/real/stock-client.ts'
import { HOSTS, OSDS, POOLS } from './cluster.ts'
import type { ReportedPg } from './observe.ts'

/** Of each pool; probe.py writes the objects. */
const [PGS, OBJECTS] = [8, 48]
export const PROFILES = {
  jerasure: 'plugin=jerasure k=2 m=2',
  isa: 'plugin=isa k=2 m=1',
  clay: 'plugin=clay k=2 m=2',
  lrc: 'plugin=lrc k=4 m=2 l=3 crush-failure-domain=osd',
  shec: 'plugin=shec k=4 m=3 c=2 crush-failure-domain=osd',
}

const SETTINGS = [
  ...DAEMON_SETTINGS,
  'mgr module path = $run_dir/mgr.$id',
  'mgr stats period = 1',
  'mgr tick period = 1',
  'paxos propose interval = 0.05',
  'paxos min wait = 0.01',
  'mon election timeout = 2',
  'mon osd adjust down out interval = false',
  'osd crush update on start = false',
  'osd class update on start = false',
  'osd pool default pg autoscale mode = off',
  'osd pool default size = 3',
  'osd pool default min size = 0',
  'osd op queue = wpq',
  'osd max backfills = 16',
  'osd recovery sleep hdd = 0',
  'osd delete sleep hdd = 0',
  'osd heartbeat interval = 1',
  'osd max markdown count = 1000',
  // Leases of two seconds, so that a PG does not wait long for a former primary.
  'osd pool default read lease ratio = 0.1',
  // memstore saves its data only at an orderly stop.
  'osd fast shutdown = false',
]
const ALL_OSDS = [...Array(OSDS).keys()].map(String)
/** The number of each monitor's host. The last has no OSDs, and the names give no hint. */
const MONITOR_HOSTS = { a: 0, b: 2, c: HOSTS }
const ipOfHost = (host: number): string => `127.0.0.${10 + host}`
const PERMANENT_FLAGS = /sortbitwise|recovery_deletes|purged_snapdirs|pglog_hardlimit|pausewr/
const [POLL_MS, POLLS_MAX] = [300, 200]
/** Reports reach the manager a few seconds late. */
const QUIET_POLLS = 8

interface Dump {
  readonly stretch_mode: { readonly degraded_stretch_mode: number }
  readonly flags_set: readonly string[]
  readonly pools: readonly { pool: number; pool_name: string; flags_names: string }[]
  readonly osds: readonly {
    osd: number
    up: number
    weight: number
    primary_affinity: number
    state: readonly string[]
  }[]
}

/** The ids of the OSDs of a name such as `osd.1`, `host1` or `rack1`. */
export const osdsOf = (names: readonly string[]): readonly string[] =>
  ALL_OSDS.filter((osd) =>
    [`osd.${osd}`, `host${Number(osd) % HOSTS}`, `rack${(Number(osd) % HOSTS) >> 1}`].some((name) =>
      names.includes(name),
    ),
  )

export class TrialCluster {
  readonly quorum: QuorumCluster
  private readonly daemons: Daemons
  private readonly client = startStockClient()
  private readonly stopped = new Set<string>()
  private readonly stoppedMonitors = new Set<string>()
  private readonly crush: string
  private readonly release: CephRelease

  constructor(port: number, release: CephRelease) {
    this.release = release
    const hosts = Object.values(MONITOR_HOSTS)
    const addressOf = (rank: number): string => `${ipOfHost(hosts[rank]!)}:${port}`
    const programs = hosts.map(() => release.programs)
    this.quorum = makeQuorum(addressOf, programs, SETTINGS, [], 'v2', monmapMaker(release))
    for (const name of this.quorum.names) this.quorum.start(name)
    this.daemons = new Daemons(this.quorum, () => release.programs)
    this.crush = join(this.quorum.directory, 'crush')
  }

  async create(): Promise<void> {
    this.daemons.make('mgr', 'x')
    this.daemons.start('mgr', 'x')
    for (const osd of ALL_OSDS) {
      const host = Number(osd) % HOSTS
      this.daemons.makeOsd(osd)
      this.stopped.add(osd)
      await this.ok(`osd crush add osd.${osd} 1 host=host${host} rack=rack${host >> 1} root=default`)
    }
    await this.ok(`osd crush set-device-class hdd ${ALL_OSDS.join(' ')}`)
    for (const type of ['host', 'osd', 'rack', 'room'])
      await this.ok(`osd crush rule create-replicated ${type}s default ${type} hdd`)
    for (const [name, profile] of Object.entries(PROFILES))
      await this.ok(`osd erasure-code-profile set ${name} ${profile}`)
    await this.ok(`osd getcrushmap -o ${this.crush}`)
  }

  /** Stretches a new cluster over its two racks, with a rule that names a device class or not, and fills the pools. */
  async stretch(hasClass: boolean): Promise<void> {
    const steps = `step take default${hasClass ? ' class hdd' : ''}\nstep choose firstn 0 type rack\nstep chooseleaf firstn 2 type host\nstep emit`
    const text = runProgram(this.release.programs, 'crushtool', ['-d', this.crush])
    writeFileSync(
      `${this.crush}.txt`,
      `${text}rule sites {\nid 9\ntype replicated\nmin_size 1\nmax_size 10\n${steps}\n}\n`,
    )
    runProgram(this.release.programs, 'crushtool', ['-c', `${this.crush}.txt`, '-o', this.crush])
    for (const line of [
      `osd setcrushmap -i ${this.crush}`,
      'config set mon mon_stretch_recovery_min_wait 1',
      'mon set election_strategy connectivity',
      ...Object.entries(MONITOR_HOSTS).map(
        ([name, host]) => `mon set_location ${name} rack=rack${host >> 1}`,
      ),
      ...POOLS.map((pool) => `osd pool create ${pool} ${PGS} ${PGS} replicated sites`),
    ])
      await this.ok(line)
    await this.start(ALL_OSDS)
    await this.ok('mon enable_stretch_mode c sites rack')
    assert.equal(this.probe('fill', 40), 0, 'the objects are not written')
    assert.ok(await this.recover(), 'the PGs are not clean')
  }

  stop(): void {
    this.client.stop()
    this.daemons.stop()
    this.quorum.stop()
  }

  /** Runs `work` while no manager runs. */
  async withoutManager<A>(work: () => Promise<A>): Promise<A> {
    const activeGid = async (): Promise<number> => {
      const map = JSON.parse(await this.ok('mgr dump -f json')) as { available: boolean; active_gid: number }
      return map.available ? map.active_gid : 0
    }
    const gid = await activeGid()
    this.daemons.kill('mgr', 'x')
    await this.daemons.ended('mgr', 'x')
    const result = await work()
    this.daemons.start('mgr', 'x')
    await this.until('a new manager is active', async () => ![0, gid].includes(await activeGid()))
    return result
  }

  /** Starts the stopped monitors of the hosts `numbers`, by default of all. */
  startMonitors(numbers: readonly number[] = Object.values(MONITOR_HOSTS)): void {
    for (const [name, host] of Object.entries(MONITOR_HOSTS))
      if (numbers.includes(host) && this.stoppedMonitors.delete(name)) this.quorum.start(name)
  }

  ceph(line: string): Promise<CommandResult> {
    return this.client.run(['-c', this.quorum.conf], line.split(' '))
  }

  async ok(line: string): Promise<string> {
    const { code, stdout, stderr } = await this.ceph(line)
    assert.equal(code, 0, `${line}: ${stderr}`)
    return stdout
  }

  async dump(): Promise<Dump> {
    return JSON.parse((await this.ok('osd dump -f json')).replace(/:-?(?:inf|nan)\b/g, ':null')) as Dump
  }

  async pgs(): Promise<readonly (ReportedPg & { readonly stat_sum: { readonly num_objects: number } })[]> {
    const { stdout } = await this.ceph('pg dump pgs -f json')
    return (JSON.parse(stdout.trim() || '{}') as { pg_stats?: never[] }).pg_stats ?? []
  }

  /** The number of reads and writes that fail or hang; see probe.py. */
  probe(mode: 'fill' | 'check', patienceS: number): number {
    return Number(
      execFileSync(
        '/usr/bin/python3',
        [join(import.meta.dirname, 'probe.py'), this.quorum.conf, mode, String(patienceS), ...POOLS],
        { encoding: 'utf8' },
      ),
    )
  }

  /** Waits for active+clean PGs that are where the osdmap wants them, and returns whether that has happened. */
  async recover(pollsMax = POLLS_MAX): Promise<boolean> {
    await this.ok('config set mon mon_osd_down_out_interval 1')
    let quiet = 0
    for (let polls = 0; polls < pollsMax && quiet < QUIET_POLLS; polls++) {
      await sleep(POLL_MS)
      const isClean = (await this.pgs()).every(({ state }) => /^active\+clean(?!\+remapped)/.test(state))
      quiet = isClean ? quiet + 1 : 0
    }
    await this.ok('config rm mon mon_osd_down_out_interval')
    return quiet === QUIET_POLLS
  }

  /** Carries out a step of `monclave whatif` other than `wait`, and returns whether Ceph has accepted it. */
  async apply(step: string): Promise<boolean> {
    const [verb = '', ...names] = step.split(' ')
    const osds = osdsOf(names)
    const hosts = [...Array(HOSTS).keys()].filter(
      (host) => names.includes(`host${host}`) || names.includes(`rack${host >> 1}`),
    )
    if (verb === 'up') {
      this.startMonitors(hosts)
      await this.start(osds)
    } else if (verb === 'down') {
      for (const osd of osds) this.daemons.kill('osd', osd, 'SIGTERM')
      for (const osd of osds) await this.daemons.ended('osd', osd)
      for (const osd of osds) this.stopped.add(osd)
      for (const [name, host] of Object.entries(MONITOR_HOSTS))
        if (hosts.includes(host) && !this.stoppedMonitors.has(name)) {
          this.quorum.kill(name)
          this.stoppedMonitors.add(name)
        }
    } else
      return (
        (await this.ceph(verb === 'out' || verb === 'in' ? `osd ${verb} ${osds.join(' ')}` : step)).code === 0
      )
    return true
  }

  /** Restores the first maps, and creates and fills new pools. It fails after a change that it cannot undo. */
  async reset(profile: string): Promise<void> {
    this.startMonitors()
    const { flags_set: flags, pools, osds } = await this.dump()
    for (const flag of flags)
      if (!PERMANENT_FLAGS.test(flag)) await this.ok(`osd unset ${flag.replace('pauserd', 'pause')}`)
    for (const { pool_name: name, flags_names: names } of pools) {
      if (names.includes('nodelete')) await this.ok(`osd pool set ${name} nodelete false`)
      await this.ok(`osd pool rm ${name} ${name} --yes-i-really-really-mean-it`)
    }
    for (const { osd } of osds) if (osd >= OSDS) await this.ok(`osd rm ${osd}`)
    for (const id of ALL_OSDS) {
      const osd = osds.find((one) => String(one.osd) === id)
      if (osd === undefined || osd.state.includes('destroyed')) this.daemons.makeOsd(id)
      else if (osd.state.includes('stop')) await this.apply(`down osd.${id}`)
      if (osd?.weight !== 1) await this.ok(`osd reweight ${id} 1`)
      if (osd?.primary_affinity !== 1) await this.ok(`osd primary-affinity ${id} 1`)
    }
    for (const line of [
      'osd set-full-ratio 0.95',
      'osd set-backfillfull-ratio 0.9',
      'osd set-nearfull-ratio 0.85',
      'osd blocklist clear',
      `osd setcrushmap -i ${this.crush}`,
      'osd set-require-min-compat-client luminous',
      `osd unset-group noup,nodown,noin,noout host0 host1 host2 host3 ${ALL_OSDS.join(' ')}`,
    ])
      await this.ok(line)
    await this.start(ALL_OSDS)
    await this.ok(`osd pool create replicated ${PGS} ${PGS} replicated hosts`)
    await this.ok(`osd pool create erasure ${PGS} ${PGS} erasure ${profile}`)
    assert.equal(this.probe('fill', 40), 0, 'the objects are not written')
    await this.until('the PGs are clean', async () => {
      const pgs = await this.pgs()
      return (
        pgs.length === 2 * PGS &&
        pgs.every(({ state }) => state.startsWith('active+clean')) &&
        pgs.reduce((sum, pg) => sum + pg.stat_sum.num_objects, 0) === 2 * OBJECTS
      )
    })
  }

  async until(what: string, holds: () => Promise<boolean>): Promise<void> {
    for (let polls = 0; !(await holds()); polls++) {
      assert.ok(polls < POLLS_MAX, `still not: ${what}`)
      await sleep(POLL_MS)
    }
  }

  private async start(ids: readonly string[]): Promise<void> {
    for (const osd of ids) {
      const ip = ipOfHost(Number(osd) % HOSTS)
      if (this.stopped.delete(osd))
        this.daemons.start('osd', osd, ['--public-addr', ip, '--cluster-addr', ip])
    }
    await this.until('the OSDs are up', async () =>
      (await this.dump()).osds.every(({ osd, up }) => up === 1 || !ids.includes(String(osd))),
    )
  }
}
