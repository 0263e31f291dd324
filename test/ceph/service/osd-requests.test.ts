/** The assumptions of spec/MonOsd.tla on when an OSD asks again, tried on real OSDs whose requests are ignored. */
import assert from 'node:assert/strict'
import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { setTimeout as sleep } from 'node:timers/promises'
import { type Cluster, startCluster } from '#toolkit/library/monclave.ts'
import { until } from '#tools/harness/real/daemons.ts'
import { haveCeph } from '../support/real-mon.ts'

/** Several times each interval at which these OSDs tick or report. */
const QUIET_MS = 4000
const OPTIONS = {
  osd_mon_report_interval: 1,
  osd_heartbeat_interval: 1,
  osd_mon_heartbeat_interval: 1,
  osd_beacon_report_interval: 1,
}

describe('an OSD whose request is ignored', () => {
  let cluster: Cluster | undefined
  let monitor: ChildProcess | undefined
  const lines: string[] = []

  const command = (prefix: string, fields = {}) => cluster!.command(prefix, fields)
  const countOf = (line: string): number => lines.filter((one) => one.startsWith(line)).length

  const waitFor = (what: string, holds: () => boolean) => until(what, holds, () => lines.join('\n'))

  const stopMonitor = async (): Promise<void> => {
    if (monitor?.kill('SIGKILL') === true) await once(monitor, 'exit')
  }

  const restartMonitor = async (): Promise<void> => {
    await stopMonitor()
    const args = [join(import.meta.dirname, 'ignoring-monitor.ts'), '-c', cluster!.conf, '-i', 'a', '-f']
    const started = spawn(process.execPath, args, { stdio: ['ignore', 'pipe', 'inherit'] })
    createInterface(started.stdout).on('line', (line) => lines.push(line))
    monitor = started
    const starts = countOf('running')
    await waitFor('the monitor runs', () => countOf('running') > starts)
  }

  const makeEpochs = async (): Promise<void> => {
    await command('osd set', { key: 'noscrub' })
    await command('osd unset', { key: 'noscrub' })
  }

  /** Ignores the messages of a type that `cause` leads to, and returns their number once no more come. */
  const ignored = async (line: string, cause: () => Promise<unknown>): Promise<number> => {
    await command('config-key set', { key: 'ignored', val: line.split(' ')[0] })
    await cause()
    await waitFor(line, () => countOf(line) > 0)
    await sleep(QUIET_MS)
    return countOf(line)
  }

  const assertRepeatedOnlyInNewSession = async (
    type: string,
    cause: () => Promise<unknown>,
  ): Promise<void> => {
    const count = await ignored(type, cause)
    await makeEpochs()
    await sleep(QUIET_MS)
    assert.equal(countOf(type), count)
    await restartMonitor()
    await waitFor(`${type} in a new session`, () => countOf(type) > count)
    await command('config-key rm', { key: 'ignored' })
    await restartMonitor()
  }

  before(async function () {
    if (!haveCeph()) this.skip()
    cluster = await startCluster({ monitors: 1, managers: 0, osds: 2, options: OPTIONS })
    await cluster.kill('a')
    await restartMonitor()
  })

  after(async () => {
    await stopMonitor()
    await cluster?.stop()
  })

  it('asks for up_thru again only in a new session', async () => {
    await assertRepeatedOnlyInNewSession('MOSDAlive', () =>
      command('osd pool create', { pool: 'p', pg_num: 2 }),
    )
    await cluster!.waitClean()
  })

  it('asks for a pg_temp again only in a new session', async () => {
    await assertRepeatedOnlyInNewSession('MOSDPGTemp', () => command('pg repeer', { pgid: '1.0' }))
    await cluster!.waitClean()
  })

  it('reports that it is ready to merge again only in a new session', async () => {
    await command('osd pool set', { pool: 'p', var: 'pgp_num_actual', val: '1' })
    await cluster!.waitClean()
    await assertRepeatedOnlyInNewSession('MOSDPGReadyToMerge', () =>
      command('osd pool set', { pool: 'p', var: 'pg_num_actual', val: '1' }),
    )
    await cluster!.waitClean()
  })

  it('boots again only in a new session, or when noup has changed', async () => {
    await assertRepeatedOnlyInNewSession('MOSDBoot', async () => {
      await command('osd down', { ids: ['0'] })
      await waitFor('a boot', () => countOf('MOSDBoot') === 1)
      for (const prefix of ['osd set', 'osd unset']) await command(prefix, { key: 'noup' })
      await waitFor('a boot after noup', () => countOf('MOSDBoot') > 1)
    })
    await cluster!.waitClean()
  })

  it('reports its fullness on a timer while it is up, and only with each new map before it boots', async () => {
    const count = await ignored('MOSDFull 0', async () => {
      await command('osd set', { key: 'noup' })
      await command('osd down', { ids: ['0'] })
      await command('osd set-nearfull-ratio', { ratio: 1e-9 })
      await waitFor('a report of osd.1', () => countOf('MOSDFull 1') > 0)
      await command('osd unset', { key: 'noup' })
      await sleep(QUIET_MS)
    })
    const ofActive = countOf('MOSDFull 1')
    await waitFor('repeated reports of osd.1', () => countOf('MOSDFull 1') > ofActive + 3)
    assert.equal(countOf('MOSDFull 0'), count)
    await makeEpochs()
    await waitFor('a report for a new map', () => countOf('MOSDFull 0') > count)
  })
})
