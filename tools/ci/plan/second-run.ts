/**
 * Which failed steps run once more, alone. Dozens of Ceph's programs share a few cores with those of other tests, so a timeout may expire.
 * A test that passes the second time is named before the total: that it depends on the load of the machine is also a defect. A violation of
 * safety may depend on rare timing, so it is never tried again.
 */
import { basename } from 'node:path'
import type { Step } from './step.ts'

/** If more steps fail, the cause is not the load, and a second run does not help. */
export const SECOND_RUNS_MAX = 6

/** The files that check acknowledged writes, their order, or access. Any failure in them but a timeout counts as a violation. */
const SAFETY_FILES =
  /contract|chaos|kill|linearizable|history|power-failure|synced|failover|network|membership|quorum|repeated|race|restore|recover|vault|cephx|hostile|ticket|thrash/
const TIMEOUT =
  /: (?:Timeout of \d+ms exceeded|still not: |waited \d+ ms for |no quorum)|ETIMEDOUT|EADDRINUSE/
/** The verdicts of tools/harness/contract/, in any file. */
const VIOLATION = /not linearizable|no order found/i

const isViolation = (path: string, failure: string): boolean =>
  VIOLATION.test(failure) || (SAFETY_FILES.test(basename(path)) && !TIMEOUT.test(failure))

export const mayRunAgain = ({ lane, path }: Step, failures: readonly string[]): boolean =>
  lane === 'ceph' && path !== undefined && !failures.some((failure) => isViolation(path, failure))
