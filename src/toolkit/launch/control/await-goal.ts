/** Polls for a state of a local cluster. */
import * as E from 'fp-ts/lib/Either.js'
import { setTimeout as sleep } from 'node:timers/promises'
import { awakeMs } from '#io/os/clock.ts'

/** The pause is a share of the time so far, so that a short wait ends promptly and a long one costs little. */
const POLL_MS = { min: 20, max: 250, share: 0.2 }

const pauseSince = (startedMs: number): Promise<void> =>
  sleep(Math.min(POLL_MS.max, Math.max(POLL_MS.min, POLL_MS.share * (awakeMs() - startedMs))))

/** Polls until `findObstacle` finds none, or fails. Errors: after `seconds`, the text `failure` with the last obstacle. */
export const awaitGoal = async (
  failure: string,
  seconds: number,
  findObstacle: () => Promise<E.Either<string, string | undefined>>,
): Promise<E.Either<string, void>> => {
  const startedMs = awakeMs()
  for (;;) {
    const obstacle = await findObstacle()
    if (E.isLeft(obstacle)) return obstacle
    if (obstacle.right === undefined) return E.right(undefined)
    if (awakeMs() - startedMs >= 1000 * seconds)
      return E.left(`${failure} after ${seconds} s: ${obstacle.right}`)
    await pauseSince(startedMs)
  }
}
