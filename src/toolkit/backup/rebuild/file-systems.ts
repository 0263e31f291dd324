/**
 * The fsmap of a rebuilt cluster, from the pools' tags. Each rank is marked failed, so that its MDS replays its journal. What the OSDs do not
 * tell must be given, because a wrong rank count or first data pool loses files.
 */
import { shellQuote } from '#base/shell-quote.ts'
import { printPgKey } from '#ceph/codec/type/pg-key.ts'
import { defaultCompatOf } from '#ceph/map/fs-map/compat.ts'
import { type FsMap, INITIAL_FS_MAP } from '#ceph/map/fs-map/fs-map.ts'
import { type OsdMap, poolIdOfName } from '#ceph/map/osd-map/osd-map.ts'
import { FSCID_MAX, withNewFilesystem } from '#service/mdsmap/command/fs-new.ts'
import { expectDefined } from '#base/assert.ts'
import { orphanedPools, RANKS_MAX, withRanks } from '../file-systems.ts'
import { type OsdContents, secondRankPgs } from '../osd/contents.ts'
import type { Row } from '../text.ts'

export interface FsOptions {
  readonly ranks?: readonly string[]
  readonly fscid?: readonly string[]
  readonly pools?: readonly string[]
}

/** Parses the values NAME=VALUE of one flag. `parse` gives undefined for a wrong VALUE, which `expected` describes. */
const valuesOf = <A>(
  [flag, texts = []]: readonly [flag: string, texts: readonly string[] | undefined],
  names: readonly string[],
  expected: string,
  parse: (value: string, name: string) => A | undefined,
): ReadonlyMap<string, A> =>
  texts.reduce((values, text) => {
    const [, name = '', given = ''] = /^([^=]*)=(.*)$/s.exec(text) ?? []
    const value = names.includes(name) && !values.has(name) ? parse(given, name) : undefined
    if (value !== undefined) return values.set(name, value)
    throw new Error(
      `${flag} ${text}: write NAME=${expected}, once for a file system (${names.join(', ') || 'there is none'})`,
    )
  }, new Map<string, A>())

const upTo = (max: number) => (text: string) =>
  /^[1-9]\d*$/.test(text) && Number(text) <= max ? Number(text) : undefined

/** The names of the file systems → their metadata pool, first data pool, and other data pools. */
const poolsOf = (osdmap: OsdMap, given: FsOptions['pools']): ReadonlyMap<string, readonly string[]> => {
  const tagged = (use: 'metadata' | 'data', name: string): readonly string[] =>
    orphanedPools(INITIAL_FS_MAP, osdmap, use).flatMap(({ fs, pool }) => (fs === name ? [pool] : []))
  const names = [...new Set(orphanedPools(INITIAL_FS_MAP, osdmap, 'metadata').map(({ fs }) => fs))]
  const chosen = valuesOf(
    ['--pools', given],
    names,
    'METADATA,DATA with two of its pools, or NAME=none',
    (text, name) => {
      const pairs = tagged('metadata', name).flatMap((metadata) =>
        tagged('data', name).map((data) => [metadata, data]),
      )
      return text === 'none' ? [] : pairs.find((pair) => pair.join() === text)
    },
  )
  return new Map(
    names.flatMap((name) => {
      const [metadata, data] = [tagged('metadata', name), tagged('data', name)]
      const pair =
        chosen.get(name) ?? (metadata.length === 1 && data.length === 1 ? [...metadata, ...data] : undefined)
      if (pair === undefined)
        throw new Error(
          `the tags of file system ${name} do not tell its metadata pool (${metadata.join(', ')}) and first data pool (${data.join(', ') || 'none is tagged'}). Add --pools ${shellQuote(`${name}=METADATA,DATA`)}, or --pools ${shellQuote(`${name}=none`)} if it was removed`,
        )
      return pair.length === 0 ? [] : [[name, [...new Set([...pair, ...data])]] as const]
    }),
  )
}

/** Throws unless the OSDs show that the file system has never had a second rank. */
const onlyRank = (name: string, metadata: bigint, osdmap: OsdMap, osds: readonly OsdContents[]): 1 => {
  const pg = printPgKey(expectDefined(secondRankPgs(osdmap).get(metadata), 'a metadata pool'))
  const answers = osds.flatMap(({ secondRanks }) => secondRanks.get(pg) ?? [])
  if (answers.length > 0 && !answers.includes(true)) return 1
  const why =
    answers.length > 0
      ? 'has had several ranks'
      : `may have had several ranks, as no OSD that was read has PG ${pg}`
  throw new Error(
    `file system ${name} ${why}. Add --ranks ${shellQuote(`${name}=COUNT`)}, with the number of its active MDSs when the monitors were lost: with fewer, files are lost`,
  )
}

export const rebuildFsMap = (
  osdmap: OsdMap,
  osds: readonly OsdContents[],
  given: FsOptions,
  { release, now }: { readonly release: number; readonly now: number },
): { readonly map: FsMap; readonly rows: readonly Row[] } => {
  const pools = poolsOf(osdmap, given.pools)
  const names = [...pools.keys()]
  const ranks = valuesOf(['--ranks', given.ranks], names, `COUNT, from 1 to ${RANKS_MAX}`, upTo(RANKS_MAX))
  const fscids = valuesOf(['--fscid', given.fscid], names, `ID, from 1 to ${FSCID_MAX}`, upTo(FSCID_MAX))
  const givenIds = new Set(fscids.values())
  if (givenIds.size < fscids.size)
    throw new Error(`--fscid ${given.fscid?.join(' ')}: give each file system another id`)
  const freeIds = Array.from(names, (_, i) => i + 1).filter((id) => !givenIds.has(id))
  let map: FsMap = { ...INITIAL_FS_MAP, defaultCompat: defaultCompatOf(release) }
  const rows: Row[] = []
  for (const [name, poolNames] of pools) {
    const [metadata = 0n, ...dataPools] = poolNames.map((pool) =>
      expectDefined(poolIdOfName(osdmap, pool), pool),
    )
    const fscid = fscids.get(name) ?? freeIds.shift() ?? 0
    const count = ranks.get(name) ?? onlyRank(name, metadata, osdmap, osds)
    map = withNewFilesystem({ now }, map, { name, metadata, data: dataPools[0] ?? 0n, fscid, recover: false })
    const fs = expectDefined(map.filesystems.get(fscid), 'the new file system')
    map = withRanks(map, { ...fs, mdsMap: { ...fs.mdsMap, dataPools } }, count)
    const id = fscids.has(name)
      ? `fscid ${fscid}`
      : `the new fscid ${fscid}; for Ceph CSI, add --fscid ${shellQuote(`${name}=ID`)} with the old one`
    rows.push([
      'CephFS',
      `${name} has the pools ${poolNames.join(', ')}; ${count} ${count === 1 ? 'rank' : 'ranks'}; and ${id}`,
    ])
  }
  return { map, rows }
}
