/**
 * Decides what `--inject-monmap` takes from the operator's file. Operators inject a monmap to change monitors and addresses, but the file
 * has all other settings too. What nobody has chosen must neither lock clients out nor change the release:
 *
 *   new file     from `monmaptool --create`, with epoch 0. The cluster keeps its release and features, and every setting for which the
 *                file has the tool's default.
 *   older file   extracted before the cluster's last change. The cluster loses no release, feature or allowed cipher.
 *   any file     the cluster keeps its cipher policy if the file has none, as when an older monmaptool has edited it.
 *
 * Differs (safe): `--inject-monmap` keeps the cluster's settings where a map from `monmaptool --create` has only defaults, never returns
 * to the lower release of an outdated map, and prints each setting that it keeps or changes. Ceph silently takes the whole file, which in
 * 20.2.4 locks out all keys of type aes.
 * Source: ceph src/tools/monmaptool.cc main.
 */
import { byBytes, byNumber } from '#base/ordered.ts'
import { cryptoTypeName } from '#ceph/codec/type/crypto-type.ts'
import { entityAddr, ipOf, msgr2Addr, portOf, printAddrvec } from '#ceph/codec/type/entity-addr.ts'
import { releaseName } from '#ceph/codec/type/release.ts'
import { type CipherPolicy, NEW_CIPHERS } from './cipher-policy.ts'
import { replaceMon, withOnlyMons } from './edit.ts'
import { monFeatureNames } from './mon-feature.ts'
import { ELECTION_STRATEGY, MON_PORT, type MonInfo, type MonMap } from './mon-map.ts'
import { printLocation } from './print.ts'
import { monOfAddr, monOfAddrs } from './rank.ts'

const printTypes = (types: ReadonlySet<number>): string =>
  [...types].sort(byNumber).map(cryptoTypeName).join(',')

const ciphersOfNewFile = (file: CipherPolicy, own: CipherPolicy): CipherPolicy => ({
  authEpoch: own.authEpoch,
  service: (file.service === NEW_CIPHERS.service ? own : file).service,
  allowed: (printTypes(file.allowed) === printTypes(NEW_CIPHERS.allowed) ? own : file).allowed,
  preferred: (file.preferred === NEW_CIPHERS.preferred ? own : file).preferred,
})

const withCiphers = ({ ciphers: _, ...map }: MonMap, ciphers: CipherPolicy | undefined): MonMap =>
  ciphers === undefined ? map : { ...map, ciphers }

/** `monmaptool --create --add NAME IP` writes only a v1 address, with which a monitor cannot reach its peers. */
const withMsgr2 = (map: MonMap, mon: MonInfo, own: MonMap): MonInfo => {
  const [v1] = mon.publicAddrs
  const hadMsgr2 = [...own.mons.values()].some(({ publicAddrs }) => msgr2Addr(publicAddrs) !== undefined)
  if (v1 === undefined || msgr2Addr(mon.publicAddrs) !== undefined || !hadMsgr2) return mon
  const before = msgr2Addr(own.mons.get(mon.name)?.publicAddrs ?? [])
  const v2 = entityAddr('msgr2', ipOf(v1), before === undefined ? MON_PORT.msgr2 : portOf(before))
  return portOf(v1) === portOf(v2) || monOfAddr(map, v2) !== undefined
    ? mon
    : { ...mon, publicAddrs: [v2, ...mon.publicAddrs] }
}

const withMonSettings = (map: MonMap, given: MonInfo, own: MonMap): MonMap => {
  const { timeAdded: _, ...mon } = withMsgr2(map, given, own)
  const before = own.mons.get(mon.name) ?? monOfAddrs(own, mon.publicAddrs)
  const timeAdded = before?.timeAdded ?? (map.ciphers === undefined ? undefined : given.timeAdded)
  return replaceMon(map, {
    ...mon,
    priority: mon.priority || (before?.priority ?? 0),
    weight: mon.weight || (before?.weight ?? 0),
    crushLoc: mon.crushLoc.size > 0 ? mon.crushLoc : (before?.crushLoc ?? mon.crushLoc),
    ...(timeAdded === undefined ? {} : { timeAdded }),
  })
}

const mergeNewFile = (file: MonMap, own: MonMap): MonMap => {
  // Before the first commit, the store's monmap has no more authority over the release than the file.
  const isCommitted = own.epoch > 0
  const versioned = isCommitted ? own : file
  const ciphers =
    file.ciphers === undefined || own.ciphers === undefined
      ? (own.ciphers ?? versioned.ciphers)
      : ciphersOfNewFile(file.ciphers, own.ciphers)
  const settings: MonMap = {
    ...withCiphers(file, ciphers),
    created: versioned.created,
    minMonRelease: isCommitted ? own.minMonRelease : Math.max(own.minMonRelease, file.minMonRelease),
    persistentFeatures: versioned.persistentFeatures,
    optionalFeatures: file.optionalFeatures || own.optionalFeatures,
    strategy: file.strategy === ELECTION_STRATEGY.classic ? own.strategy : file.strategy,
    disallowedLeaders: new Set(file.ranks.filter((name) => own.disallowedLeaders.has(name))),
    stretchModeEnabled: own.stretchModeEnabled,
    tiebreakerMon: own.tiebreakerMon,
    stretchMarkedDownMons: own.stretchMarkedDownMons,
  }
  return [...file.mons.values()].reduce(
    (map, mon) => withMonSettings(map, mon, own),
    withOnlyMons(settings, file.ranks),
  )
}

const mergeOlderFile = (file: MonMap, own: MonMap): MonMap => ({
  ...withCiphers(
    file,
    file.ciphers === undefined || own.ciphers === undefined
      ? (file.ciphers ?? own.ciphers)
      : {
          ...file.ciphers,
          authEpoch: Math.max(file.ciphers.authEpoch, own.ciphers.authEpoch),
          allowed: new Set([...file.ciphers.allowed, ...own.ciphers.allowed]),
        },
  ),
  minMonRelease: Math.max(file.minMonRelease, own.minMonRelease),
  persistentFeatures: file.persistentFeatures | own.persistentFeatures,
})

/** Returns the monmap to store when `file` is injected into a store of the same cluster that has the monmap `own`. */
export const mergeInjected = (file: MonMap, own: MonMap): MonMap => {
  if (file.epoch === 0) return mergeNewFile(file, own)
  return file.epoch < own.epoch ? mergeOlderFile(file, own) : withCiphers(file, file.ciphers ?? own.ciphers)
}

const NONE = 'none'

/** Name → value, in the words of `ceph mon dump`. A setting without a value is missing or empty. */
const settingsOf = (map: MonMap): ReadonlyMap<string, string> => {
  const { ciphers } = map
  const printNames = (names: ReadonlySet<string>): string => [...names].sort(byBytes).join(',')
  const strategy = Object.entries(ELECTION_STRATEGY).find(([, number]) => number === map.strategy)?.[0]
  const settings: Record<string, string>[] = [
    {
      min_mon_release: releaseName(map.minMonRelease),
      'persistent features': monFeatureNames(map.persistentFeatures).join(','),
      'optional features': monFeatureNames(map.optionalFeatures).join(','),
      election_strategy: strategy ?? String(map.strategy),
      disallowed_leaders: printNames(map.disallowedLeaders),
      stretch_mode_enabled: String(map.stretchModeEnabled),
      tiebreaker_mon: map.tiebreakerMon,
      'monitors marked down': printNames(map.stretchMarkedDownMons),
    },
    ciphers === undefined
      ? {}
      : {
          auth_epoch: String(ciphers.authEpoch),
          auth_service_cipher: cryptoTypeName(ciphers.service),
          auth_allowed_ciphers: printTypes(ciphers.allowed),
          auth_preferred_cipher: cryptoTypeName(ciphers.preferred),
        },
    ...[...map.mons.values()].map(({ name, publicAddrs, priority, weight, crushLoc }) => ({
      [`mon.${name}`]: printAddrvec(publicAddrs),
      [`priority of mon.${name}`]: priority === 0 ? '' : String(priority),
      [`weight of mon.${name}`]: weight === 0 ? '' : String(weight),
      [`crush_location of mon.${name}`]: crushLoc.size === 0 ? '' : printLocation(crushLoc),
    })),
  ]
  return new Map(settings.flatMap((record) => Object.entries(record)))
}

/** Returns a line for each setting in which `merged` differs from the store's monmap or from the file, and what to do about the latter. */
export const describeInjection = (file: MonMap, own: MonMap, merged: MonMap): readonly string[] => {
  const all = [own, merged, file].map(settingsOf)
  const rows = [...new Set(all.flatMap((settings) => [...settings.keys()]))].map((name) => {
    const [before = NONE, after = NONE, given = NONE] = all.map((settings) => settings.get(name) || NONE)
    return { name, before, after, given }
  })
  const lines = rows.flatMap(({ name, before, after, given }) => {
    const note = given === after ? '' : `; the file has ${given}`
    if (after !== before) return [`changed ${name} from ${before} to ${after}${note}`]
    return note === '' ? [] : [`kept ${name} at ${before}${note}`]
  })
  return rows.every(({ after, given }) => after === given)
    ? lines
    : [
        ...lines,
        'to change a kept setting, edit and inject the monmap that --extract-monmap now writes',
        "give that monmap to Ceph's own monitors too, as they would take every setting from the file",
      ]
}
