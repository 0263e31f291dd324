/**
 * Compares the order in which the sessions of two clusters get their messages.
 *
 * The monitors group changes into different commits, so the updates of one step may come in another order. Two things must be equal: the
 * order in which a new session gets its first messages, and that an update which precedes Ceph's reply to a step does not follow ours.
 */
import { ManagerStore } from '../harness/simulated/manager-store.ts'
import type { Difference } from './compare.ts'
import { NOTHING, REPLY, Session } from './session.ts'

/** By session: the kinds of the messages that it has got during a step, in order. */
export type Arrivals = ReadonlyMap<string, readonly string[]>

export const MANAGER_START = 'a starting manager'

/** The cluster log is committed on a timer, and so are digests sent, except the first. */
const isTimed = (session: string, kind: string): boolean =>
  kind === 'MLog' || (kind === 'MMgrDigest' && session !== MANAGER_START)

/** Does what a manager does when it becomes active: it replaces `first` with a new session, subscribes, and sends a command. */
export const startManager = async (first: Session, fsid: string): Promise<readonly string[]> => {
  const ask = (session: Session, prefix: string) =>
    session.ask({ _tag: 'MMonCommand', version: 0n, fsid, cmd: [JSON.stringify({ prefix })], data: NOTHING })
  // This read waits for a quorum. Before that, our monitor postpones the subscriptions of a returning client, but answers `fsid`.
  await ask(first, 'mon stat')
  await first.close()
  const session = new Session(first.monitor, first.identity, first.credentials)
  session.send(new ManagerStore().subscription())
  await ask(session, 'fsid')
  await session.close()
  return session.arrivals
}

const overtakings = (
  session: string,
  ours: readonly string[],
  real: readonly string[],
): readonly string[] => {
  const kinds = [...new Set(real)].filter((kind) => ours.includes(kind) && !isTimed(session, kind))
  const isDue = (kind: string, later: string): boolean =>
    session === MANAGER_START || (later === REPLY && real.lastIndexOf(kind) < real.indexOf(REPLY))
  return kinds.flatMap((kind, i) =>
    kinds
      .slice(i + 1)
      .filter((later) => isDue(kind, later) && ours.indexOf(later) < ours.indexOf(kind))
      .map((later) => `${later} before ${kind}`),
  )
}

/** A monitor sends no digest during an election. */
const omissions = (session: string, ours: readonly string[], real: readonly string[]): readonly string[] =>
  session === MANAGER_START
    ? real
        .filter((kind) => !ours.includes(kind) && !/^(MLog|MMgrDigest)$/.test(kind))
        .map((kind) => `no ${kind}`)
    : []

export const compareOrder = (ours: Arrivals, real: Arrivals): readonly Difference[] =>
  [...ours].flatMap(([session, kinds]) =>
    [overtakings, omissions]
      .flatMap((find) => find(session, kinds, real.get(session) ?? []))
      .map((text) => ({
        kind: `order: ${text}`,
        detail: `ours ${kinds.join()}, Ceph ${String(real.get(session))}, for ${session}`,
      })),
  )
