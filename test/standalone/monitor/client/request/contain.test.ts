import assert from 'node:assert/strict'
import { encodeMessage } from '#ceph/message/message.ts'
import { combinedKey } from '#ceph/store/key.ts'
import { step } from '#monitor/step.ts'
import { SERVICES } from '#service/registry.ts'
import { LoneMonitor } from '#test/standalone/fuzz/lone-monitor.ts'
import { goodCommand } from '#tools/harness/service/command-of.ts'
import { FSID } from '#tools/harness/service/context.ts'
import { adminPeer } from '#tools/harness/simulated/simulated-peer.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'
import { stampAt } from '#tools/harness/simulated/stamp.ts'

const PREFIX = 'config-key set'

/** Injects a bug into a service while `run` runs. */
const withMistake = (where: 'update' | 'encode', run: () => void): void => {
  const { kv } = SERVICES
  const { known } = goodCommand({ prefix: PREFIX })
  const { update } = known
  const { encodePending } = kv
  assert.ok(update !== undefined)
  const mistake = (): never => {
    throw new RangeError('an internal error')
  }
  if (where === 'update') Object.assign(known, { update: mistake })
  else Object.assign(kv, { encodePending: mistake })
  try {
    run()
  } finally {
    Object.assign(known, { update })
    Object.assign(kv, { encodePending })
  }
}

describe('a request whose handler has a bug', () => {
  for (const where of ['update', 'encode'] as const)
    it(`in its ${where} step gets EIO, changes nothing, and does not stop the monitor`, () => {
      const monitor = new LoneMonitor()
      const connection = monitor.connect(adminPeer(1))
      const set = (key: string): readonly number[] => {
        monitor.forgetSent()
        const cmd = [JSON.stringify({ prefix: PREFIX, key, val: 'v' })]
        const command = { _tag: 'MMonCommand' as const, version: 0n, fsid: FSID, cmd, data: Buffer.alloc(0) }
        monitor.receive(connection, encodeMessage(command, { tid: 1n }))
        return monitor.sent.flatMap(({ message }) =>
          message._tag === 'MMonCommandAck' ? [message.result] : [],
        )
      }
      const { lastCommitted } = monitor.state.services.kv
      withMistake(where, () => assert.deepEqual(set('first'), [-5]))
      assert.match(
        monitor.errors.join('\n'),
        /internal error:\nRangeError: an internal error\n.*contain\.test/s,
      )
      assert.equal(monitor.state.services.kv.lastCommitted, lastCommitted)
      assert.deepEqual(set('second'), [0])
      assert.equal(monitor.state.services.kv.lastCommitted, lastCommitted + 1n)
      assert.equal(monitor.state.store.has('mon_config_key', 'first'), false)
    })
})

describe('a reply that cannot be formatted', () => {
  /** JSON has no such integer, so `mon_status` fails an assertion. */
  const damaged = (): LoneMonitor => {
    const monitor = new LoneMonitor()
    monitor.state = { ...monitor.state, quorum: { ...monitor.state.quorum, sinceMs: -(2 ** 70) } }
    return monitor
  }

  it('fails its command on the admin socket with EIO, and is logged', () => {
    const monitor = damaged()
    const { command } = goodCommand({ prefix: 'osd stat' })
    const event = { _tag: 'AdminRequest', id: 1, command: { ...command, prefix: 'mon_status' } } as const
    const [, effects] = step(monitor.state, { ...stampAt(monitor.now), ...event })
    assert.deepEqual(
      effects.flatMap((one) => (one._tag === 'AdminReply' ? one.code : [])),
      [-5],
    )
    const stacks = effects.flatMap((one) => (one._tag === 'Log' ? (one.stack ?? []) : []))
    assert.match(stacks.join(), /^AssertionError/, 'the stack for a crash report')
    monitor.handle(event)
    assert.match(monitor.errors.join('\n'), /'mon_status' internal error:\nAssertionError/)
  })

  it("leaves out a manager's digest, and is logged", () => {
    const monitor = damaged()
    const what = new Map([['mgrdigest', { start: 0n, onetime: false }]])
    monitor.receive(
      monitor.connect(adminPeer(1)),
      encodeMessage({ _tag: 'MMonSubscribe', what, hostname: '' }, { tid: 1n }),
    )
    monitor.forgetSent()
    monitor.handle({ _tag: 'TimerFired', timer: 'mgrDigest' })
    assert.deepEqual([monitor.sent, monitor.errors[0]], [[], 'the digest for the manager internal error:'])
  })
})

describe('a store with one damaged key', () => {
  it('fails only the requests that need that key', () => {
    const quorum = new SimulatedQuorum({ size: 1, seed: 1, missChance: 0.01 })
    quorum.startAll()
    quorum.until(() => quorum.isQuorum(0))
    for (const key of ['bad', 'good'])
      assert.equal(quorum.ask(0, { prefix: 'config-key set', key, val: key }).code, 0)
    quorum.wait(10_000)
    quorum.mon(0).disk.damaged.add(combinedKey('mon_config_key', 'bad'))
    const get = (key: string): number => quorum.ask(0, { prefix: 'config-key get', key }).code
    assert.deepEqual(['bad', 'good'].map(get), [-5, 0])
    assert.match(
      quorum.log.join('\n'),
      /MMonCommand from client.admin has failed: the store at 'disk' failed: Corruption/,
    )
  })
})
