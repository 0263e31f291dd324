/** The validators for the fields of Ceph's JSON. */
import * as E from 'fp-ts/lib/Either.js'
import * as t from 'io-ts'

/** Errors: the first field that is missing or invalid. */
export const shaped = <A>(type: t.Decoder<unknown, A>, json: unknown): E.Either<string, A> =>
  E.mapLeft(([error]: t.Errors) => {
    const path = (error?.context ?? []).filter(
      (_, i, all) =>
        i > 0 && !(all[i - 1]?.type instanceof t.IntersectionType || all[i - 1]?.type instanceof t.UnionType),
    )
    return `its field ${path.map(({ key }) => key).join('.') || 'at the top'} is ${error?.value === undefined ? 'missing' : 'invalid'}`
  })(type.decode(json))

/** Like `t.array`, but stops at the first invalid item: the errors of a million items would exhaust the memory. */
export const list = <C extends t.Mixed>(item: C): t.ArrayC<C> => {
  const { name, is, encode } = t.array(item)
  const validate: t.Validate<unknown, t.TypeOf<C>[]> = (value, context) =>
    E.flatMap(t.UnknownArray.validate(value, context), (values) => {
      const items: unknown[] = []
      for (const [at, one] of values.entries()) {
        const result = item.validate(one, t.appendContext(context, String(at), item, one))
        if (E.isLeft(result)) return result
        items.push(result.right)
      }
      return t.success(items)
    })
  return new t.ArrayType(name, is, validate, encode, item)
}

export const record = <R extends t.Props, O extends t.Props>(required: R, optional: O) =>
  t.intersection([t.type(required), t.partial(optional)])

/** A field type with the values that pass `is`. */
export const checked = <A>(is: (value: unknown) => value is A): t.Type<A> =>
  new t.Type<A>(
    'checked',
    is,
    (value, context) => (is(value) ? t.success(value) : t.failure(value, context)),
    t.identity,
  )

export const integer = (min: number, max: number): t.Type<number> =>
  checked(
    (value): value is number =>
      typeof value === 'number' && Number.isInteger(value) && value >= min && value <= max,
  )

export const matching = (pattern: RegExp): t.Type<string> =>
  checked((value): value is string => typeof value === 'string' && pattern.test(value))

/** The highest id of an OSD or a bucket: ten times the default of mon_max_osd. Ids are indices of arrays. */
export const ID_MAX = 100_000

export const [U8, U32, I32, U64] = [
  integer(0, 0xff),
  integer(0, 2 ** 32 - 1),
  integer(-(2 ** 31), 2 ** 31 - 1),
  integer(0, 2 ** 64 - 2048),
]
export const OsdId = integer(0, ID_MAX)
export const PgId = matching(/^\d{1,9}\.[\da-f]{1,8}$/)
export const Uuid = matching(/^[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}$/)

export const pgOfText = (pgid: string): { readonly pool: bigint; readonly seed: number } => {
  const [pool = '', seed = ''] = pgid.split('.')
  return { pool: BigInt(pool), seed: parseInt(seed, 16) }
}
