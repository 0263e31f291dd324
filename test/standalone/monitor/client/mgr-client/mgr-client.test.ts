/** The monitor as a client of the active manager. */
import assert from 'node:assert/strict'
import { expectDefined } from '#base/assert.ts'
import { byBytes } from '#base/ordered.ts'
import { Reader } from '#ceph/codec/reader.ts'
import { COUNTER_KIND } from '#ceph/codec/type/perf-counter-type.ts'
import { UUID_ZERO } from '#ceph/codec/type/uuid.ts'
import type { Message } from '#ceph/message/message.ts'
import type { MMgrReport } from '#ceph/message/mgr-report.ts'
import {
  COMMAND_TIMEOUT_MS,
  COMMANDS_MAX,
  OUTPUT_BYTES_MAX,
  SENDS_MAX,
} from '#monitor/client/mgr-client/command.ts'
import { FSID } from '#tools/harness/service/context.ts'
import type { SimulatedClient } from '#tools/harness/simulated/simulated-client.ts'
import { SimulatedManagers } from '#tools/harness/simulated/simulated-manager.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'

const EIO = -5
const EAGAIN = -11
const EFBIG = -27
const ETIMEDOUT = -110

const NOTHING = Buffer.alloc(0)

const replyOf = (result: number, text: string, data = NOTHING): Message => ({
  _tag: 'MMgrCommandReply',
  result,
  text,
  data,
})

/** Path → value, of all counters that a session has declared. */
const valuesOf = (reports: readonly MMgrReport[]): ReadonlyMap<string, bigint> => {
  const types = reports.flatMap(({ declared }) => declared).sort((a, b) => byBytes(a.path, b.path))
  const r = new Reader(expectDefined(reports.at(-1), 'a report').values)
  const valueOf = (kind: number): bigint => {
    const value = r.u64()
    // An average has its number too, twice.
    if ((kind & COUNTER_KIND.average) !== 0) assert.equal(r.u64(), r.u64())
    return value
  }
  return new Map(r.versioned(1, () => types.map(({ path, kind }) => [path, valueOf(kind)])))
}

describe('the monitor as a client of the active manager', () => {
  let quorum: SimulatedQuorum
  let managers: SimulatedManagers

  const begin = (size = 1, options: Readonly<Record<string, string>> = {}): void => {
    quorum = new SimulatedQuorum({ size, seed: 3, options: { mon_mgr_beacon_grace: '1000000', ...options } })
    managers = new SimulatedManagers(quorum)
    quorum.startAll()
    quorum.until(() => quorum.isQuorum(...quorum.mons.keys()))
    quorum.wait(10_000)
  }
  beforeEach(() => begin())

  const outcome = (client: SimulatedClient, tid: bigint): readonly [number, string, string] | undefined => {
    const [reply] = client.replies(tid)
    return reply === undefined ? undefined : [reply.result, reply.text, reply.data.toString()]
  }

  const ask = (): readonly [SimulatedClient, bigint] => {
    const client = quorum.client(0)
    const tid = client.command({ prefix: 'pg stat' })
    quorum.wait(100)
    return [client, tid]
  }

  describe('forwards commands', () => {
    it('and returns the manager’s errno, text and data', () => {
      managers.activate('x', 4100n)
      const [client, tid] = ask()
      const [command] = managers.all('MMgrCommand')
      assert.deepEqual(command, {
        _tag: 'MMgrCommand',
        fsid: UUID_ZERO,
        cmd: ['{"prefix":"pg stat"}'],
        data: NOTHING,
      })
      managers.say(replyOf(-2, 'no such thing', Buffer.from('data')), managers.tid())
      assert.deepEqual(outcome(client, tid), [-2, 'no such thing', 'data'])
    })

    it('with only the fields that were checked against capabilities, in unambiguous JSON', () => {
      managers.activate('x', 4100n)
      const client = quorum.client(0)
      const passedOn = (json: string): string | undefined => {
        client.send({ _tag: 'MMonCommand', version: 0n, fsid: FSID, cmd: [json], data: NOTHING })
        quorum.wait(100)
        return managers.all('MMgrCommand').at(-1)?.cmd.join()
      }
      // The manager keeps only the last byte of an escaped character, here `p`.
      assert.equal(passedOn(String.raw`{"prefix":"pg stat","\u0170refix":"osd df"}`), '{"prefix":"pg stat"}')
      assert.equal(
        passedOn(String.raw`{"prefix":"osd df","filter":"\u0170\"n1\\","format":"json","other":1}`),
        String.raw`{"prefix":"osd df","filter":"Ű\"n1\\","format":"json"}`,
      )
      // An unpaired surrogate is not a character.
      assert.equal(
        passedOn(String.raw`{"prefix":"osd df","filter":"a\ud92f\\ud92f"}`),
        String.raw`{"prefix":"osd df","filter":"a�\\ud92f"}`,
      )
      // For the manager, 1.0 and 1 have different types.
      const reweight = '{"prefix":"osd test-reweight-by-utilization","oload":120,"max_change":1.0}'
      assert.equal(passedOn(reweight), reweight)
    })

    it('once a manager becomes active, if there was none', () => {
      const [client, tid] = ask()
      quorum.wait(60_000)
      assert.equal(outcome(client, tid), undefined)
      managers.activate('x', 4100n)
      managers.say(replyOf(0, 'late'), managers.tid())
      assert.deepEqual(outcome(client, tid), [0, 'late', ''])
    })

    it('again to the next manager, if the first has not replied', () => {
      managers.activate('x', 4100n)
      const [client, tid] = ask()
      const first = managers.link()
      quorum.ask(0, { prefix: 'mgr fail' })
      managers.activate('y', 4101n)
      quorum.until(() => managers.link() !== first)
      assert.equal(first.isOpen, false)
      managers.say(replyOf(0, 'by y'), managers.tid())
      assert.deepEqual(outcome(client, tid), [0, 'by y', ''])
    })

    it('from a peon over the peon’s own connection', () => {
      begin(3)
      managers.activate('x', 4100n)
      const client = quorum.client(2)
      const tid = client.command({ prefix: 'pg stat' })
      quorum.wait(100)
      const link = managers.link(2)
      managers.say(replyOf(0, 'ok'), managers.tid(link), link)
      assert.deepEqual(outcome(client, tid), [0, 'ok', ''])
    })

    it('and forgets those of disconnected clients', () => {
      managers.activate('x', 4100n)
      const [client] = ask()
      assert.equal(quorum.mon(0).state.mgrClient.commands.size, 1)
      const { connection } = client
      quorum.happen(quorum.mon(0), { _tag: 'ConnectionClosed', connection, reason: 'gone' })
      assert.equal(quorum.mon(0).state.mgrClient.commands.size, 0)
      managers.say(replyOf(0, 'too late'), managers.tid())
    })
  })

  describe('does not wait forever', () => {
    it('for a reply', () => {
      managers.activate('x', 4100n)
      const [client, tid] = ask()
      quorum.happen(quorum.mon(0), { _tag: 'KeepaliveReceived', connection: client.connection })
      for (let passed = 0; passed <= COMMAND_TIMEOUT_MS; passed += 60_000) {
        quorum.wait(60_000)
        quorum.happen(quorum.mon(0), { _tag: 'KeepaliveReceived', connection: client.connection })
      }
      assert.equal(outcome(client, tid)?.[0], ETIMEDOUT)
    })

    it('for a manager that disconnects each time it receives the command', () => {
      managers.activate('x', 4100n)
      const [client, tid] = ask()
      for (let i = 0; i < SENDS_MAX; i++) {
        assert.equal(outcome(client, tid), undefined)
        managers.drop()
        quorum.wait(1100)
      }
      assert.equal(outcome(client, tid)?.[0], EIO)
    })

    it('and limits the number of pending commands', () => {
      const client = quorum.client(0)
      for (let i = 0; i < COMMANDS_MAX; i++) client.command({ prefix: 'pg stat' })
      quorum.wait(100)
      assert.deepEqual(client.all('MMonCommandAck'), [])
      const tid = client.command({ prefix: 'pg stat' })
      quorum.wait(100)
      assert.deepEqual(outcome(client, tid), [EAGAIN, 'hit limit on proxied mgr commands', ''])
    })

    it('and limits the total size of pending commands', () => {
      begin(1, { mon_client_bytes: '1000' })
      const client = quorum.client(0)
      client.command({ prefix: 'pg stat', comment: 'x'.repeat(200) })
      quorum.wait(100)
      const tid = client.command({ prefix: 'pg stat', comment: 'x'.repeat(200) })
      quorum.wait(100)
      assert.equal(outcome(client, tid)?.[0], EAGAIN)
    })
  })

  describe('accepts from the manager', () => {
    it('no output that is too large for a reply', () => {
      managers.activate('x', 4100n)
      const [client, tid] = ask()
      managers.say(replyOf(0, '', Buffer.alloc(OUTPUT_BYTES_MAX + 1)), managers.tid())
      assert.equal(outcome(client, tid)?.[0], EFBIG)
    })

    it('no reply without a request, and no message that is not meant for a client', () => {
      managers.activate('x', 4100n)
      const [client, tid] = ask()
      const before = quorum.mon(0).state
      managers.say(replyOf(0, 'unasked'), 77n)
      managers.say({
        _tag: 'MMonCommand',
        version: 0n,
        fsid: UUID_ZERO,
        cmd: ['{"prefix":"fsid"}'],
        data: NOTHING,
      })
      managers.say({ _tag: 'MMgrClose', daemonName: 'a', serviceName: '' })
      assert.equal(quorum.mon(0).state, before)
      assert.equal(outcome(client, tid), undefined)
    })

    it('replies only over the connection that the monitor opened', () => {
      managers.activate('x', 4100n)
      const [client, tid] = ask()
      const stranger = quorum.client(0)
      const link = { ...managers.link(), connection: stranger.connection }
      managers.say(replyOf(0, 'forged'), managers.tid(), link)
      assert.equal(outcome(client, tid), undefined)
    })
  })

  describe('reports', () => {
    it('its name and options when the session opens', () => {
      managers.activate('x', 4100n)
      const [open] = managers.all('MMgrOpen')
      assert.equal(open?.daemonName, 'a')
      assert.equal(open.serviceDaemon, undefined)
      assert.ok(open.config.includes('mon_mgr_beacon_grace'))
      assert.ok(open.configDefaults.includes('mon_client_bytes'))
    })

    it('its metadata after its start and when its release changes', () => {
      const releases = (): unknown =>
        managers.all('MMgrUpdate').map(({ update }) => update?.metadata.get('ceph_release'))
      managers.activate('x', 4100n)
      managers.configure(5)
      quorum.wait(11_000)
      assert.deepEqual(releases(), ['pacific'])
      quorum.ask(0, { prefix: 'mon set-min-release', release: 'quincy', yes_i_really_mean_it: true })
      quorum.wait(11_000)
      assert.deepEqual(releases(), ['pacific', 'quincy'])
    })

    it('its counters at the interval that the manager sets, and declares each counter once per session', () => {
      managers.activate('x', 4100n)
      quorum.wait(20_000)
      assert.equal(managers.all('MMgrReport').length, 0)
      managers.configure(5)
      quorum.wait(11_000)
      const reports = managers.all('MMgrReport')
      assert.equal(reports.length, 3)
      assert.ok(expectDefined(reports[0], 'a report').declared.length > 10)
      assert.deepEqual(reports[1]?.declared, [])
      const values = valuesOf(reports)
      const { sessions, paxos } = quorum.mon(0).state
      assert.equal(values.get('mon.num_sessions'), BigInt(sessions.size))
      // One under the first monmap, and one under the monmap that the first quorum commits.
      for (const path of ['mon.num_elections', 'mon.election_win', 'paxos.start_leader'])
        assert.equal(values.get(path), 2n, path)
      assert.equal(values.get('paxos.commit'), paxos.stored.lastCommitted)
    })

    it('only counters with at least the priority that the manager sets', () => {
      managers.activate('x', 4100n)
      managers.configure(5, 8)
      const first = expectDefined(managers.all('MMgrReport')[0], 'a report')
      assert.ok(first.declared.length > 0)
      assert.ok(first.declared.every(({ priority }) => priority >= 8))
      managers.configure(5, 10)
      quorum.wait(5100)
      const last = expectDefined(managers.all('MMgrReport').at(-1), 'a report')
      assert.deepEqual(
        last.undeclared,
        first.declared.map(({ path }) => path),
      )
    })

    it('its options when they have changed', () => {
      managers.activate('x', 4100n)
      managers.configure(5)
      quorum.wait(5100)
      assert.equal(managers.all('MMgrReport').at(-1)?.config.length, 0)
      quorum.ask(0, { prefix: 'config set', who: 'mon', name: 'mon_op_complaint_time', value: '31' })
      quorum.wait(5100)
      assert.ok(managers.all('MMgrReport').at(-1)?.config.includes('mon_op_complaint_time'))
    })

    it('a request that a peon has forwarded, and that the leader does not answer', () => {
      begin(3, { mon_op_complaint_time: '1', monclave_silence: '9' })
      managers.activate('x', 4100n)
      managers.configure(1, 5, managers.link(1))
      quorum.suspend(0)
      quorum.client(1).setKey('k', 'v')
      quorum.wait(3100)
      assert.equal(quorum.mon(1).state.routed.size, 1)
      assert.equal(managers.all('MMgrReport', managers.link(1)).at(-1)?.healthMetrics[0]?.count, 1)
    })

    it('the number of requests that have waited too long', () => {
      ask()
      managers.activate('x', 4100n)
      quorum.wait(25_000)
      managers.configure(5)
      quorum.wait(5100)
      const metrics = managers.all('MMgrReport').flatMap(({ healthMetrics }) => healthMetrics)
      assert.deepEqual(metrics, [
        { type: 0, count: 0, seconds: 0 },
        { type: 0, count: 1, seconds: 32 },
      ])
    })
  })

  it('reconnects when the connection ends, at most once per mgr_connect_retry_interval', () => {
    managers.activate('x', 4100n)
    quorum.wait(5000)
    managers.drop()
    assert.equal(managers.links.length, 2)
    managers.drop()
    assert.equal(managers.links.length, 2)
    quorum.wait(900)
    assert.equal(managers.links.length, 2)
    quorum.wait(200)
    assert.equal(managers.links.length, 3)
  })
})
