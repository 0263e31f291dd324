import assert from 'node:assert/strict'
import { HANG_MS, WAIT_MS, waitForRequests } from '#tools/thrash/wait.ts'

/** One request completes at `doneMs`, while others come and go. The PGs become active at `activeMs`. `remedies` gets their times. */
const judge = (doneMs: number, activeMs: number, remedies: number[] = []): Promise<void> => {
  let ms = 0
  return waitForRequests(
    () => Promise.resolve([`quick ${ms}`, ...(ms < doneMs ? ['slow'] : [])]),
    () => Promise.resolve(ms >= activeMs),
    () => Promise.resolve(void remedies.push(ms)),
    { now: () => ms, pause: () => Promise.resolve(void (ms += 1000)) },
  )
}

describe('the check of `make thrash` for requests that hang', () => {
  it('accepts a request that completes at the limit', () => judge(HANG_MS, 0))

  it('names the one request that exceeds it, although others complete', () =>
    assert.rejects(judge(HANG_MS + 2000, 0), /all PGs have been active for 210 s:\n {2}slow$/))

  it('does not count the time in which PGs are inactive', () => judge(2.5 * HANG_MS, 2 * HANG_MS))

  it('tries the remedy once, after half of the limit', async () => {
    const remedies: number[] = []
    await judge(HANG_MS / 2, 0, remedies)
    assert.deepEqual(remedies, [])
    await assert.rejects(judge(Infinity, 0, remedies), /requests hang/)
    assert.deepEqual(remedies, [HANG_MS / 2 + 1000])
  })

  it('fails if PGs never become active', () =>
    assert.rejects(judge(2 * WAIT_MS, Infinity), /PGs are not active/))
})
