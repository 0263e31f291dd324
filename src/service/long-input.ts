/**
 * Input that grows with the cluster: a keyring or a ceph.conf may have a section for each OSD. The leader reads it in several steps,
 * and changes nothing until it has read all of it.
 *
 * Differs (refuses): `auth import` and `config assimilate-conf` refuse more than 20,000 changes at once with `E2BIG`.
 */
import { ForgetfulMap } from '../base/forgetful-map.ts'
import { Job, type Work } from '../base/work.ts'
import type { CommandReply, UpdateResult } from './contract.ts'
import { ERRNO } from './errno.ts'
import { failed } from './reply.ts'

const PORTION_WORK = 400

/** Each monitor applies a commit in one step, and must not be silent for as long as causes an election. */
export const CHANGES_MAX = 20_000

export const tooMany = (count: number, what: string): CommandReply =>
  failed(ERRNO.E2BIG, `the input has ${count} ${what}, and the limit is ${CHANGES_MAX}: split the file`)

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
