/** The monitor's log and the cluster log at the destinations that Ceph's options name. */
import assert from 'node:assert/strict'
import { createSocket, type Socket } from 'node:dgram'
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { inflateSync } from 'node:zlib'
import { CLOG, type LogEntry } from '#ceph/codec/type/log-entry.ts'
import { Options } from '#ceph/config/options.ts'
import { ClusterLog } from '#daemon/log/cluster-log.ts'
import { createLogger } from '#daemon/log/logger.ts'
import { until } from '#test/standalone/io/net/loopback.ts'
import { linuxOnly } from '#tools/harness/linux-only.ts'
import { UnixReceiver } from './unix-receiver.ts'

const FSID = '01234567-89ab-cdef-0123-456789abcdef'

const optionsWith = (settings: Readonly<Record<string, string>>): Options => {
  const identity = { cluster: 'ceph', type: 'mon', id: 'a', host: 'h', pid: 1, home: '/' }
  const quiet = { log_to_file: 'false', err_to_stderr: 'false', mon_cluster_log_to_file: 'false' }
  const all = { ...quiet, host: 'node1', fsid: FSID, ...settings }
  const { options, errors } = Options.of(identity).withAll('file', Object.entries(all))
  assert.deepEqual(errors, [])
  return options
}

const entry = (fields: Partial<LogEntry> = {}): LogEntry => ({
  name: { type: 1, id: 'a' },
  rank: { type: 1, num: 0n },
  addrs: [],
  stamp: { sec: 1_700_000_000, nsec: 5 },
  seq: 7n,
  prio: CLOG.warn,
  msg: 'two\nlines',
  channel: 'cluster',
  ...fields,
})

const fieldsOf = (message = ''): Readonly<Record<string, string>> =>
  Object.fromEntries(
    message
      .split('\n')
      .filter((line) => line !== '')
      .map((line) => [line.slice(0, line.indexOf('=')), line.slice(line.indexOf('=') + 1)]),
  )

linuxOnly('its socket addresses and flags').describe('log destinations', () => {
  const directory = mkdtempSync(join(tmpdir(), 'log-'))
  const places = { syslog: join(directory, 'log'), journal: join(directory, 'journal') }
  let syslog: UnixReceiver
  let journal: UnixReceiver
  let graylog: Socket
  let heard: Record<string, unknown>[] = []
  let port = ''

  before(async () => {
    syslog = new UnixReceiver(places.syslog)
    journal = new UnixReceiver(places.journal)
    graylog = createSocket('udp4', (message) => {
      heard.push(JSON.parse(inflateSync(message).toString()) as Record<string, unknown>)
    })
    graylog.bind(0, '127.0.0.1')
    await once(graylog, 'listening')
    port = String(graylog.address().port)
  })
  beforeEach(() => {
    heard = []
  })
  after(() => {
    for (const one of [syslog, journal, graylog]) one.close()
    rmSync(directory, { recursive: true })
  })

  const logs = async (settings: Readonly<Record<string, string>>): Promise<void> => {
    const logger = createLogger(optionsWith(settings), places)
    logger.log('paxos', 1, 'news')
    logger.error('it broke')
    await logger.close()
  }
  const clusterLog = (settings: Readonly<Record<string, string>>): ClusterLog => {
    const options = optionsWith(settings)
    return new ClusterLog(
      () => options,
      { error: (text) => assert.fail(text), toStderr: (text) => assert.fail(text) },
      undefined,
      places,
    )
  }

  it('are none by default', async () => {
    await logs({})
    assert.deepEqual([...syslog.read(), ...journal.read()], [])
  })

  it('receive the monitor’s log, or its errors only', async () => {
    await logs({ log_to_syslog: 'true', err_to_journald: 'true', debug_paxos: '1' })
    const lines = syslog.read()
    assert.match(lines[0] ?? '', /^<14>[A-Z][a-z]{2} [ \d]\d \d\d:\d\d:\d\d ceph-mon: \d{4}-.* {2}1 news$/)
    assert.match(lines[1] ?? '', / -1 it broke$/)
    const [error, ...others] = journal.read().map(fieldsOf)
    assert.deepEqual(others, [])
    assert.ok(error !== undefined)
    const { TIMESTAMP, THREAD, ...fields } = error
    assert.ok(Math.abs(Number(TIMESTAMP) / 1e6 - Date.now()) < 60_000)
    assert.equal(parseInt(THREAD ?? '', 16), process.pid)
    assert.deepEqual(fields, {
      SYSLOG_IDENTIFIER: 'ceph-mon',
      PRIORITY: '3',
      CEPH_SUBSYS: 'none',
      CEPH_PRIO: '-1',
      MESSAGE: 'it broke',
    })
  })

  for (const host of ['127.0.0.1', 'localhost'])
    it(`send the monitor’s log to Graylog at ${host}`, async () => {
      const logger = createLogger(
        optionsWith({ log_to_graylog: 'true', log_graylog_host: host, log_graylog_port: port }),
        places,
      )
      logger.log('mon', 0, 'news')
      await until(() => heard.length === 1, 'a message')
      await logger.close()
      const { timestamp, _thread, ...fields } = heard[0] ?? {}
      assert.ok(Math.abs(Number(timestamp) * 1000 - Date.now()) < 60_000)
      assert.deepEqual(fields, {
        version: '1.1',
        _app: 'ceph',
        host: 'node1',
        short_message: 'news',
        _level: 0,
        _subsys_name: 'mon',
        _fsid: FSID,
        _logger: 'dlog',
      })
    })

  it('receive the cluster log, by channel and level', async () => {
    const log = clusterLog({
      mon_cluster_log_to_syslog: 'default=false cluster=true',
      mon_cluster_log_to_syslog_level: 'warn',
      mon_cluster_log_to_syslog_facility: 'default=daemon cluster=local3',
      mon_cluster_log_to_journald: 'true',
      mon_cluster_log_to_graylog: 'true',
      mon_cluster_log_to_graylog_port: port,
    })
    log.write(entry())
    log.write(entry({ prio: CLOG.info }))
    log.write(entry({ channel: 'audit' }))
    await until(() => heard.length === 3, 'three messages')
    await log.close()
    const local3 = 19
    assert.deepEqual(
      syslog.read().map((line) => line.replace(/>.* ceph-mon/, '>')),
      [`<${(local3 << 3) | 4}>: mon.a mon.0 7 : two\\x0alines`],
    )
    const [first, second, third] = journal.read().map(fieldsOf)
    assert.deepEqual(first, {
      SYSLOG_IDENTIFIER: 'ceph-mon',
      PRIORITY: '4',
      TIMESTAMP: '1700000000000000005',
      CEPH_NAME: 'mon.a',
      CEPH_RANK: 'mon.0',
      CEPH_SEQ: '7',
      CEPH_CHANNEL: 'cluster',
      MESSAGE: 'two\\x0alines',
    })
    assert.deepEqual([second?.['PRIORITY'], third?.['CEPH_CHANNEL']], ['6', 'audit'])
    assert.deepEqual(
      heard.map(({ _prio, _channel, _logger }) => [_prio, _channel, _logger]),
      [
        ['warn', 'cluster', 'mon'],
        ['info', 'cluster', 'mon'],
        ['warn', 'audit', 'mon'],
      ],
    )
    assert.match(String(heard[0]?.['_who']), /^\{"type":"mon","num":0\}\{"addrvec":\[.*\]\}$/)
  })

  it('receive nothing of the cluster log below mon_cluster_log_level', async () => {
    const log = clusterLog({ mon_cluster_log_to_journald: 'true', mon_cluster_log_level: 'warn' })
    log.write(entry({ prio: CLOG.info }))
    log.write(entry())
    await log.close()
    assert.equal(journal.read().length, 1)
  })

  it('receive this monitor’s own lines before the quorum commits them, with clog_to_syslog', async () => {
    const log = clusterLog({ clog_to_syslog: 'true' })
    log.writeToClogOutputs(entry({ channel: 'audit' }))
    await log.close()
    const local0 = 16
    assert.match(syslog.read().join(), new RegExp(`^<${(local0 << 3) | 4}>.* mon\\.a mon\\.0 7 : two`))
  })

  it('receive all lines in order although their reader is slow', async () => {
    const logger = createLogger(optionsWith({ log_to_syslog: 'true' }), places)
    // More than a socket's queue holds.
    const count = 300
    for (let i = 0; i < count; i++) logger.log('mon', 0, `line ${i}`)
    const lines: string[] = []
    await until(() => {
      lines.push(...syslog.read())
      return lines.length === count
    }, 'all lines')
    await logger.close()
    assert.ok(lines.every((line, i) => line.endsWith(` line ${i}`)))
  })

  it('may be missing: their lines are lost, and the monitor continues', async () => {
    const missing = { syslog: join(directory, 'nowhere'), journal: join(directory, 'nowhere') }
    const logger = createLogger(optionsWith({ log_to_syslog: 'true', log_to_journald: 'true' }), missing)
    logger.log('mon', 0, 'lost')
    await logger.close()
  })
})
