/** Protocol errors in a msgr v1 stream. Every error closes the socket. */
export type StreamError =
  /** The peer speaks msgr v2, which has another port. */
  | { readonly _tag: 'OtherProtocol' }
  | { readonly _tag: 'BadBanner'; readonly bytes: Buffer }
  | { readonly _tag: 'AuthorizerTooLong'; readonly bytes: number; readonly bytesMax: number }
  | { readonly _tag: 'ConnectSeqOverflow' }
  | { readonly _tag: 'UnknownTag'; readonly tag: number }
  | { readonly _tag: 'BadCrc'; readonly part: 'header' | 'front' | 'middle' | 'data' }
  | { readonly _tag: 'MessageTooLarge'; readonly bytes: number; readonly bytesMax: number }
  /** The sender aborted the message: its footer lacks CEPH_MSG_FOOTER_COMPLETE. */
  | { readonly _tag: 'MessageAborted' }

/** Formats the error as one log line. */
export const describeStreamError = (error: StreamError): string => {
  switch (error._tag) {
    case 'OtherProtocol':
      return 'peer speaks msgr v2, which has another port'
    case 'BadBanner':
      return `not a banner of the legacy protocol: ${error.bytes.toString('hex')}`
    case 'AuthorizerTooLong':
      return `authorizer of ${error.bytes} bytes exceeds ${error.bytesMax}`
    case 'ConnectSeqOverflow':
      return 'connect_seq has its maximum value'
    case 'UnknownTag':
      return `unknown tag ${error.tag}`
    case 'BadCrc':
      return `crc of the ${error.part} does not match`
    case 'MessageTooLarge':
      return `message of ${error.bytes} bytes exceeds ${error.bytesMax}`
    case 'MessageAborted':
      return 'the sender aborted a message'
  }
}
