/** What an operator does to the cluster. The commands are those of the manual, with its placeholders filled in. */
import assert from 'node:assert/strict'
import * as t from 'io-ts'
import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { expectDefined } from '#base/assert.ts'
import { commandsOf, examplesIn } from '../docs/examples.ts'
import { waitFor } from '../thrash/wait.ts'
import { admin, type Cluster, FIRST_HOSTS, FSID } from './cluster.ts'
import { cutPower, type Host, HOSTS, on, powerOn, reboot, runOn, waitOn } from './hosts.ts'
import { imageOf, type Monitor, REGISTRY, type Release } from './images.ts'
import { run } from './podman.ts'

const PAGE = 'docs/cephadm.md'
const CONTAINER = "podman ps --filter name=-mon- --format '{{.Image}} {{.ID}}'"
const Counts = t.record(t.string, t.number)

export class Operator {
  private readonly cluster: Cluster
  private readonly monitor: Monitor
  private readonly directory: string
  private release: Release = 18

  constructor(cluster: Cluster, monitor: Monitor, directory: string) {
    this.cluster = cluster
    this.monitor = monitor
    this.directory = directory
  }

  /** Runs an example of the manual on a host, and returns its output. `edit` adapts a line, as for another monitor than the example's. */
  private async follow(
    host: Host,
    [page, heading, index = 0]: readonly [string, string, number?],
    edit = (line: string) => line,
  ): Promise<string> {
    const example = expectDefined(
      examplesIn(page).filter((one) => one.heading === heading)[index],
      `${page}: ${heading}`,
    )
    let output = ''
    for (const { line } of commandsOf(example)) {
      const filled = edit(line)
        .replaceAll('FSID', FSID)
        .replaceAll('IMAGE', imageOf(this.monitor, this.release))
        .replace(
          'REGISTRY/ceph-monclave',
          `${REGISTRY}/${this.monitor === 'ceph' ? 'ceph' : 'ceph-monclave'}`,
        )
      output += `${await on(host, `exec 2>&1; ${filled}`)}\n`
    }
    return output
  }

  private containerOf(host: Host): Promise<string> {
    return on(host, CONTAINER)
  }

  /** Runs `action`, and waits until the monitor is in the quorum with a new container. */
  private async withNewContainer(host: Host, action: () => Promise<unknown>): Promise<void> {
    const old = await this.containerOf(host)
    await action()
    await waitOn(host, `${CONTAINER} | grep -v '${old}'`)
    await waitOn(
      host,
      `ceph daemon /run/ceph/${FSID}/ceph-mon.${host}.asok mon_status | grep -E '"state": "(leader|peon)"'`,
    )
    await this.cluster.waitForQuorum()
  }

  private async expectProgram(monitor: Monitor): Promise<void> {
    for (const host of this.cluster.monitors)
      assert.equal((await this.containerOf(host)).split(' ')[0], imageOf(monitor, this.release))
    await waitFor(`the metadata of ${monitor}'s monitors`, async () => {
      const counts = await this.cluster.query('mon count-metadata', Counts, {
        property: 'monclave_newest_release',
      })
      return (
        counts !== undefined &&
        (counts['unknown'] ?? 0) === (monitor === 'ceph' ? this.cluster.monitors.length : 0)
      )
    })
  }

  async replaceMonitors(monitor = this.monitor): Promise<void> {
    await this.follow('d', [PAGE, 'Replace the monitors'], (line) =>
      line.replace(/REGISTRY\S+/, imageOf(monitor, this.release)),
    )
    for (const host of this.cluster.monitors)
      await this.withNewContainer(host, () =>
        this.follow('d', [PAGE, 'Replace the monitors', 1], (line) => line.replace('mon.a', `mon.${host}`)),
      )
    await this.expectProgram(monitor)
  }

  /** Sets what must survive all later redeploys: a line in ceph.conf, backups and tracing. */
  async configure(): Promise<void> {
    await this.withNewContainer('a', () => this.follow('d', [PAGE, 'Procedures of other pages']))
    await this.follow('a', [PAGE, 'Backups'])
    await this.follow('d', [PAGE, 'Traces'])
    const backups = `ls /var/lib/ceph/${FSID}/mon.a/backups`
    const [first = ''] = (await on('a', backups)).split('\n')
    await this.withNewContainer('a', () => admin('ceph orch daemon redeploy mon.a'))
    assert.ok(
      (await on('a', backups)).split('\n').includes(first),
      `the redeploy has removed backup ${first}`,
    )
    const shell = `cephadm --image ${imageOf(this.monitor, this.release)} shell --name mon.a --`
    assert.match(await on('a', `${shell} ceph daemon mon.a config get monclave_recorder`), /ceph-a\/recorder/)
    assert.notEqual(await on('a', `ls /var/lib/ceph/${FSID}/mon.a/recorder`), '')
  }

  async upgrade(): Promise<void> {
    const keys = (): Promise<string> =>
      admin('for name in mon. osd.0 osd.1 osd.2; do ceph auth get-key $name; echo; done')
    const oldKeys = (await keys()).split('\n')
    await this.follow('d', [PAGE, 'Upgrade'])
    for (const type of ['mgr', 'mon', 'osd', 'all']) {
      await waitFor(`the upgrade of ${type}`, async () => {
        const status = (await this.cluster.send('orch upgrade status')) ?? ''
        assert.doesNotMatch(status, /"is_paused": true/)
        return (
          status.includes('no upgrades in progress') ||
          new RegExp(`"services_complete": [^\\]]*"${type}"`).test(status)
        )
      })
      console.log(`    upgraded: ${type}`)
    }
    this.release = 20
    await this.expectProgram(this.monitor)
    assert.match(
      await admin('ceph mon dump; ceph osd dump'),
      /min_mon_release 20.*require_osd_release tentacle/s,
    )
    assert.deepEqual(
      (await keys()).split('\n').filter((key) => oldKeys.includes(key)),
      [],
      'keys that were not rotated',
    )
  }

  async rebootInTurn(): Promise<void> {
    for (const host of FIRST_HOSTS) {
      await reboot(host)
      await this.waitForDaemons(host)
    }
  }

  /** The PGs' states may be from before the host went down, so its OSD is asked too. */
  private async waitForDaemons(host: Host): Promise<void> {
    await waitOn(host, `ceph daemon /run/ceph/${FSID}/ceph-osd.*.asok status | grep '"state": "active"'`)
    await this.cluster.waitForHealth()
    // Otherwise cephadm would consider the host offline for up to ten minutes.
    await admin(`ceph cephadm check-host ${host}`)
  }

  private waitForQuorumWithout(host: Host): Promise<void> {
    return this.cluster.waitForQuorum(this.cluster.monitors.filter((one) => one !== host))
  }

  async maintenance(): Promise<void> {
    await admin('ceph orch host maintenance enter b')
    await this.waitForQuorumWithout('b')
    await admin('ceph orch host maintenance exit b')
    await this.waitForDaemons('b')
  }

  /** Host a has the leader. It stays off until the client has got on without it. */
  async losePower(): Promise<void> {
    await cutPower('a')
    await this.waitForQuorumWithout('a')
    const Osds = t.type({ num_up_osds: t.number })
    await waitFor(
      'the OSD of a to be down',
      async () => (await this.cluster.query('osd stat', Osds))?.num_up_osds === 2,
    )
    await this.cluster.checkClient()
    await powerOn('a')
    await this.waitForDaemons('a')
  }

  /** After a change of the monmap, cephadm rewrites the configuration of each daemon. In release 20 it also restarts the daemon. */
  private async waitForNewMonitors(): Promise<void> {
    await this.cluster.waitForQuorum()
    const changedS = Date.parse(/^last_changed (\S+)/m.exec(await admin('ceph mon dump'))?.[1] ?? '') / 1000
    const older = `find /var/lib/ceph/${FSID} -maxdepth 2 -name unit.configured ! -newermt @${changedS}`
    for (const host of HOSTS) await waitOn(host, `[ -z "$(${older})" ]`)
    for (const host of FIRST_HOSTS) await this.waitForDaemons(host)
    await this.expectProgram(this.monitor)
  }

  async moveMonitor(): Promise<void> {
    this.cluster.monitors = ['a', 'c', 'd']
    await admin(`ceph orch apply mon ${this.cluster.monitors.join()}`)
    await this.waitForNewMonitors()
    assert.equal(await this.containerOf('b'), '')
  }

  async checkTraces(): Promise<void> {
    const traces = join(this.directory, 'traces')
    mkdirSync(traces)
    for (const host of HOSTS) {
      await this.follow(host, [PAGE, 'Traces', 1])
      await run('tar', ['-C', traces, '-x'], await runOn(host, 'cat traces.tar'))
    }
    const verdict = String(await run('bin/monclave', ['check-traces', traces]))
    console.log(verdict.trimEnd().split('\n').slice(-4).join('\n').replace(/^/gm, '    '))
    assert.match(verdict, /^TLC: .*^conforms$/ms)
  }

  async exportOsds(): Promise<void> {
    assert.match(
      await this.follow('a', [PAGE, 'When there is no backup']),
      /has the maps and keys of osd\.0:/,
    )
    await on('a', `rm /var/lib/ceph/${FSID}/host.osds; cephadm unit --fsid ${FSID} --name osd.0 start`)
    await this.waitForDaemons('a')
  }

  /** The monitors die, and their data with them. */
  private async lose(hosts: readonly Host[]): Promise<void> {
    const destroy = (host: Host): string =>
      `systemctl kill --signal KILL ceph-${FSID}@mon.${host}; rm -r /var/lib/ceph/${FSID}/mon.${host}/{store.db,keyring}`
    await Promise.all(hosts.map((host) => on(host, destroy(host))))
    await Promise.all(
      hosts.map((host) =>
        this.follow(host, [PAGE, 'Disasters'], (line) => line.replace('mon.a', `mon.${host}`)),
      ),
    )
  }

  /** Checks that cephadm replaces the lost monitors, and that the survivor has a key that was written before the disaster. */
  private async afterDisaster(key: string): Promise<void> {
    await this.follow('d', [PAGE, 'Afterwards'])
    await this.waitForNewMonitors()
    assert.equal(await admin(`ceph config-key get ${key}`), 'kept')
  }

  async loseMajority(heading: 'When a majority is lost' | 'Inject a monmap'): Promise<void> {
    const key = heading.replaceAll(' ', '-')
    // Ceph's monitor discards a value that it has only accepted, so another write follows.
    await admin(`ceph config-key set ${key} kept; ceph config-key set next write`)
    const lost = this.cluster.monitors.filter((host) => host !== 'c')
    await this.lose(lost)
    await this.follow('c', [PAGE, heading], (line) =>
      line.replace(/(--lost a|--rm a --rm) b/, `$1 ${lost[1]}`),
    )
    await this.afterDisaster(key)
  }

  /** A pool is created after the backup, so only the OSDs know it. */
  async loseAll(osds: 'running' | 'restarted'): Promise<void> {
    const heading = 'When all monitors are lost'
    await admin(`ceph config-key set ${osds} kept`)
    await this.follow('a', [PAGE, 'Backups'])
    await admin(`ceph osd pool create ${osds} 1`)
    for (const [osd, host] of osds === 'restarted' ? FIRST_HOSTS.entries() : []) {
      await on(host, `cephadm unit --fsid ${FSID} --name osd.${osd} restart`)
      await this.waitForDaemons(host)
    }
    await waitOn('d', `ceph pg ls-by-pool ${osds} | grep active+clean`)
    await this.lose(this.cluster.monitors)
    await on('a', `rm -rf /var/lib/ceph/${FSID}/removed /srv/backups`)
    const plan = await this.follow('a', [PAGE, heading])
    assert.match(
      plan,
      osds === 'running' ? /[1-3] of 3 queried OSDs have replied/ : /0 of 3 queried OSDs have replied/,
    )
    await this.follow('a', [PAGE, heading, osds === 'running' ? 1 : 2])
    await this.afterDisaster(osds)
    assert.ok((await admin('ceph osd pool ls')).split('\n').includes(osds), 'the restore has lost a pool')
  }
}
