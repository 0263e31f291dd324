import assert from 'node:assert/strict'
import * as E from 'fp-ts/lib/Either.js'
import type { StoreError } from '#ceph/store/store-error.ts'

export const right = async <A>(task: () => Promise<E.Either<StoreError, A>>): Promise<A> => {
  const result = await task()
  assert.ok(E.isRight(result), JSON.stringify(result))
  return result.right
}
