/** OSD ids in command arguments. Source: ceph src/common/cmdparse.cc parse_osd_id. */
import * as E from 'fp-ts/lib/Either.js'
import { parseInteger } from '#ceph/config/parse-number.ts'

/** Parses `3` or `osd.3`. On failure, returns Ceph's error message. */
export const readOsdId = (text: string): E.Either<string, number> => {
  const digits = text.startsWith('osd.') ? text.slice('osd.'.length) : text
  if (/^[-+]/.test(digits)) return E.left(`expected numerical value, got: ${digits}`)
  const id = parseInteger(digits)
  if (E.isLeft(id)) return id
  return id.right > ID_MAX ? E.left(`osd id ${id.right} is too large`) : E.right(Number(id.right))
}

const ID_MAX = 0xffffn

/** Like `readOsdId`, but undefined for an invalid id. */
export const parseOsdId = (text: string): number | undefined => {
  const id = readOsdId(text)
  return E.isRight(id) ? id.right : undefined
}

/** Whether a list of ids begins with a wildcard for all OSDs. */
export const isEveryOsd = (ids: readonly string[]): boolean =>
  ids[0] === 'any' || ids[0] === 'all' || ids[0] === '*'
