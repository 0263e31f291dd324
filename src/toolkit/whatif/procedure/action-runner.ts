/** Runs actions on the copy of the cluster, and has each change judged. */
import * as E from 'fp-ts/lib/Either.js'
import type { OsdMap } from '#ceph/map/osd-map/osd-map.ts'
import { done } from '#service/command/reply.ts'
import type { CommandReply, Context } from '#service/contract.ts'
import { mapOf } from '../copy.ts'
import { whyTooManyPgs } from '../pg-limit.ts'
import type { StepContext } from '../step.ts'
import { type Evidence, Judge, type StepFinding } from '../verdict/judge.ts'
import type { Action } from './action.ts'

export class ActionRunner {
  copy: Context
  private readonly evidence: Evidence
  private judge: Judge | undefined

  constructor(evidence: Evidence) {
    this.evidence = evidence
    this.copy = evidence.copy
  }

  /** The judge places all PGs when it is created, which is cheaper if it knows the `next` map. */
  judgeFor(next: OsdMap): Judge {
    return (this.judge ??= new Judge(this.evidence, next))
  }

  /** Returns the first refusal, or one reply for all changes. Errors: a message for an invalid step. */
  run(
    actions: readonly Action[],
    source: Pick<StepContext, 'input' | 'isInRunbook'>,
    steps: StepFinding['steps'],
  ): E.Either<string, CommandReply> {
    const replies: CommandReply[] = []
    let queue = [...actions]
    for (let action = queue.shift(); action !== undefined; action = queue.shift()) {
      const [{ copy }, { power }] = [this, this.judge ?? this.evidence]
      const result = action({
        ...source,
        copy,
        power,
        isEmpty: (osd) => this.judgeFor(mapOf(copy)).isEmpty(osd),
      })
      if (E.isLeft(result)) return result
      const outcome = result.right
      if (!('reply' in outcome)) queue = [...outcome, ...queue]
      else if (outcome.reply.code < 0) return E.right(outcome.reply)
      else {
        const tooMany = whyTooManyPgs(mapOf(outcome.copy))
        if (tooMany !== undefined) return E.left(tooMany)
        this.copy = this.judgeFor(mapOf(outcome.copy)).afterStep(mapOf(copy), outcome, steps)
        replies.push(outcome.reply)
      }
    }
    const [first = done(), ...others] = replies
    const texts = replies.map(({ text }) => text.trim().replace(/\.$/, '')).filter((text) => text !== '')
    return E.right(others.length === 0 ? first : { ...first, text: texts.join('; ') })
  }
}
