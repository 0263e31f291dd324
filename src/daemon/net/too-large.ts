/**
 * The reply to a message that exceeds a limit of the messenger. Without a reply, librados sends a command again on each new
 * connection, until its own timeout.
 *
 * Differs (refuses): A command fails with `EINVAL` if its JSON has more than 1 MiB, and with `EFBIG` above 8 MiB or with more than 64 MiB of
 * input; Ceph has no such limits.
 */
import { ERRNO } from '#ceph/errno.ts'
import { MCommand } from '#ceph/message/command.ts'
import { encodeMessage } from '#ceph/message/message.ts'
import { MMonCommand } from '#ceph/message/mon-command.ts'
import type { RawMessage } from '#ceph/message/raw.ts'

/** Builds the `EFBIG` reply; undefined for a message type whose reply cannot carry an errno. */
export const tooLargeReply = ({ type, tid }: RawMessage, why: string): RawMessage | undefined => {
  const fields = { result: -ERRNO.EFBIG, text: `${why}: send less at once`, data: Buffer.alloc(0) }
  if (type === MMonCommand.type)
    return encodeMessage({ _tag: 'MMonCommandAck', version: 0n, cmd: [], ...fields }, { tid })
  return type === MCommand.type ? encodeMessage({ _tag: 'MCommandReply', ...fields }, { tid }) : undefined
}
