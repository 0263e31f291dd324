/** Reads JSON of a known shape, for callers that treat every other text like no text at all. */
import * as E from 'fp-ts/lib/Either.js'
import type * as t from 'io-ts'

export const decodeJson = <A>(
  codec: t.Decoder<unknown, A>,
  text: string | Buffer | undefined,
): A | undefined => {
  const json = E.tryCatch((): unknown => JSON.parse(text?.toString() ?? ''), String)
  return E.getOrElseW(() => undefined)(E.flatMap(json, codec.decode))
}

/** Like `decodeJson`, for the output of a request that may have failed. */
export const decodeJsonReply = <A>(
  codec: t.Decoder<unknown, A>,
  reply: E.Either<unknown, string | Buffer>,
): A | undefined => (E.isRight(reply) ? decodeJson(codec, reply.right) : undefined)
