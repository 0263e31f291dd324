/** Older recordings have sessions with the fields `peerType` and `num`, and without `sender` and `claimed`. */
import type { AuthIdentity } from '#ceph/auth/contract.ts'
import { senderFieldsOf } from '#service/message/sender.ts'

interface OlderSession {
  readonly peerType: number
  readonly num: bigint
  readonly identity: AuthIdentity
}

const isOlderSession = (value: object): value is OlderSession => 'peerType' in value && 'isRouted' in value

/** Converts an older session to the current fields, and returns any other object unchanged. */
export const withSender = (value: object): object => {
  if (!isOlderSession(value)) return value
  const { peerType: type, num, ...rest } = value
  return { ...rest, ...senderFieldsOf({ type, num }, rest.identity) }
}
