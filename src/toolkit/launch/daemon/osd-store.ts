/** The object stores of a local cluster's OSDs. */
import * as E from 'fp-ts/lib/Either.js'
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { trySystemCall } from '#io/os/system-error.ts'
import type { LocalDaemon } from './local-daemons.ts'

/** The type and size of an OSD's object store. */
export interface OsdStore {
  readonly kind: 'bluestore' | 'memstore'
  /** The capacity; the store takes up space only as it fills. */
  readonly bytes: bigint
}

/** What the user has chosen. */
export type NamedStore = { readonly [Name in keyof OsdStore]?: OsdStore[Name] | undefined }

/** The file with an OSD's size, in its directory: memstore reads its size from an option at every start. */
export const SIZE_FILE = 'monclave-size'

const readOsdFile = ({ directory }: LocalDaemon, name: string): string | undefined =>
  E.getOrElseW(() => undefined)(trySystemCall(() => readFileSync(join(directory, name), 'utf8').trim()))

export const hasStore = ({ directory }: LocalDaemon): boolean => existsSync(join(directory, 'ready'))

export const storeSizeOf = (osd: LocalDaemon): string | undefined => readOsdFile(osd, SIZE_FILE)

/** Whether the daemon is an OSD that writes its data to its directory only when it shuts down. */
export const isMemstore = (daemon: LocalDaemon): boolean => readOsdFile(daemon, 'type') === 'memstore'

/** The store for new OSDs: what the user has not named is as in the last OSD of `existing`, or else as in `byDefault`. */
export const chooseStore = (
  existing: readonly LocalDaemon[],
  named: NamedStore,
  byDefault: { readonly kind: OsdStore['kind'] } & Readonly<Record<OsdStore['kind'], bigint>>,
): OsdStore => {
  const last = existing.findLast((daemon) => daemon.kind === 'osd' && hasStore(daemon))
  const keptKind = last && (isMemstore(last) ? 'memstore' : 'bluestore')
  const kind = named.kind ?? keptKind ?? byDefault.kind
  const keptSize = last !== undefined && kind === keptKind ? (storeSizeOf(last) ?? '') : ''
  return { kind, bytes: named.bytes ?? (/^\d+$/.test(keptSize) ? BigInt(keptSize) : byDefault[kind]) }
}

/** Why no OSD among `daemons` would have the store that the user has chosen. */
export const storeProblem = (daemons: readonly LocalDaemon[], named: NamedStore): string | undefined => {
  const osds = daemons.filter(({ kind }) => kind === 'osd')
  const choices = [
    ['--osd-store (in the library: osdStore)', named.kind, 'type'],
    ['--osd-size (in the library: osdSize)', named.bytes?.toString(), SIZE_FILE],
  ] as const
  const [option] =
    choices.find(
      ([, value, file]) =>
        value !== undefined && osds.every((osd) => hasStore(osd) && readOsdFile(osd, file) !== value),
    ) ?? []
  const why = osds.length === 0 ? 'the cluster has no OSDs' : 'existing OSDs keep their stores'
  return option && `${option} cannot take effect, because ${why}; leave it out, or add an OSD with --osds`
}
