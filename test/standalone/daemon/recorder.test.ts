/** A recorder whose monitor is, for a while, too large for a snapshot. */
import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setImmediate } from 'node:timers/promises'
import { encodeMessage } from '#ceph/message/message.ts'
import type { UnstampedEvent } from '#daemon/event-queue.ts'
import { Recorder } from '#daemon/trace/recorder.ts'
import { awakeMs } from '#io/os/clock.ts'
import { FSID } from '#tools/harness/service/context.ts'
import { adminPeer } from '#tools/harness/simulated/simulated-peer.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'
import { memoryKv } from '#tools/harness/store/memory-kv.ts'
import { assertDirectoryReplays } from '#tools/replay/chaos.ts'
import { parsed, replayed } from '#tools/replay/recording.ts'

const SIZE = 4 << 20
const [CLIENT, STRANGER] = [1, 2]

const commandOf = (
  connection: number,
  bytes: number,
): Extract<UnstampedEvent, { _tag: 'MessageReceived' }> => {
  const cmd = ['{"prefix":"osd setcrushmap"}']
  const message = { _tag: 'MMonCommand', version: 0n, fsid: FSID, cmd, data: randomBytes(bytes) } as const
  return { _tag: 'MessageReceived', connection, message, raw: encodeMessage(message, { tid: 1n }) }
}

/** A monitor without a quorum, at which a request of a megabyte waits; then steps of twice the recording's size. */
const overfilled = async (directory: string) => {
  const options = { monclave_recorder: directory, monclave_recorder_size: `${SIZE}` }
  const { state: first, disk } = new SimulatedQuorum({ size: 3, seed: 1, options }).mon(0)
  const log: string[] = []
  const recorder = new Recorder(first.config, memoryKv(disk.synced).disk, (line) => log.push(line))
  let state = recorder.start(first.monmap)
  let stepCount = 1
  const happen = (event: UnstampedEvent, aheadMs = 0): void => {
    const stamp = { now: Date.now(), bootMs: 0, awakeMs: awakeMs() + aheadMs, entropy: Buffer.alloc(32) }
    if (event._tag === 'MessageReceived') recorder.expect(event.raw)
    ;[state] = recorder.step(state, { ...stamp, ...event })
    stepCount++
  }
  const fill = async (count: number, aheadMs = 0): Promise<void> => {
    for (let i = 0; i < count; i++) {
      happen(commandOf(STRANGER, 100_000), aheadMs)
      await setImmediate()
    }
  }
  happen({ _tag: 'Started' })
  happen({ _tag: 'ConnectionReady', connection: CLIENT, peer: adminPeer(10_000) })
  happen(commandOf(CLIENT, 1 << 20))
  await fill(80)
  return { recorder, log, happen, fill, stepCount: () => stepCount }
}

describe('a recording whose snapshot is too large', () => {
  let directory: string

  beforeEach(() => {
    directory = mkdtempSync(join(tmpdir(), 'recorder-'))
  })

  afterEach(() => {
    rmSync(directory, { recursive: true })
  })

  it('keeps the last file that can be replayed, and reports what to change', async () => {
    const { recorder, log } = await overfilled(directory)
    await recorder.close()
    assert.ok(assertDirectoryReplays(directory, [], SIZE).stepCount > 20)
    assert.match(log.join('\n'), /pauses .*raise monclave_recorder_size/)
  })

  it('continues with a new snapshot when the monitor is smaller again', async () => {
    const { recorder, happen, fill, stepCount } = await overfilled(directory)
    happen({ _tag: 'ConnectionClosed', connection: CLIENT, reason: '' })
    await fill(5, 30_000)
    await recorder.close()
    assertDirectoryReplays(directory, [], SIZE)
    const newest = readFileSync(join(directory, readdirSync(directory).sort().at(-1)!))
    assert.equal(parsed(newest).head.firstStep + replayed([newest]).replayedCount, stepCount())
  })
})
