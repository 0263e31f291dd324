import assert from 'node:assert/strict'
import { mustWait } from '#monitor/client/request/request-bytes.ts'
import { WaiterTable } from '#monitor/client/request/waiter-table.ts'
import { MONITOR_LIMITS } from '#monitor/core/limits.ts'
import { adminPeer } from '#tools/harness/simulated/simulated-peer.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'

const LIMIT = 1_000_000

describe('requests that wait for a quorum', () => {
  const begin = (bytesMax: number) => {
    const quorum = new SimulatedQuorum({ size: 3, seed: 1, options: { mon_client_bytes: String(bytesMax) } })
    quorum.start(0)
    const clients = [1, 2, 3].map((id) => quorum.client(0, adminPeer(id)))
    const mon = quorum.mon(0)
    const write = (client: number, bytes: number): void => {
      clients[client]?.setKey('a', 'x'.repeat(bytes))
      quorum.wait(100)
    }
    const paused = () => [...mon.state.sessions].map(([connection]) => mustWait(mon.state, connection))
    return { clients, mon, write, paused }
  }

  it('pause their senders at mon_client_bytes and all clients of their key at 1.5 times that, and close no session', () => {
    const { clients, mon, write, paused } = begin(LIMIT)
    write(0, 0.9 * LIMIT)
    assert.deepEqual(paused(), [false, false, false])
    write(0, 0.2 * LIMIT)
    assert.deepEqual(paused(), [true, false, false])
    write(1, 0.4 * LIMIT)
    assert.deepEqual(paused(), [true, true, true])
    assert.deepEqual(
      clients.map(({ closed }) => closed),
      [undefined, undefined, undefined],
    )
    assert.equal(mon.state.waiters.size, 3)
  })

  it('pause a session that exceeds its share when there are too many, even without a byte limit', () => {
    const { mon, write, paused } = begin(0)
    write(0, 1)
    const [waiter] = mon.state.waiters.values()
    assert.ok(waiter !== undefined)
    mon.state = {
      ...mon.state,
      waiters: WaiterTable.of(Array.from({ length: MONITOR_LIMITS.requestsMax - 1 }, () => waiter)),
    }
    assert.deepEqual(paused(), [false, false, false])
    write(1, 1)
    assert.deepEqual(paused(), [true, false, false])
  })
})
