/** Resolves the pool argument of `fs add_data_pool` and `fs rm_data_pool`: first as a name, then as an id. */
import * as E from 'fp-ts/lib/Either.js'
import { parseInteger } from '#ceph/config/parse-number.ts'
import { ERRNO } from '#ceph/errno.ts'
import { poolIdOfName } from '#ceph/map/osd-map/osd-map.ts'
import type { Context } from '../contract.ts'
import { type Outcome, refuse } from './outcome.ts'

export const resolveDataPool = ({ services }: Context, text: string): E.Either<Outcome, bigint> => {
  const idByName = poolIdOfName(services.osdmap.map, text)
  return idByName === undefined
    ? E.mapLeft(() => refuse(ERRNO.ENOENT, `pool '${text}' does not exist`))(parseInteger(text))
    : E.right(idByName)
}
