/**
 * Input that grows with the cluster: a keyring or a ceph.conf may have a section for each OSD. The leader reads it in several steps,
 * and changes nothing until it has read all of it.
 */
import { ForgetfulMap } from '../base/forgetful-map.ts'
import { Job, type Work } from '../base/work.ts'
import type { UpdateResult } from './contract.ts'

const PORTION_WORK = 400

/** For one kind of input. */
export class LongInputs<A> {
  private readonly begun = new ForgetfulMap<Buffer, Job<A>>()

  /** Reads the next portion of `input`; `work` is used only for the first. After the last one, the result is that of `update`. */
  read(input: Buffer, work: Work<A>, update: (content: A) => UpdateResult): UpdateResult {
    const job = this.begun.get(input) ?? new Job(work)
    if (job.advance(PORTION_WORK) < PORTION_WORK) return update(job.result())
    this.begun.set(input, job)
    return { _tag: 'Unfinished', pendings: {} }
  }
}
