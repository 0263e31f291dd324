import assert from 'node:assert/strict'
import { encodeMessage } from '#ceph/message/message.ts'
import { fixture } from '#test/fixture/fixture.ts'
import { cpuMsOf } from '#tools/harness/cpu-time.ts'
import type { Random } from '#tools/harness/random.ts'
import { FSID } from '#tools/harness/service/context.ts'
import { adminPeer } from '#tools/harness/simulated/simulated-peer.ts'
import { HOSTILE_TEXTS, hostileCommand, MON_SIGNATURES, TELL_SIGNATURES } from './hostile-json.ts'
import { LoneMonitor } from './lone-monitor.ts'
import { fuzz, FUZZ_FACTOR, mutate } from './runs.ts'

const COMMANDS_PER_CLUSTER = 150
/** A megabyte usually takes about 500 ms, or 2 s if it is full of capabilities. A quadratic algorithm takes minutes. */
const REPLY_CPU_MS_MAX = 30_000

const CRUSH_CHANGES = [
  '{"prefix":"osd crush weight-set create-compat"}',
  '{"prefix":"osd crush add","id":0,"weight":1.5,"args":["host=h9","root=default"]}',
  '{"prefix":"osd crush set-device-class","class":"fast","ids":["0"]}',
  '{"prefix":"osd crush swap-bucket","source":"h0","dest":"h1","yes_i_really_mean_it":true}',
  '{"prefix":"osd crush tree"}',
]

describe('a monitor that is sent commands', function () {
  if (FUZZ_FACTOR > 1) this.timeout(0)
  let monitor: LoneMonitor
  let fresh: LoneMonitor['state']
  let crushmap: Buffer
  let connection: number

  const send = (kind: 'MMonCommand' | 'MCommand', cmd: readonly string[], data: Buffer): void => {
    monitor.forgetSent()
    const body = { fsid: FSID, cmd, data }
    const message = kind === 'MCommand' ? { _tag: kind, ...body } : { _tag: kind, version: 0n, ...body }
    monitor.receive(connection, encodeMessage(message, { tid: 1n }))
    assert.deepEqual(monitor.errors, [], cmd.join('').slice(0, 2000))
    const replies = monitor.sent.filter((sent) => sent.connection === connection)
    assert.equal(replies.length, 1, `one reply to ${cmd.join('').slice(0, 2000)}`)
  }

  before(() => {
    monitor = new LoneMonitor()
    connection = monitor.connect(adminPeer(9999))
    send('MMonCommand', ['{"prefix":"osd getcrushmap"}'], Buffer.alloc(0))
    const [reply] = monitor.sent
    assert.ok(reply?.message._tag === 'MMonCommandAck')
    crushmap = reply.message.data
    for (const command of [
      '{"prefix":"osd pool create","pool":"mypool","pg_num":8}',
      '{"prefix":"osd new","uuid":"00000000-0000-0000-0000-0000000000aa"}',
      '{"prefix":"osd crush add-bucket","name":"a","type":"host","args":["root=default"]}',
    ])
      send('MMonCommand', [command], Buffer.alloc(0))
    fresh = monitor.state
  })
  beforeEach(() => {
    monitor.state = fresh
  })

  const input = (random: Random): Buffer =>
    random.pick([
      () => Buffer.alloc(0),
      () => Buffer.from('[client.x]\n\tkey = AQAAAAAAAAAAABAAAAAAAAAAAAAAAAAAAAAAAA==\n'),
      () => Buffer.from('{"cephx_secret":"x","cephx_lockbox_secret":7}'),
      () => mutate(random, crushmap),
    ])()

  it('replies to each one exactly once, whatever its arguments, without an internal error', () => {
    fuzz('commands', 1500, (random, run) => {
      if (run % COMMANDS_PER_CLUSTER === 0) monitor.state = fresh
      send('MMonCommand', [hostileCommand(random, MON_SIGNATURES)], input(random))
    })
  })

  it('replies to each tell command exactly once, without an internal error', () => {
    fuzz('tell commands', 500, (random) => {
      send('MCommand', [hostileCommand(random, TELL_SIGNATURES)], input(random))
    })
  })

  it('keeps working after a damaged CRUSH map, whether it accepts or refuses the map', () => {
    const maps = [crushmap, fixture('map/crush/straw2.bin'), fixture('map/crush/legacy-straw.bin')]
    fuzz('crush maps', 120, (random) => {
      monitor.state = fresh
      send('MMonCommand', ['{"prefix":"osd setcrushmap"}'], mutate(random, random.pick(maps)))
      // The monitor must still work with a map that it has accepted.
      for (const command of CRUSH_CHANGES) send('MMonCommand', [command], Buffer.alloc(0))
    })
  })

  it('replies to text that is not a command within the time limit', () => {
    for (const text of HOSTILE_TEXTS)
      for (const kind of ['MMonCommand', 'MCommand'] as const) {
        const tookMs = cpuMsOf(() => {
          send(kind, [text], Buffer.alloc(0))
        })
        assert.ok(tookMs < REPLY_CPU_MS_MAX, `${tookMs.toFixed(0)} ms for ${text.slice(0, 100)}`)
      }
  })

  it('replies to a command in a hundred thousand fragments', () => {
    const pieces = ['{"prefix":"mon ', 'stat"', ...Array<string>(100_000).fill(' '), '}']
    send('MMonCommand', pieces, Buffer.alloc(0))
  })
})
