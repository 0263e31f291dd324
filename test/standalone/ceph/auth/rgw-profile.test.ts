import * as E from 'fp-ts/lib/Either.js'
import assert from 'node:assert/strict'
import { parseMonCap } from '#ceph/auth/cap/mon-cap-grammar.ts'
import { POOL_OP } from '#ceph/message/pool-op.ts'
import { unknownProfileLines } from '#daemon/start/takeover.ts'
import { adminPeer } from '#tools/harness/simulated/simulated-peer.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'

const RGW_CAPS = ['mon', 'profile rgw', 'mgr', 'profile rgw', 'osd', 'profile rgw']

describe('the profile rgw', () => {
  let quorum: SimulatedQuorum
  let port = 4000
  before(() => {
    quorum = new SimulatedQuorum({ size: 1, seed: 3, options: { monclave_release: 'tentacle' } })
    quorum.startAll()
    quorum.until(() => quorum.isQuorum(0))
  })

  const clientWith = (cap: string) => {
    const peer = adminPeer(++port)
    const caps = E.getOrElseW(() => assert.fail(cap))(parseMonCap(cap))
    return quorum.client(0, { ...peer, identity: { ...peer.identity!, caps } })
  }
  const isAllowed = (cap: string, command: { prefix: string } & Record<string, unknown>): boolean => {
    const client = clientWith(cap)
    const tid = client.command(command)
    quorum.until(() => client.replies(tid).length > 0)
    return client.replies(tid)[0]?.result !== -13
  }

  it('lets a gateway create a pool by message, and not delete it', () => {
    const client = clientWith('profile rgw')
    const { fsid } = quorum.mon(0).state.monmap
    for (const [index, op] of [POOL_OP.CREATE, POOL_OP.DELETE].entries()) {
      client.send({
        _tag: 'MPoolOp',
        version: 0n,
        fsid,
        pool: index,
        name: 'p',
        op,
        snapId: 0n,
        crushRule: -1,
      })
      quorum.until(() => client.all('MPoolOpReply').length > index)
    }
    assert.deepEqual(
      client.all('MPoolOpReply').map(({ code }) => code),
      [0, -1],
    )
  })

  for (const [command, field, allowed, refused] of [
    [{ prefix: 'osd pool set', pool: 'p', val: '1' }, 'var', 'bulk', 'size'],
    [{ prefix: 'osd pool application enable', pool: 'p' }, 'app', 'rgw', 'rbd'],
    [{ prefix: 'config-key get' }, 'key', 'rgw/cert', 'mgr/secret'],
    [{}, 'prefix', 'df', 'auth ls'],
  ] as const)
    it(`allows ${allowed}, and not ${refused}`, () => {
      const answers = [allowed, refused].map((value) =>
        isAllowed('profile rgw', { prefix: '', ...command, [field]: value }),
      )
      assert.deepEqual(answers, [true, false])
    })

  it('is given by bootstrap-rgw, but not mixed with wider capabilities', () => {
    const answers = [RGW_CAPS, RGW_CAPS.with(3, 'allow *'), RGW_CAPS.with(1, 'allow rw')].map((caps) =>
      isAllowed('profile bootstrap-rgw', { prefix: 'auth get-or-create', entity: 'client.rgw.a', caps }),
    )
    assert.deepEqual(answers, [true, false, false])
    assert.equal(quorum.ask(0, { prefix: 'auth get', entity: 'client.rgw.a' }).code, 0)
  })

  it('is known at a take-over, which names the keys with any other profile', () => {
    for (const entity of ['client.a', 'client.b'])
      quorum.ask(0, { prefix: 'auth add', entity, caps: ['mon', 'allow r, profile future'] })
    const [line = '', ...more] = unknownProfileLines(quorum.mon(0).state.store)
    assert.match(line, /profile 'future' is unknown, and grants nothing to client\.a, client\.b;/)
    assert.deepEqual(more, [])
  })
})
