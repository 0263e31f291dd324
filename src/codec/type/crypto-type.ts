/**
 * The cipher types of a CryptoKey, with the names that commands and options use for them.
 *
 * Source: ceph src/include/ceph_fs.h CEPH_CRYPTO_*; `aes256k` exists from 20.2.4 on.
 */
export const CRYPTO_TYPE = { none: 0, aes: 1, aes256k: 2 } as const

const NAMES: ReadonlyMap<number, string> = new Map(
  Object.entries(CRYPTO_TYPE).map(([name, type]) => [type, name]),
)
const TYPES: ReadonlyMap<string, number> = new Map(Object.entries(CRYPTO_TYPE))

/** `aes256k` for 2; an unknown number as decimal text. */
export const cryptoTypeName = (type: number): string => NAMES.get(type) ?? String(type)

/** Inverse of `cryptoTypeName`; undefined for an unknown name. */
export const cryptoTypeOfName = (name: string): number | undefined => TYPES.get(name)

/** The types that `text` names, separated by commas or blanks; undefined in place of an unknown name. */
export const cryptoTypesOf = (text: string): readonly (number | undefined)[] =>
  text
    .split(/[;,= \t]+/)
    .filter((name) => name !== '')
    .map(cryptoTypeOfName)
