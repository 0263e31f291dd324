/** Reads a monitor's status from its admin socket. */
import assert from 'node:assert/strict'
import { setTimeout as sleep } from 'node:timers/promises'
import * as E from 'fp-ts/lib/Either.js'
import { pipe } from 'fp-ts/lib/function.js'
import * as J from 'fp-ts/lib/Json.js'
import * as t from 'io-ts'
import { queryAdminSocket } from '#io/admin/client.ts'

const MonStatus = t.intersection([
  t.type({ state: t.string, quorum: t.array(t.number), election_epoch: t.number }),
  // Present while the monitor copies a store.
  t.partial({ sync: t.type({ sync_provider: t.string }) }),
])
export type MonStatus = t.TypeOf<typeof MonStatus>

/** The leader of a quorum that all of `names` are in; undefined while there is none. */
export const leaderOfAll = async (
  adminSocket: (name: string) => string,
  names: readonly string[],
): Promise<string | undefined> => {
  const said = await Promise.all(names.map((name) => monStatus(adminSocket(name))))
  const isWhole = said.every(
    (one) => one?.quorum.length === names.length && one.election_epoch === said[0]?.election_epoch,
  )
  return isWhole ? names.find((_, i) => said[i]?.state === 'leader') : undefined
}

const POLL_MS = 20

/** Waits until all of `names` are in one quorum; returns its leader. */
export const wholeQuorum = async (
  adminSocket: (name: string) => string,
  names: readonly string[],
  timeoutMs: number,
): Promise<string> => {
  const end = Date.now() + timeoutMs
  for (;;) {
    const leader = await leaderOfAll(adminSocket, names)
    if (leader !== undefined) return leader
    assert.ok(Date.now() < end, `no quorum of ${names.join()} within ${timeoutMs} ms`)
    await sleep(POLL_MS)
  }
}

/**
 * Undefined while the monitor does not reply. During its start it may not know the command yet, and says so in plain
 * text.
 */
export const monStatus = async (adminSocket: string): Promise<MonStatus | undefined> => {
  const reply = await queryAdminSocket(adminSocket, { prefix: 'mon_status', format: 'json' })()
  if (E.isLeft(reply)) return undefined
  const status = pipe(
    J.parse(reply.right.toString()),
    E.chainW((json) => MonStatus.decode(json)),
  )
  return E.isRight(status) ? status.right : undefined
}
