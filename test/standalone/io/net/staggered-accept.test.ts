/** Tests which monitors begin handshakes at once during a connection storm, and what happens to the sockets at the other monitors. */
import assert from 'node:assert/strict'
import { Duplex } from 'node:stream'
import { setImmediate as turn, setTimeout as sleep } from 'node:timers/promises'
import { PENDING_SOCKETS_MAX } from '#io/net/limit.ts'
import {
  STORM_THRESHOLD,
  isAccepting,
  NO_MEMBERSHIP,
  type Membership,
  BACKOFF_MS,
  SLOT_MS,
  StaggeredAccept,
  WAIT_MS,
} from '#io/net/staggered-accept.ts'

const upTo = (length: number): readonly number[] => Array.from({ length }, (_, i) => i)
/** In the middle of a slot. */
const middleMs = (slot: number): number => (slot + 0.5) * SLOT_MS

describe('in a connection storm', () => {
  const accepting = (members: number, absent: number, host: string, nowMs: number): readonly number[] =>
    upTo(members).filter((index) => isAccepting({ index, members, absent }, host, nowMs))

  it('any three monitors of the monmap include one that is accepting, and no more are accepting than necessary', () => {
    const sizes = [
      [1, 0, 1],
      [2, 0, 1],
      [2, 1, 1],
      [3, 0, 1],
      [3, 2, 3],
      [4, 1, 3],
      [5, 0, 3],
      [4, 3, 4],
    ] as const
    for (const [members, absent, count] of sizes)
      for (const slot of upTo(7)) {
        assert.equal(accepting(members, absent, '10.0.0.1', middleMs(slot)).length, count)
        assert.ok(accepting(members, absent, '10.0.0.1', slot * SLOT_MS + SLOT_MS).length >= count)
      }
    assert.ok(isAccepting(NO_MEMBERSHIP, '10.0.0.1', 0))
  })

  it('each monitor accepts its share of the hosts, and of each host’s time slots', () => {
    const byHost = upTo(3).flatMap((i) => accepting(3, 0, `10.0.0.${i}`, middleMs(0)))
    const byTime = upTo(3).flatMap((slot) => accepting(3, 0, '10.0.0.1', middleMs(slot)))
    assert.deepEqual([byHost.toSorted(), byTime.toSorted()], [upTo(3), upTo(3)])
  })

  describe('a monitor that is not accepting', () => {
    const membership: Membership = { index: 1, members: 3, absent: 0 }
    let nowMs = 0
    let staggered: StaggeredAccept
    let begun: Duplex[] = []
    const arrive = (): Duplex => {
      const socket = new Duplex({ read: () => undefined, write: (_, __, done) => done() })
      staggered.arrive(socket, () => begun.push(socket))
      return socket
    }

    beforeEach(() => {
      nowMs = middleMs(0)
      begun = []
      staggered = new StaggeredAccept({ now: () => nowMs, awakeMs: () => nowMs }, () => membership)
      assert.deepEqual(upTo(STORM_THRESHOLD).map(arrive), begun)
      begun = []
    })
    afterEach(() => staggered.close())

    it('does no work for clients that disconnect, and begins the handshakes of the others after a delay, with the data that they have sent', async () => {
      const [leaving, staying] = [arrive(), arrive()]
      for (const text of ['ceph ', 'v2']) staying.push(text)
      leaving.push(null)
      await turn()
      assert.ok(leaving.destroyed)
      assert.deepEqual(begun, [])
      await sleep(WAIT_MS + 1)
      assert.deepEqual(begun, [staying])
      assert.equal(String(staying.read()), 'ceph v2')
      arrive()
      assert.deepEqual(begun, [staying])
    })

    it('stops delaying handshakes for a while when no client has disconnected', async () => {
      const waited = arrive()
      await sleep(WAIT_MS + 1)
      assert.deepEqual([waited, arrive()], begun)
      nowMs += 3 * BACKOFF_MS
      upTo(STORM_THRESHOLD + 1).map(arrive)
      assert.equal(begun.length, 2 + STORM_THRESHOLD)
    })

    it('begins handshakes at once when the storm is over, and when too many sockets wait', () => {
      upTo(PENDING_SOCKETS_MAX + 1).map(arrive)
      assert.equal(begun.length, 1)
      staggered.close()
      nowMs += 6 * SLOT_MS
      arrive()
      assert.equal(begun.length, 2)
    })

    it('closes the waiting sockets when it shuts down', async () => {
      const socket = arrive()
      staggered.close()
      await sleep(WAIT_MS + 1)
      assert.deepEqual([socket.destroyed, begun], [true, []])
    })
  })
})
