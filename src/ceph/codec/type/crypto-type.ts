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

/** Returns the name of a cipher type, such as `aes256k`; for an unknown type, its number as text. */
export const cryptoTypeName = (type: number): string => NAMES.get(type) ?? String(type)

/** Inverse of `cryptoTypeName`; undefined for an unknown name. */
export const cryptoTypeOfName = (name: string): number | undefined => TYPES.get(name)

/** Parses a list of cipher names, separated by commas or spaces. An unknown name gives an undefined element. */
export const parseCryptoTypes = (text: string): readonly (number | undefined)[] =>
  text
    .split(/[;,= \t]+/)
    .filter((name) => name !== '')
    .map(cryptoTypeOfName)
