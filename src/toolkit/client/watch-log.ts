/** `monclave ceph -w`: prints the status, and then the cluster log. Source: ceph src/librados/RadosClient.cc handle_log. */
import * as E from 'fp-ts/lib/Either.js'
import { printEntityName } from '#ceph/codec/type/entity-name.ts'
import { printUtime } from '#ceph/codec/type/utime.ts'
import { levelLabelOf } from '#service/log/level.ts'
import type { Watch } from './ceph-options.ts'
import { MonSession } from './mon-session.ts'
import type { MonTarget } from './mon-target.ts'

/** Runs until `print` returns false, as when its reader has left. Errors: why there is no status. */
export const watchLog = (
  target: MonTarget,
  { level, channel }: Watch,
  print: (text: string) => Promise<boolean>,
): Promise<E.Either<string, void>> =>
  new Promise((resolve) => {
    /** The next version of the log, 0 for the newest; undefined until the status is printed. */
    let start: bigint | undefined
    const subscriptions = () =>
      start === undefined
        ? []
        : [
            {
              _tag: 'MMonSubscribe' as const,
              what: new Map([[`log-${level}`, { start, onetime: false }]]),
              hostname: '',
            },
          ]
    const end = (result: E.Either<string, void>): Promise<void> => session.close().then(() => resolve(result))
    const printOrEnd = async (text: string): Promise<void> => {
      if (!(await print(text))) await end(E.right(undefined))
    }
    const session = new MonSession(target, {
      failsFast: true,
      initialMessages: subscriptions,
      onMessage: (message) => {
        if (message._tag !== 'MLog' || message.version < (start ?? 0n)) return
        start = message.version + 1n
        const lines = message.entries
          .filter((entry) => channel === '*' || channel === (entry.channel || 'cluster'))
          .map(
            ({ stamp, name, prio, msg }) =>
              `${printUtime(stamp)} ${printEntityName(name)} ${levelLabelOf(prio)} ${msg}\n`,
          )
        if (lines.length > 0) void printOrEnd(lines.join(''))
      },
    })
    void session.opened.then(async (opened) => {
      const reply = E.isLeft(opened) ? opened : await session.command({ prefix: 'status' })
      if (E.isLeft(reply)) return end(reply)
      if (reply.right.code < 0) return end(E.left(`status query failed: ${reply.right.text}`))
      await printOrEnd(`${reply.right.data.toString()}\n`)
      start = 0n
      for (const message of subscriptions()) session.notify(message)
    })
  })
