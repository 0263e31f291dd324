/** A monitor that its peers do not admit says why. */
import assert from 'node:assert/strict'
import { AUTH_METHOD, CON_MODE } from '#ceph/auth/contract.ts'
import { ENTITY_TYPE } from '#ceph/codec/type/entity-name.ts'
import { addrsOfRank } from '#ceph/map/mon-map/rank.ts'
import { listeningPeer, testPeer, until } from '#test/standalone/io/net/loopback.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'

describe('a handshake with a monitor', () => {
  const { none, cephx } = AUTH_METHOD
  const CASES = [
    ['another key', -13, cephx, CON_MODE.crc, /fails with -13: the key of mon\. /],
    [
      'another mode',
      -95,
      cephx,
      CON_MODE.secure,
      /ms_mon_cluster_mode allows secure, and this monitor offers crc$/,
    ],
    [
      'another method',
      -95,
      none,
      CON_MODE.crc,
      /auth_cluster_required allows none, and this monitor offers cephx$/,
    ],
  ] as const
  for (const [title, result, method, mode, why] of CASES)
    it(`that has ${title} fails with that reason`, async () => {
      const reply = {
        _tag: 'AuthBadMethod',
        method: cephx,
        result,
        allowedMethods: [method],
        allowedModes: [mode],
      } as const
      const server = await listeningPeer({
        type: 'mon',
        silent: true,
        onEvent: (event, messenger) => {
          if (event._tag === 'AuthRequestReceived') messenger.authReply(event.attempt, reply)
        },
      })
      const client = testPeer({ type: 'mon' })
      client.messenger.connectTo({ type: ENTITY_TYPE.mon, addrs: server.messenger.addrs })
      await until(() => client.of('PeerLost').length > 0, 'the refusal')
      await Promise.all([client, server].map(({ messenger }) => messenger.shutdown()()))
      assert.match(client.of('PeerLost')[0]?.refusal ?? '', why)
    })
})

describe('a monitor without a quorum', () => {
  const blockedOf = (quorum: SimulatedQuorum): string => quorum.mon(2).state.admission.blocked?.message ?? ''

  it('names a refusal in its log and its status, until the refusals end', () => {
    const quorum = new SimulatedQuorum({ size: 3, seed: 1 })
    quorum.start(2)
    const mon = quorum.mon(2)
    for (const index of [0, 1]) quorum.cutPair(2, index)
    const addrs = addrsOfRank(mon.state.monmap, 0)
    quorum.happen(mon, { _tag: 'PeerLost', connection: 1, addrs, isRefused: false, refusal: 'a reason' })
    quorum.until(() => blockedOf(quorum) === 'no quorum: mon.a refuses mon.c: a reason')
    assert.match(quorum.log.join('\n'), /mon\.c no quorum: mon\.a refuses mon\.c: a reason/)
    quorum.until(() => blockedOf(quorum) === '')
  })

  it('names the fsid of peers that belong to another cluster', () => {
    const quorum = new SimulatedQuorum({ size: 3, seed: 1 })
    quorum.startAll()
    const mon = quorum.mon(2)
    const fsid = '99999999-9999-4999-8999-999999999999'
    mon.state = { ...mon.state, config: { ...mon.state.config, fsid } }
    quorum.until(() => blockedOf(quorum).includes('mon.b'))
    assert.match(blockedOf(quorum), /mon\.a refuses mon\.c: its fsid is [\da-f-]+, mine is 9999/)
  })
})
