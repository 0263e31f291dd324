/** Combines input files of any kinds into one `Snapshot`. Of two maps the newer counts; otherwise a later file replaces an earlier one. */
import * as E from 'fp-ts/lib/Either.js'
import { RELEASE, releaseName } from '#ceph/codec/type/release.ts'
import type { OsdMap } from '#ceph/map/osd-map/osd-map.ts'
import type { Snapshot } from '../dumps.ts'
import { whyTooManyPgs } from '../pg-limit.ts'
import { countInactive, hasGrown, whyReportIsOutdated, withoutOutdatedPgs } from './age.ts'
import { estimateOsds, estimatePgs } from './estimate.ts'
import { findMismatch } from './mismatch.ts'
import { osdMapOfDump, utimeOfText } from './osdmap-json.ts'
import { decodeParts, type InputFile, type Parts } from './parts.ts'
import { usagesOfDf } from './statistics-json.ts'

type Source = Parts & { readonly name: string }

const lastOf = <K extends keyof Parts>(sources: readonly Source[], key: K): Parts[K] | undefined =>
  sources.findLast((source) => source[key] !== undefined)?.[key]

const mapOfSource = (
  { name, map, osdDump, crush }: Source,
  sources: readonly Source[],
): E.Either<string, OsdMap> => {
  if (map !== undefined) return E.right(map)
  const sameVersion = sources.find(
    (other) => other.crush !== undefined && other.osdDump?.crush_version === osdDump?.crush_version,
  )
  const found =
    crush ??
    sameVersion?.crush ??
    lastOf(
      sources.filter((other) => other.osdDump === undefined),
      'crush',
    )
  return osdDump === undefined || found === undefined
    ? E.left(`${name} has no CRUSH map: add the output of \`ceph osd crush dump\``)
    : E.right(osdMapOfDump(osdDump, found))
}

const statisticsOf = (
  map: OsdMap,
  sources: readonly Source[],
): Pick<Required<Snapshot>, 'statistics' | 'estimates' | 'inactivePgs'> => {
  const report = sources
    .filter(({ sums }) => (sums?.pool_stats?.length ?? 0) > 0)
    .sort((a, b) => (a.osdDump?.epoch ?? 0) - (b.osdDump?.epoch ?? 0))
    .at(-1)
  const [sums, dump, df] = [report?.sums, lastOf(sources, 'statistics'), lastOf(sources, 'df')]
  const { statistics: reported, notes = [] } = dump === undefined ? {} : withoutOutdatedPgs(map, dump, sums)
  if (sums === undefined && df === undefined)
    return { statistics: reported, estimates: notes, inactivePgs: 0 }
  const whyOutdated = sums && reported === undefined ? whyReportIsOutdated(map, sums) : undefined
  const age =
    whyOutdated !== undefined
      ? 'outdated'
      : report?.osdDump?.epoch === map.epoch
        ? 'current'
        : 'earlier epoch'
  const pgs = reported?.pgs ?? estimatePgs(map, sums ?? {}, age)
  const usages = [df && usagesOfDf(df), reported?.osds].flatMap((one) => one ?? [])
  const osds = new Map(usages.flatMap((one) => (hasGrown(one, sums) ? [] : [...one])))
  const sizes = new Map(
    report?.metadata?.flatMap(({ id = 0, bluestore_bdev_size: size }) =>
      Number(size) > 0 ? [[id, Number(size)] as const] : [],
    ),
  )
  const estimated =
    sums !== undefined && (osds.size === 0 || reported === undefined)
      ? estimateOsds(map, pgs, sums, sizes)
      : undefined
  const guesses = [
    ...(reported === undefined ? ["each PG's size"] : []),
    ...(osds.size === 0 ? ["each OSD's size and usage"] : []),
  ]
  return {
    statistics: {
      allocated: new Map(),
      upFrom: new Map(),
      stamp: utimeOfText(sums?.timestamp ?? ''),
      ...reported,
      ...estimated,
      pgs,
      osds: new Map([...(estimated?.osds ?? []), ...osds]),
    },
    inactivePgs: reported === undefined && age === 'current' ? countInactive(sums ?? {}) : 0,
    estimates: [
      ...(estimated === undefined
        ? []
        : [
            `Estimated from the report's sums: ${guesses.join(', and ')}. \`ceph pg dump -f json\` is exact.`,
          ]),
      ...notes,
      ...(whyOutdated === undefined
        ? []
        : [`The report's statistics are outdated, and count as unknown: ${whyOutdated}.`]),
      ...(usages.some((one) => hasGrown(one, sums))
        ? ["The OSDs' usage is outdated, and left out: the report shows more data."]
        : []),
    ],
  }
}

/** The newest monmap. The files do not say which quorum is the newest, so it is unknown if they disagree. */
const monitorsOf = (sources: readonly Source[]): Pick<Snapshot, 'monmap' | 'quorum'> => {
  const epoch = Math.max(...sources.map(({ monmap }) => monmap?.epoch ?? -1))
  const newest = sources.filter(({ monmap }) => monmap?.epoch === epoch)
  const quorums = new Set(newest.flatMap(({ quorum }) => quorum?.toSorted().join() ?? []))
  return {
    monmap: lastOf(newest, 'monmap'),
    quorum: quorums.size === 1 ? lastOf(newest, 'quorum') : undefined,
  }
}

/** What the map's format or age leaves inexact. */
const mapEstimates = (
  { crush, requireOsdRelease }: OsdMap,
  { osdDump }: Source,
  release = requireOsdRelease,
): readonly string[] => [
  ...(release < RELEASE.pacific
    ? [
        `The cluster runs ${releaseName(Math.max(release, requireOsdRelease))}; commands follow the rules of pacific.`,
      ]
    : []),
  ...(osdDump !== undefined && crush.buckets.some((bucket) => bucket?.alg === 'straw')
    ? [
        'The straw lengths of `straw` buckets are computed from their weights. A binary osdmap has the stored ones.',
      ]
    : []),
]

export const NO_OSDMAP = 'osdmap is missing: `ceph report` and `ceph osd getmap -o osdmap` write it'

/** With `isLive`, the files were just read from one cluster, and are not compared. Errors: a message that begins with a file's name. */
export const decodeInputs = (files: readonly InputFile[], isLive = false): E.Either<string, Snapshot> => {
  const sources: Source[] = []
  for (const file of files) {
    const parts = decodeParts(file)
    if (E.isLeft(parts)) return E.left(`${file.name} cannot be read: ${parts.left}`)
    sources.push({ ...parts.right, name: file.name })
  }
  const skipped = sources.flatMap(({ name, whySkipped }) =>
    whySkipped === undefined ? [] : [`${name} is left out: ${whySkipped}.`],
  )
  const rankOf = ({ map, osdDump }: Source): number =>
    map === undefined ? (osdDump?.epoch ?? -1) : map.epoch + 0.5
  const [main] = sources.toSorted((a, b) => rankOf(b) - rankOf(a))
  const fsid = (main?.map ?? main?.osdDump)?.fsid
  if (main === undefined || fsid === undefined) return E.left([...skipped, NO_OSDMAP].join(' '))
  for (const { name, map, osdDump, monmap } of sources) {
    const other: string = (map ?? osdDump ?? monmap)?.fsid ?? fsid
    if (other !== fsid) return E.left(`${name} is of cluster ${other}, but ${main.name} is of ${fsid}`)
  }
  return E.flatMap(mapOfSource(main, sources), (map) => {
    const tooMany = whyTooManyPgs(map)
    if (tooMany !== undefined) return E.left(`${main.name} is too large: ${tooMany}`)
    for (const source of isLive ? [] : sources) {
      const mismatch = findMismatch(map, source, lastOf(sources, 'isSaved') === true)
      if (mismatch !== undefined)
        return E.left(`${source.name} is of another cluster or time than ${main.name}: ${mismatch}`)
    }
    const [{ statistics, estimates, inactivePgs }, { monmap, quorum }] = [
      statisticsOf(map, sources),
      monitorsOf(sources),
    ]
    return E.right({
      map,
      monmap,
      quorum,
      inactivePgs,
      statistics,
      settings: lastOf(sources, 'settings'),
      osdSettings: lastOf(sources, 'osdSettings'),
      fileSystems: lastOf(sources, 'fileSystems'),
      fsDump: sources
        .flatMap(({ fsDump }) => fsDump ?? [])
        .sort((a, b) => (a.epoch ?? 0) - (b.epoch ?? 0))
        .at(-1),
      hostnames: new Map(sources.flatMap(({ hostnames = [] }) => [...hostnames])),
      estimates: [...estimates, ...skipped, ...mapEstimates(map, main, monmap?.minMonRelease)],
    })
  })
}
