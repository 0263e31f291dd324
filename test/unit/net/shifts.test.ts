/** Which monitors begin the handshakes of a crowd at once, and what becomes of the sockets at the others. */
import assert from 'node:assert/strict'
import { Duplex } from 'node:stream'
import { setImmediate as turn, setTimeout as sleep } from 'node:timers/promises'
import { ARRIVALS_MAX } from '../../../src/net/limit.ts'
import {
  CROWD,
  isAtWork,
  NO_POST,
  type Post,
  REST_MS,
  SHIFT_MS,
  Shifts,
  WAIT_MS,
} from '../../../src/net/shifts.ts'

const upTo = (length: number): readonly number[] => Array.from({ length }, (_, i) => i)
/** In the middle of a shift. */
const middleMs = (shift: number): number => (shift + 0.5) * SHIFT_MS

describe('In a crowd', () => {
  const working = (members: number, absent: number, host: string, nowMs: number): readonly number[] =>
    upTo(members).filter((index) => isAtWork({ index, members, absent }, host, nowMs))

  it('any three monitors of the monmap include one that is at work, and no more are at work than that needs', () => {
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
      for (const shift of upTo(7)) {
        assert.equal(working(members, absent, '10.0.0.1', middleMs(shift)).length, count)
        assert.ok(working(members, absent, '10.0.0.1', shift * SHIFT_MS + SHIFT_MS).length >= count)
      }
    assert.ok(isAtWork(NO_POST, '10.0.0.1', 0))
  })

  it('each monitor has its share of the hosts, and of the time of one host', () => {
    const byHost = upTo(3).flatMap((i) => working(3, 0, `10.0.0.${i}`, middleMs(0)))
    const byTime = upTo(3).flatMap((shift) => working(3, 0, '10.0.0.1', middleMs(shift)))
    assert.deepEqual([byHost.toSorted(), byTime.toSorted()], [upTo(3), upTo(3)])
  })

  describe('a monitor that is not at work', () => {
    const post: Post = { index: 1, members: 3, absent: 0 }
    let nowMs = 0
    let shifts: Shifts
    let begun: Duplex[] = []
    const arrive = (): Duplex => {
      const socket = new Duplex({ read: () => undefined, write: (_, __, done) => done() })
      shifts.arrive(socket, () => begun.push(socket))
      return socket
    }

    beforeEach(() => {
      nowMs = middleMs(0)
      begun = []
      shifts = new Shifts({ now: () => nowMs, awakeMs: () => nowMs }, () => post)
      assert.deepEqual(upTo(CROWD).map(arrive), begun)
      begun = []
    })
    afterEach(() => shifts.close())

    it('does nothing for clients that leave, and begins for the others after a while, with what they have sent', async () => {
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

    it('lets nobody wait for some time when no client has left', async () => {
      const waited = arrive()
      await sleep(WAIT_MS + 1)
      assert.deepEqual([waited, arrive()], begun)
      nowMs += 3 * REST_MS
      upTo(CROWD + 1).map(arrive)
      assert.equal(begun.length, 2 + CROWD)
    })

    it('begins at once when the crowd is over, and when too many wait', () => {
      upTo(ARRIVALS_MAX + 1).map(arrive)
      assert.equal(begun.length, 1)
      shifts.close()
      nowMs += 6 * SHIFT_MS
      arrive()
      assert.equal(begun.length, 2)
    })

    it('closes the sockets that wait when it ends', async () => {
      const socket = arrive()
      shifts.close()
      await sleep(WAIT_MS + 1)
      assert.deepEqual([socket.destroyed, begun], [true, []])
    })
  })
})
