/** Tests the arithmetic of `make bench ARGS="--rows recorder"`, and the attribution of profiler samples. */
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { Recorder } from '#daemon/trace/recorder.ts'
import { CROSSINGS, type Frame } from '#tools/replay/samples.ts'
import { type Counts, excessOf, isSnapshot, kindOf, STRETCHES_MIN } from '#tools/replay/share.ts'

/** The innermost first. */
const stack = (...names: readonly string[]): readonly Frame[] =>
  names.map((name) => ({ name, file: name.startsWith('src/') ? name : '' }))

describe('a profiler sample of a monitor', () => {
  const outer = ['src/daemon/replay/tape.ts', 'src/daemon/trace/recorder.ts', 'src/daemon/runtime.ts']

  it('is attributed by calls and methods that exist in the source', () => {
    for (const { from, call } of CROSSINGS) assert.match(readFileSync(from, 'utf8'), call)
    assert.ok(isSnapshot(stack(...Object.getOwnPropertyNames(Recorder.prototype))))
  })

  it('is attributed to the recorder in everything that the recorder calls, except for the monitor’s own work', () => {
    assert.equal(kindOf(stack('memmove', 'src/ceph/codec/writer.ts', ...outer)), 'recorder')
    assert.equal(
      kindOf(stack('src/monitor/client/request/waiter-table.ts', 'src/daemon/replay/digest.ts', ...outer)),
      'recorder',
    )
    assert.equal(kindOf(stack('src/ceph/codec/writer.ts', 'src/monitor/step.ts', ...outer)), 'rest')
    assert.equal(kindOf(stack('src/daemon/replay/tape.ts', 'src/monitor/step.ts', ...outer)), 'recorder')
  })

  it('is attributed to garbage collection during a collection of young objects, whatever has caused it', () => {
    const collect = 'v8::internal::Heap::CollectGarbage'
    assert.equal(kindOf(stack('v8::internal::Scavenger::Process', collect, ...outer)), 'garbage')
    assert.equal(kindOf(stack('v8::internal::Heap::MarkCompact', collect, ...outer)), 'full')
  })
})

describe('the recorder’s cost', () => {
  const run = (counts: (i: number) => Partial<Counts>): readonly Counts[] =>
    Array.from({ length: STRETCHES_MIN }, (_, i) => ({
      recorder: 0,
      garbage: 0,
      rest: 0,
      full: 0,
      compiler: 0,
      ...counts(i),
    }))

  it('is relative to the monitor without it, however many samples a run has', () => {
    const plain = run(() => ({ garbage: 200, rest: 1800 }))
    const recording = run((i) => ({ recorder: i % 2 === 0 ? 10 : 30, garbage: 110, rest: 900 }))
    const { percent, error } = excessOf(recording, plain, ['recorder', 'garbage'])
    assert.equal(percent.toFixed(2), '3.00')
    // Each stretch is one point off: 2.1 / √19.
    assert.equal(error.toFixed(2), '0.48')
  })
})
