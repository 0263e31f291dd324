import assert from 'node:assert/strict'
import {
  DELAY_LEVEL_MS,
  DELAY_MS,
  DISK_PROBATION_MS_MAX,
  EXCESS_LOSSES,
  FOLLOWER,
  LATE_LEVEL_MS,
  LATE_MS,
  PROBATION_RULES,
  PUNCTUAL_SHARE,
  SYNC_MS,
} from '../../../src/detector/tuning.ts'

describe('the thresholds of the failure detector ascend, so that', () => {
  for (const [what, values] of Object.entries({
    'one delay or outage makes a link suspect, but not faulty': [
      DELAY_LEVEL_MS.suspect,
      DELAY_MS.max,
      DELAY_LEVEL_MS.afterOutage,
      DELAY_LEVEL_MS.faulty,
    ],
    'one lost segment does the same': [EXCESS_LOSSES.suspect, 1, EXCESS_LOSSES.faulty],
    'a disk is late before it hangs': [LATE_MS, SYNC_MS.fast, SYNC_MS.slow],
    "only a disk's longest probation outlasts its bucket": [
      ...PROBATION_RULES.disk.lengthsMs,
      LATE_LEVEL_MS / PUNCTUAL_SHARE,
      DISK_PROBATION_MS_MAX,
    ],
    'a follower stays current through one timeout': [
      FOLLOWER.pauseMs + FOLLOWER.timeoutMs,
      FOLLOWER.currentMs,
      FOLLOWER.heldMs,
    ],
  }))
    it(what, () => {
      assert.deepEqual(
        values,
        [...new Set(values)].sort((a, b) => a - b),
      )
    })
})
