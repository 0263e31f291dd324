import assert from 'node:assert/strict'
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setImmediate as nextTurn } from 'node:timers/promises'
import type { Options } from '#ceph/config/options.ts'
import { PAUSE_MS, RotatingTrace } from '#daemon/trace/rotating-trace.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'

const SIZE = 1 << 20

describe('a rotating trace', () => {
  let directory: string
  let options: Options
  let trace: RotatingTrace
  let onLog: (text: string) => void
  const at = (...names: string[]): string => join(directory, 'trace', ...names)
  const texts = (): readonly string[] =>
    readdirSync(at())
      .sort()
      .map((name) => readFileSync(at(name), 'utf8'))
  const write = (line: string): void => {
    if (trace.isFileDue(options, 0)) trace.beginFile()
    trace.write(line)
  }

  beforeEach(() => {
    directory = mkdtempSync(join(tmpdir(), 'rotating-'))
    const settings = { mon_data: directory, monclave_tracing_size: `${SIZE}` }
    options = new SimulatedQuorum({ size: 1, seed: 1, options: settings }).mon(0).state.config.options
    onLog = () => undefined
    trace = new RotatingTrace(options, (text) => onLog(text))
  })
  afterEach(() => rmSync(directory, { recursive: true }))

  it('keeps the newest lines that fit in its size', async () => {
    const lines = Array.from({ length: 2000 }, (_, n) => `${n}\n`.padStart(1000))
    lines.forEach(write)
    await trace.close()
    const kept = texts().join('')
    assert.ok(kept.length <= SIZE && kept.length > 0.9 * SIZE, `${kept.length} bytes`)
    assert.ok(lines.join('').endsWith(kept))
  })

  it('pauses while it cannot write, and then says why lines are missing', async () => {
    writeFileSync(at(), '')
    write('lost\n')
    assert.match(await new Promise<string>((resolve) => (onLog = resolve)), /pauses for 10 s/)
    await trace.close()
    rmSync(at())
    assert.deepEqual(
      [PAUSE_MS - 1, PAUSE_MS].map((ms) => trace.isFileDue(options, ms)),
      [false, true],
    )
    assert.match(trace.beginFile() ?? '', /File exists/)
    write('kept\n')
    await trace.close()
    assert.deepEqual(texts(), ['kept\n'])
  })

  it('drops lines instead of waiting for a slow disk, until the disk has caught up', async () => {
    const line = '\n'.padStart(SIZE)
    // No write completes during this loop.
    for (let count = 0; count < 70; count++) write(line)
    assert.equal(trace.isFileDue(options, PAUSE_MS), false)
    await trace.close()
    assert.equal(trace.isFileDue(options, PAUSE_MS), true)
    assert.match(trace.beginFile() ?? '', /too slow/)
    await trace.close()
  })

  it('pauses when its file has been removed, so that the space is freed', async () => {
    write('removed\n')
    while (!existsSync(at('a.00000001.trace.ndjson'))) await nextTurn()
    rmSync(at('a.00000001.trace.ndjson'))
    write('lost\n')
    assert.match(await new Promise<string>((resolve) => (onLog = resolve)), /its newest file was removed/)
    await trace.close()
  })

  it('replaces the empty file that a full disk has left', async () => {
    mkdirSync(at())
    writeFileSync(at('a.00000001.trace.ndjson'), '')
    write('kept\n')
    await trace.close()
    assert.deepEqual(texts(), ['kept\n'])
  })
})
