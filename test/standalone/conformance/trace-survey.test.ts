import assert from 'node:assert/strict'
import { Clocks } from '../../../conformance/cli/clocks.ts'
import { TraceReader } from '../../../conformance/cli/trace-reader.ts'
import { hasDisjointPeers, MonitorSurvey } from '../../../conformance/cli/trace-survey.ts'

/** `peers` has one letter for each monitor of its monmaps. */
const traced = (name: string, peers: string, fromMs: number, untilMs: number): MonitorSurvey =>
  Object.assign(new MonitorSurvey(new TraceReader(name, [])), { peers: new Set(peers), fromMs, untilMs })

const areDisjoint = (...monitors: readonly MonitorSurvey[]): boolean =>
  hasDisjointPeers({ monitors, clocks: new Clocks() })

describe('the traces of two monitors', () => {
  const [a, b] = [traced('a', 'abd', 0, 100), traced('b', 'ab', 0, 40)]

  it('need no period in common if one has replaced the other', () =>
    assert.equal(areDisjoint(a, b, traced('d', 'ad', 50, 100)), false))

  it('need one if a monmap of either lists the other', () =>
    assert.equal(areDisjoint(a, b, traced('d', 'abd', 50, 100)), true))
})
