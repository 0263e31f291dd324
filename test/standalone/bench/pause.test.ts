/** How the benchmark of I/O pauses chooses sessions and reads its trials. */
import assert from 'node:assert/strict'
import { drawSessions } from '#tools/bench/pause/sessions.ts'
import { entriesDuring, pauseText, timelineText } from '#tools/bench/pause/trial.ts'
import { Random } from '#tools/harness/random.ts'
import { STRETCH } from '#tools/thrash/layout.ts'

const entry = (second: string, text: string): string =>
  `1970-01-01T00:00:${second}000+0000 mon.b (mon.1) 7 : cluster [INF] ${text}\n`

describe('the benchmark of I/O pauses', () => {
  it('connects the writer to each monitor, and an OSD to each monitor of its site', () => {
    const random = new Random(1)
    const trials = Array.from({ length: 10 }, (_, trial) => drawSessions(STRETCH, trial, random))
    const monitorsOf = (name: string) =>
      [...new Set(trials.map((sessions) => sessions[name]))].sort().join('')
    assert.deepEqual(['client.writer', 'osd.0', 'osd.3'].map(monitorsOf), ['abcde', 'ab', 'cd'])
  })

  it('shows the median and the worst trial, with the timeline of its longest write', () => {
    const text = [
      entry('05.000', 'mon.a is new leader'),
      entry('11.250', 'mon.b is new leader'),
      entry('13.000', 'osd.1 failed (root=default)'),
      entry('20.000', 'osd.2 failed (root=default)'),
    ].join('')
    const log = entriesDuring(text + text, { beganMs: 10_000, endedMs: 14_000 })
    assert.equal(log.length, 2)
    const trials = [2, 4, 1].map((seconds) => ({ seconds, disconnected: [], log: seconds === 4 ? log : [] }))
    assert.equal(pauseText(trials), '2.0 s (4.0 s)')
    assert.equal(timelineText(trials), '1.250, 3.000, 4.000')
  })
})
