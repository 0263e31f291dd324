/**
 * Chooses the programs of Ceph's daemons and, for a new cluster, the release and the key type, so that they fit together.
 *
 * The programs are the first of: those of a named root; those with which the cluster's daemons have run; the fetched ones of the wanted
 * release; the installed ones; the newest fetched ones.
 */
import * as E from 'fp-ts/lib/Either.js'
import { existsSync, readFileSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { CRYPTO_TYPE, cryptoTypeOfName } from '#ceph/codec/type/crypto-type.ts'
import { RELEASE, releaseName } from '#ceph/codec/type/release.ts'
import { NEWEST_TESTED_RELEASE, RELEASE_NAMES } from '#ceph/map/release.ts'
import { trySystemCall } from '#io/os/system-error.ts'
import { PLAN_FILE } from '#toolkit/simulation/plan.ts'
import { type DaemonCounts, type LocalDaemon, plannedDaemons } from '../daemon/local-daemons.ts'
import { type NamedStore, storeProblem } from '../daemon/osd-store.ts'
import { hasGateway } from '../gateway/gateway-client.ts'
import { conflictWarnings } from '../setting/setting-conflict.ts'
import { settingWarnings } from '../setting/setting-effect.ts'
import { confValue, type Settings, settingOf } from '../setting/settings.ts'
import { type CephPrograms, findPrograms } from './ceph-programs.ts'
import { fetchedRoot, fetchHint, parseRelease, SUITES } from './fetched-ceph.ts'

export interface CephRequest {
  /** Absolute path of the cluster's directory, which need not exist. */
  readonly directory: string
  /** A name or a number. */
  readonly release: string | undefined
  readonly keyType: string | undefined
  /** Absolute path of the root file system that contains Ceph's daemons. */
  readonly cephRoot: string | undefined
  readonly daemons: DaemonCounts
  readonly settings: Settings
  readonly simulation: { readonly simulate?: number | undefined; readonly like?: string | undefined }
  readonly hasPools?: boolean
  /** What the user has said about the stores of OSDs. */
  readonly store?: NamedStore
  /** Whether the monitors are Ceph's too. */
  readonly cephMon?: boolean
}

export interface CephChoice {
  /** The release of a new cluster; undefined for the default. */
  readonly release: string | undefined
  readonly keyType: number
  /** The root of the daemons and tools; undefined for the installed ones. */
  readonly root: string | undefined
  /** Undefined if the cluster has no daemons. Errors: which programs are missing or too old. */
  readonly programs: E.Either<string, CephPrograms> | undefined
  /** What the user may not expect. */
  readonly notes: readonly string[]
}

/** The file in the cluster's directory that stores the root of its daemons. */
export const ROOT_FILE = 'ceph-root'
/** Versions of release 20 that have no keys of type aes256k. */
const WITHOUT_AES256K = /^20\.(?:[01]\.|2\.[0-3]\b)/
/** Such a client cannot parse the keyring, and never reaches a monitor that could explain. */
const OLD_CLIENTS_NOTE =
  'note: the keys have the type aes256k; a librados older than 20.2.4 needs a cluster created with --key-type aes'

const NO_OSD_WARNING =
  'warning: the cluster has pools but no OSDs, so reads and writes of objects wait for ever; add one with --osds 1 (in the library: osds)'

/** Errors: a message for the user, if the request contradicts itself or the cluster. */
export const chooseCeph = async (request: CephRequest): Promise<E.Either<string, CephChoice>> => {
  const { directory, settings, simulation, cephMon = false } = request
  const files = { directory, conf: join(directory, 'ceph.conf') }
  const isNew = !existsSync(join(directory, 'monmap'))
  const named = namedRelease(request)
  if (E.isLeft(named)) return named
  const former = settingOf(settings, 'monclave_release') ?? confValue(files, 'monclave_release')
  const wanted = isNew ? named.right : (parseRelease(former ?? '') ?? RELEASE.pacific)
  const isSimulated = simulation.simulate !== undefined || simulation.like !== undefined
  const rgw = request.daemons.rgw === true || hasGateway(files)
  const counts = { ...request.daemons, rgw, ...(isSimulated && isNew ? { mgr: 1 } : {}) }
  const daemons = plannedDaemons(files, counts)
  if (E.isLeft(daemons)) return daemons
  const { root, programs } = await choosePrograms(request, wanted, daemons.right, rgw)
  const found = programs !== undefined && E.isRight(programs) ? programs.right : undefined
  // The dump of a cluster has a release of its own.
  const release = wanted ?? (simulation.like === undefined ? supportedRelease(found) : undefined)
  const keyType = isNew
    ? chooseKeyType(request, release, found)
    : chooseKeyType(request, named.right ?? release, undefined)
  if (E.isLeft(keyType)) return keyType
  const osds = daemons.right.filter(({ kind }) => kind === 'osd').length
  const hasOsds = osds > 0 || isSimulated || existsSync(join(directory, PLAN_FILE))
  const isAes256k = isNew ? keyType.right === CRYPTO_TYPE.aes256k : hasAes256kKeys(directory)
  const problem =
    releaseProblem(request, named.right, wanted) ??
    (cephMon ? monitorProblem(programs, release) : undefined) ??
    (request.keyType !== undefined && isAes256k !== (keyType.right === CRYPTO_TYPE.aes256k)
      ? `the cluster in ${directory} keeps its keys, which are not of type ${request.keyType}; ${LEAVE_OUT}`
      : undefined) ??
    storeProblem(daemons.right, request.store ?? {}) ??
    (root !== undefined && directory.includes(delimiter)
      ? `${directory}: the cluster's tools cannot be put into PATH, which is split at ${delimiter}; choose a directory without that character`
      : undefined)
  if (problem !== undefined) return E.left(problem)
  const notes = [
    ...(!hasOsds && request.hasPools === true ? [NO_OSD_WARNING] : []),
    ...settingWarnings(settings, { files, isNew, rgw, release, programs: found, cephMon }),
    ...conflictWarnings({
      valueOf: (name) => settingOf(settings, name) ?? confValue(files, name, 'osd'),
      osds,
      hasDaemons: daemons.right.length > 0,
      rgw,
    }),
  ]
  if (isAes256k) notes.push(OLD_CLIENTS_NOTE)
  const name = release === undefined ? undefined : releaseName(release)
  const choice = { release: name, keyType: keyType.right, root, programs, notes }
  if (found !== undefined && release !== undefined && found.release !== release) {
    const text = `the cluster's release is ${releaseName(release)}, and its daemons are of Ceph ${found.version}`
    // Source: ceph src/mon/OSDMonitor.cc preprocess_boot, which ignores an OSD that is older than require_osd_release.
    if (isNew && found.release < release && osds > 0)
      return E.right({
        ...choice,
        programs: E.left(
          `${text}, whose OSDs cannot join it; for daemons of that release: ${fetchHint(release)}`,
        ),
      })
    notes.push(text)
  }
  return E.right(choice)
}

const LEAVE_OUT = 'leave that option out, or create another cluster in a different directory'

/** Ceph's monitor has only its own release, and would upgrade the store of an older one. */
const monitorProblem = (
  programs: CephChoice['programs'],
  release: number | undefined,
): string | undefined => {
  if (programs === undefined || E.isLeft(programs)) return programs?.left
  return release === undefined || programs.right.release === release
    ? undefined
    : `the cluster's release is ${releaseName(release)}, but ceph-mon is of Ceph ${programs.right.version}; for that release: ${fetchHint(release)}`
}

/** Why the cluster cannot have the release that the user has named. */
const releaseProblem = (
  { release, directory }: CephRequest,
  named: number | undefined,
  wanted: number | undefined,
): string | undefined => {
  if (release === undefined || named === undefined || wanted === undefined) return undefined
  if (parseRelease(release) !== named)
    return `the release is given as ${release}, and in monclave_release as ${releaseName(named)}; give only one`
  return named === wanted
    ? undefined
    : `the cluster in ${directory} has the release ${releaseName(wanted)}, not ${release}; ${LEAVE_OUT}`
}

/** A key begins with its type, which for aes256k is `Ag` in base64. */
const hasAes256kKeys = (directory: string): boolean =>
  E.exists((text: string) => text.includes('key = Ag'))(
    trySystemCall(() => readFileSync(join(directory, 'keyring'), 'utf8')),
  )

const namedRelease = ({
  release,
  settings,
}: Pick<CephRequest, 'release' | 'settings'>): E.Either<string, number | undefined> => {
  const text = settingOf(settings, 'monclave_release') ?? release
  if (text === undefined) return E.right(undefined)
  const name = releaseName(parseRelease(text) ?? RELEASE.unknown)
  if (!RELEASE_NAMES.includes(name))
    return E.left(`there is no release ${text}; choose one of ${RELEASE_NAMES.join(', ')}, or its number`)
  return E.right(parseRelease(text))
}

const supportedRelease = (programs: CephPrograms | undefined): number | undefined =>
  programs === undefined
    ? undefined
    : Math.min(Math.max(programs.release, RELEASE.pacific), NEWEST_TESTED_RELEASE)

const choosePrograms = async (
  { directory, cephRoot, cephMon = false }: CephRequest,
  wanted: number | undefined,
  daemons: readonly LocalDaemon[],
  rgw: boolean,
): Promise<Pick<CephChoice, 'root' | 'programs'>> => {
  const rootFile = join(directory, ROOT_FILE)
  const saved = existsSync(rootFile) ? readFileSync(rootFile, 'utf8') : undefined
  // Other programs than before might not read the daemons' data.
  const hasRun =
    daemons.some((daemon) => existsSync(daemon.directory)) ||
    (cephMon && existsSync(join(directory, 'mon.a')))
  // Until Debian has a release, its clusters get the newest daemons that can be fetched.
  const fetched =
    wanted === undefined || (hasRun && saved === undefined)
      ? undefined
      : fetchedRoot(Math.min(wanted, Math.max(...SUITES.keys())))
  // A cache may have moved.
  const root = cephRoot ?? (saved !== undefined && existsSync(saved) ? saved : (fetched ?? saved))
  const kinds = [...(cephMon ? (['mon'] as const) : []), ...new Set(daemons.map(({ kind }) => kind))]
  if (kinds.length === 0) return { root, programs: undefined }
  const programs = await findPrograms(root, kinds, rgw)
  if (E.isRight(programs) || cephRoot !== undefined || (hasRun && root === undefined))
    return { root, programs }
  const [newest] = wanted === undefined ? [...SUITES.keys()].flatMap((one) => fetchedRoot(one) ?? []) : []
  return newest === undefined
    ? { root, programs: E.left(`${programs.left}\nor, without root: ${fetchHint(wanted)}`) }
    : { root: newest, programs: await findPrograms(newest, kinds, rgw) }
}

/** The release and the key type of a new cluster whose daemons are not known. Errors: a message for the user. */
export const chooseForNewCluster = (
  request: Pick<CephRequest, 'release' | 'keyType'>,
): E.Either<string, Pick<CephChoice, 'release' | 'keyType'>> =>
  E.flatMap(namedRelease({ ...request, settings: [] }), (release) =>
    E.map((keyType: number) => ({
      release: release === undefined ? undefined : releaseName(release),
      keyType,
    }))(chooseKeyType(request, release, undefined)),
  )

/** The default is aes256k only if the user has named the release: otherwise the machine's older clients must be able to log in. */
const chooseKeyType = (
  { keyType: name, release: named }: Pick<CephRequest, 'release' | 'keyType'>,
  release: number | undefined,
  programs: CephPrograms | undefined,
): E.Either<string, number> => {
  const isSupported = (release ?? 0) >= RELEASE.tentacle && !WITHOUT_AES256K.test(programs?.version ?? '')
  const byDefault = isSupported && named !== undefined ? CRYPTO_TYPE.aes256k : CRYPTO_TYPE.aes
  const type = name === undefined ? byDefault : cryptoTypeOfName(name)
  if (type === CRYPTO_TYPE.aes || (type === CRYPTO_TYPE.aes256k && isSupported)) return E.right(type)
  return E.left(
    type === CRYPTO_TYPE.aes256k
      ? '--key-type aes256k needs --release tentacle, and daemons of 20.2.4 or newer'
      : `there is no key type ${name ?? ''}; choose aes or aes256k`,
  )
}
