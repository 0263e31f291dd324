/** The output of `monclave store`. Only the values that this file names are decoded, so that no secret is printed. */
import * as E from 'fp-ts/lib/Either.js'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { inspect, isDeepStrictEqual } from 'node:util'
import { printable } from '#base/text.ts'
import { finishWork } from '#base/work.ts'
import { type DecodeError, describeDecodeError } from '#ceph/codec/error.ts'
import { decodeFrom } from '#ceph/codec/reader.ts'
import { UTIME_ZERO } from '#ceph/codec/type/utime.ts'
import { decodeFsMap } from '#ceph/map/fs-map/fs-map.ts'
import { decodeMgrMap } from '#ceph/map/mgr-map/mgr-map.ts'
import { decodeMonMap } from '#ceph/map/mon-map/mon-map.ts'
import { printMonMap } from '#ceph/map/mon-map/print.ts'
import { osdMapOf } from '#ceph/map/osd-map/codec.ts'
import { printOsdMap } from '#ceph/map/osd-map/dump-plain.ts'
import { emptyIncremental, type Incremental } from '#ceph/map/osd-map/incremental.ts'
import { incrementalOf } from '#ceph/map/osd-map/incremental-codec.ts'
import type { Disk } from '#ceph/store/disk.ts'
import { combinedKey, splitKey, u64Of } from '#ceph/store/key.ts'
import { orReadError } from '#ceph/store/read-error.ts'
import { describeStoreError } from '#ceph/store/store-error.ts'
import { STORE } from '#daemon/store/new-store.ts'
import { openKv } from '#daemon/store/open-kv.ts'

type Lines = E.Either<string, readonly string[]>

const fieldsOf = (value: object): string => inspect(value, { depth: null, maxArrayLength: null })

/** Only the fields that the incremental changes. */
const printIncremental = (incremental: Incremental): string => {
  const unchanged = new Map<string, unknown>(Object.entries(emptyIncremental('', 0, UTIME_ZERO)))
  const fields = Object.entries(incremental)
  return fieldsOf(
    Object.fromEntries(fields.filter(([name, value]) => !isDeepStrictEqual(value, unchanged.get(name)))),
  )
}

/** By `prefix/key`. */
const PRINTERS: readonly (readonly [RegExp, (bytes: Buffer) => E.Either<DecodeError, string>])[] = [
  [/^\w+\/(?:first|last)_committed$/, (bytes) => E.right(String(u64Of(bytes)))],
  [/^osdmap\/\d+$/, (bytes) => E.map(printIncremental)(incrementalOf(bytes))],
  [
    /^osdmap\/full_\d+$/,
    (bytes) => E.flatMap(osdMapOf(bytes), (map) => E.right(finishWork(printOsdMap(map)))),
  ],
  [/^monmap\/\d+$/, (bytes) => E.map(printMonMap)(decodeFrom(decodeMonMap, bytes))],
  [/^mdsmap\/\d+$/, (bytes) => E.map(fieldsOf)(decodeFrom(decodeFsMap, bytes))],
  [/^mgr\/\d+$/, (bytes) => E.map(fieldsOf)(decodeFrom(decodeMgrMap, bytes))],
]

/** Users choose the keys of this prefix, so one of them may be called like a number of the monitor. */
const USER_PREFIX = 'mon_config_key'

const row = (numbers: readonly (number | string)[], name: string): string =>
  `${numbers.map((number) => String(number).padStart(10)).join(' ')}  ${printable([name])}`

const listPrefixes = (disk: Disk): Lines => {
  const sums = new Map<string, readonly [keys: number, bytes: number]>()
  for (const { key, value } of disk.entries('')) {
    const [prefix] = splitKey(key)
    const [keys, bytes] = sums.get(prefix) ?? [0, 0]
    sums.set(prefix, [keys + 1, bytes + value('borrow').length])
  }
  return E.right([row(['keys', 'bytes'], 'prefix'), ...[...sums].map(([prefix, sum]) => row(sum, prefix))])
}

const listKeys = (disk: Disk, prefix: string): Lines => {
  const sizes: (readonly [key: string, bytes: number])[] = []
  const first = combinedKey(prefix, '')
  for (const { key, value } of disk.entries(first)) {
    if (!key.startsWith(first)) break
    sizes.push([key.slice(first.length), value('borrow').length])
  }
  if (sizes.length === 0) return E.left(`the store has no prefix ${prefix}; leave it out to list them`)
  sizes.sort((a, b) => byNumbersIn.compare(a[0], b[0]))
  return E.right([row(['bytes'], 'key'), ...sizes.map(([key, bytes]) => row([bytes], key))])
}

const byNumbersIn = new Intl.Collator('en', { numeric: true })

const showValue = (disk: Disk, prefix: string, key: string): Lines => {
  const [name, bytes] = [`${prefix}/${key}`, disk.get(combinedKey(prefix, key))]
  if (bytes === undefined) return E.left(`the store has no key ${name}; leave the key out to list them`)
  const [, print] = PRINTERS.find(([pattern]) => prefix !== USER_PREFIX && pattern.test(name)) ?? []
  if (print === undefined)
    return E.left(
      `${name} has ${bytes.length} bytes; only maps are shown, because other values may be secret`,
    )
  return E.bimap(
    (error: DecodeError) => `${name} cannot be decoded: ${describeDecodeError(error)}`,
    (text: string) => [text.trimEnd()],
  )(print(bytes))
}

/** Returns a message for the user if it fails. */
export const showStore = async (
  directory: string,
  prefix: string | undefined,
  key: string | undefined,
  write: (text: string) => void,
): Promise<string | undefined> => {
  const path = join(directory, STORE)
  if (!existsSync(path))
    return `${directory} has no ${STORE}; name a monitor’s data directory, such as cluster/mon.a`
  const kv = await openKv(path, { create: false, readOnly: true })()
  if (E.isLeft(kv)) return describeStoreError(kv.left)
  const { disk, close } = kv.right
  const read = (): Lines =>
    prefix === undefined
      ? listPrefixes(disk)
      : key === undefined
        ? listKeys(disk, prefix)
        : showValue(disk, prefix, key)
  const lines = await orReadError(
    () => Promise.resolve(read()),
    ({ message }) => E.left(message),
  ).finally(() => close())
  if (E.isLeft(lines)) return lines.left
  for (const line of lines.right) write(line)
  return undefined
}
