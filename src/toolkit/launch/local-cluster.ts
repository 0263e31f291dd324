/**
 * A cluster of monitors on this machine, as files in one directory. `monclave run` creates the files on its first run
 * and reuses them on later runs.
 *
 *   ceph.conf   for monitors and clients        mon.a, mon.b, …   the data directories
 *   keyring     `mon.` and `client.admin`       mon.a.log, …      their logs
 *   monmap      the monitors                    ceph-mon.a.asok   their admin sockets, while they run
 */
import * as E from 'fp-ts/lib/Either.js'
import { randomBytes, randomUUID } from 'node:crypto'
import {
  chmodSync,
  constants,
  existsSync,
  mkdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { dirname, join } from 'node:path'
import { expectDefined } from '#base/assert.ts'
import { generateKey } from '#ceph/auth/crypto-key.ts'
import { capsMapOf, keyMapOf } from '#ceph/auth/entity-auth.ts'
import { printKeyring } from '#ceph/auth/keyring.ts'
import { describeDecodeError } from '#ceph/codec/error.ts'
import { decodeFrom } from '#ceph/codec/reader.ts'
import { CRYPTO_TYPE } from '#ceph/codec/type/crypto-type.ts'
import {
  entityAddr,
  msgr2Addr,
  portOf,
  printAddrvec,
  type EntityAddrvec,
} from '#ceph/codec/type/entity-addr.ts'
import { parseEntityName } from '#ceph/codec/type/entity-name.ts'
import { RELEASE, releaseOfName } from '#ceph/codec/type/release.ts'
import { utimeOfMs } from '#ceph/codec/type/utime.ts'
import { optionsForRelease } from '#ceph/config/option.ts'
import type { CipherPolicy } from '#ceph/map/mon-map/cipher-policy.ts'
import { initialMonMap, monInfo } from '#ceph/map/mon-map/edit.ts'
import { decodeMonMap, monMapBytes } from '#ceph/map/mon-map/mon-map.ts'
import { now } from '#io/os/clock.ts'
import { replaceFileSync } from '#io/os/replace-file.ts'
import { trySystemCall } from '#io/os/system-error.ts'
import { FIRST_MAP_FILE } from '../simulation/plan.ts'
import { inodeOf } from './control/launcher-socket.ts'
import { confValue, type Settings, withQuotes, withSettings } from './setting/settings.ts'

export interface LocalMonitor {
  readonly name: string
  /** The monitor's msgr v2 port. */
  readonly port: number
  readonly addrs: EntityAddrvec
  /** The monitor's data directory. */
  readonly directory: string
  readonly adminSocket: string
  readonly log: string
}

/** The paths of a cluster that daemons and clients need. */
export interface ClusterFiles {
  /** Absolute path of the cluster's directory. */
  readonly directory: string
  readonly conf: string
}

export interface LocalCluster extends ClusterFiles {
  readonly keyring: string
  readonly monmap: string
  readonly fsid: string
  readonly monitors: readonly LocalMonitor[]
}

/** Properties of a new cluster. */
export interface ClusterSpec {
  /** The value of `monclave_release`; undefined for the default. */
  readonly release: string | undefined
  /** Type of the cluster's keys, one of CRYPTO_TYPE. */
  readonly keyType: number
  /** Additional options by name, written to the cluster's ceph.conf. */
  readonly settings?: Settings
  /** Additional files for the cluster's directory, by name. */
  readonly files?: ReadonlyMap<string, Buffer>
  /** The cipher policy of the first monmap. Monclave's monitors derive it from the keys; Ceph's would allow the older type. */
  readonly ciphers?: CipherPolicy
}

export const MONITORS_MAX = 9
/** Start of the ephemeral port range: the system assigns these ports to outgoing connections, so they may be taken at any moment. */
export const PORT_END = 32_768

export const HOST = '127.0.0.1'
const UNUSED_MODULES =
  'alerts cephadm diskprediction_local influx insights k8sevents localpool restful rook selftest ' +
  'telegraf test_orchestrator zabbix'
const SECRET_MODE = 0o600
const DIRECTORY_MODE = 0o700
const ENTROPY_BYTES = 32

/** The cluster in `directory`; undefined when there is none yet. Errors: a message for the user. */
export const findCluster = (directory: string): E.Either<string, LocalCluster | undefined> => {
  const path = join(directory, 'monmap')
  if (!existsSync(path)) return E.right(undefined)
  const bytes = trySystemCall(() => readFileSync(path))
  if (E.isLeft(bytes)) return E.left(`${path}: ${bytes.left}`)
  return E.bimap(
    (error: Parameters<typeof describeDecodeError>[0]) => `${path}: ${describeDecodeError(error)}`,
    (map: ReturnType<typeof decodeMonMap>) => {
      const monitors = map.ranks.map((name) =>
        makeLocalMonitor(directory, name, map.mons.get(name)?.publicAddrs ?? []),
      )
      return makeLocalCluster(directory, map.fsid, monitors)
    },
  )(decodeFrom(decodeMonMap, bytes.right))
}

/** Options of `ceph-mon` that name the first maps. */
export const mkfsSources = ({ monmap, directory }: LocalCluster): readonly string[] => {
  const osdmap = join(directory, FIRST_MAP_FILE)
  return ['--monmap', monmap, ...(existsSync(osdmap) ? ['--osdmap', osdmap] : [])]
}

/** Options of `ceph-mon` with which a monitor of the cluster creates its data directory at its first start. */
export const mkfsOptions = (cluster: LocalCluster): readonly string[] => [
  '--monclave-mkfs',
  ...mkfsSources(cluster),
]

/**
 * Options for the monitors that serve a command or the library, whether or not their data is kept. They change only the default, so that
 * `ceph config set` can override them.
 */
export const TEST_OPTIONS: readonly string[] = ['--default-mon-allow-pool-delete=true']

/**
 * The defaults of Monclave's monitors in any local cluster. A test that injects one fault after another expects a fast failover each time,
 * and good health in between. A test also makes epochs faster than a real cluster should.
 */
export const LOCAL_DEFAULTS = ['--default-monclave-probation-max=1', '--default-monclave-limit-epochs=false']

const makeLocalCluster = (
  directory: string,
  fsid: string,
  monitors: readonly LocalMonitor[],
): LocalCluster => ({
  directory,
  conf: join(directory, 'ceph.conf'),
  keyring: join(directory, 'keyring'),
  monmap: join(directory, 'monmap'),
  fsid,
  monitors,
})

const makeLocalMonitor = (directory: string, name: string, addrs: EntityAddrvec): LocalMonitor => ({
  name,
  port: portOf(expectDefined(msgr2Addr(addrs), `a v2 address of mon.${name}`)),
  addrs,
  directory: join(directory, `mon.${name}`),
  adminSocket: join(directory, `ceph-mon.${name}.asok`),
  log: monitorLogPath(directory, name),
})

const monitorLogPath = (directory: string, name: string): string => join(directory, `mon.${name}.log`)

/** The names of the first `count` monitors: a, b, c. */
const firstNames = (count: number): readonly string[] =>
  Array.from({ length: count }, (_, i) => String.fromCharCode('a'.charCodeAt(0) + i))

/** The log files of the monitors of a new cluster. */
export const monitorLogPaths = (directory: string, count: number): readonly string[] =>
  firstNames(count).map((name) => monitorLogPath(directory, name))

/** Ports of a new cluster of `count` monitors: one each for msgr v2, then one each for msgr v1. */
export const portsOf = (count: number, port: number): readonly (readonly [v2: number, v1: number])[] =>
  Array.from({ length: count }, (_, i) => [port + i, port + count + i])

export const addrsOf = ([v2, v1]: readonly [v2: number, v1: number]): EntityAddrvec => [
  entityAddr('msgr2', HOST, v2),
  entityAddr('legacy', HOST, v1),
]

/** Creates the files of a new cluster of `count` monitors on the ports from `port` on. Errors: a message for the user. */
export const createCluster = (
  directory: string,
  count: number,
  port: number,
  kind: ClusterSpec = { release: undefined, keyType: CRYPTO_TYPE.aes },
): E.Either<string, LocalCluster> => {
  const ports = portsOf(count, port)
  const monitors = firstNames(count).map((name, i) =>
    makeLocalMonitor(directory, name, addrsOf(expectDefined(ports[i], `ports of mon.${name}`))),
  )
  const cluster = makeLocalCluster(directory, randomUUID(), monitors)
  const socketError = socketProblem(cluster)
  if (socketError !== undefined) return E.left(socketError)
  const writeResult = trySystemCall(() => writeCluster(cluster, kind))
  if (E.isRight(writeResult)) return E.right(cluster)
  // Remove the partial files; otherwise the next run would refuse the directory, as it is not empty.
  const extraFiles = [...(kind.files?.keys() ?? [])].map((name) => join(directory, name))
  for (const path of [cluster.conf, cluster.keyring, cluster.monmap, ...extraFiles])
    trySystemCall(() => rmSync(path, { force: true }))
  return E.left(`cannot write the cluster's files to ${directory}: ${writeResult.left}`)
}

/** The maximum length of a socket path: `sun_path` in sys/un.h has 108 bytes on Linux and 104 on macOS, including the final NUL. */
export const socketPathBytesMax = (platform: NodeJS.Platform): number => (platform === 'linux' ? 107 : 103)

/** Returns an error message if the path of a monitor's admin socket is too long. */
export const socketProblem = (
  { monitors }: LocalCluster,
  platform = process.platform,
): string | undefined => {
  const bytesMax = socketPathBytesMax(platform)
  const tooLong = monitors.find(({ adminSocket }) => Buffer.byteLength(adminSocket) > bytesMax)
  return tooLong === undefined
    ? undefined
    : `${tooLong.adminSocket} is too long for the path of a socket, which may have ${bytesMax} bytes; choose a directory with a shorter path (TMPDIR for a temporary cluster)`
}

/** False for the files of `monclave new`, whose monitors run on other machines. */
export const runsInItsDirectory = ({ conf }: ClusterFiles): boolean =>
  E.exists((text: string) => /^run[ _-]dir *=/m.test(text))(trySystemCall(() => readFileSync(conf, 'utf8')))

/** Whether the cluster's ceph.conf still names another directory that exists. */
export const isUnstartedCopy = (cluster: ClusterFiles): boolean => {
  const socket = confValue(cluster, 'admin_socket')
  const original = socket === undefined ? undefined : inodeOf(dirname(socket))
  return original !== undefined && original !== inodeOf(cluster.directory)
}

const MON_DATA = /^mon data = "?(.+)\/mon\.\$id"?$/m

/**
 * Updates the ceph.conf of a cluster that was moved or copied; otherwise its monitors would use the data in the former
 * directory. Returns the former directory, or undefined when the directory has not changed. Errors: a message for the user.
 */
export const relocateCluster = (
  cluster: LocalCluster,
  { allowsCustomMonData = false } = {},
): E.Either<string, string | undefined> => {
  const { conf, directory } = cluster
  const text = trySystemCall(() => readFileSync(conf, 'utf8'))
  if (E.isLeft(text)) return E.left(`${conf}: ${text.left}`)
  const previousDirectory = MON_DATA.exec(text.right)?.[1]
  if (previousDirectory === undefined)
    return allowsCustomMonData
      ? E.right(undefined)
      : E.left(`${conf} does not belong to a cluster of 'monclave run'; choose another directory`)
  if (previousDirectory === directory) {
    // A ceph.conf written by an earlier release may lack the quotes.
    const quotedConf = withQuotes(text.right)
    return quotedConf === text.right
      ? E.right(undefined)
      : E.as(
          trySystemCall(() => replaceFileSync(conf, quotedConf, { flush: true })),
          undefined,
        )
  }
  const socketError = socketProblem(cluster)
  if (socketError !== undefined) return E.left(socketError)
  const lines = text.right.split('\n').map((line) => {
    const [, name = '', , value = ''] = /^(.*?) = ("?)(.*)\2$/.exec(line) ?? []
    const isInside = value === previousDirectory || value.startsWith(`${previousDirectory}/`)
    return isInside ? `${name} = ${directory}${value.slice(previousDirectory.length)}` : line
  })
  return E.map(() => previousDirectory)(
    trySystemCall(() => replaceFileSync(conf, withQuotes(lines.join('\n')), { flush: true })),
  )
}

const writeCluster = (
  cluster: LocalCluster,
  { release, keyType, settings, files, ciphers }: ClusterSpec,
): void => {
  const time = utimeOfMs(now())
  const infos = cluster.monitors.map(({ name, addrs }) => monInfo(name, addrs))
  mkdirSync(dirname(cluster.directory), { recursive: true })
  if (!existsSync(cluster.directory)) mkdirSync(cluster.directory, { mode: DIRECTORY_MODE })
  // Ceph's daemons let everybody read their logs, so others are kept out of a directory that the user has created, too.
  const { uid, mode } = statSync(cluster.directory)
  if (uid === process.geteuid?.()) chmodSync(cluster.directory, mode & ~constants.S_IRWXO)
  writeFileSync(
    cluster.conf,
    withSettings(renderConf(cluster, release), [...releaseSetting(release), ...(settings ?? [])]),
  )
  writeFileSync(cluster.keyring, newKeyring(keyType), { mode: SECRET_MODE })
  for (const [name, bytes] of files ?? [])
    writeFileSync(join(cluster.directory, name), bytes, { mode: SECRET_MODE })
  // Written last: a directory with a monmap counts as a cluster.
  writeFileSync(
    cluster.monmap,
    monMapBytes({ ...initialMonMap(cluster.fsid, infos, time), ...(ciphers && { ciphers }) }),
  )
}

const releaseSetting = (release: string | undefined): readonly (readonly [string, string])[] =>
  release === undefined ? [] : [['monclave release', release]]

/** The release's default profile, whose chunks would need four hosts, with OSDs as its failure domain. */
const erasureProfile = (release = ''): string => {
  const options = optionsForRelease(releaseOfName(release) ?? RELEASE.pacific)
  return `${options.get('osd_pool_default_erasure_code_profile')?.default ?? ''} crush-failure-domain=osd`
}

const renderConf = ({ directory, fsid, monitors }: LocalCluster, release?: string): string => `[global]
fsid = ${fsid}
mon host = ${monitors.map(({ addrs }) => printAddrvec(addrs)).join(' ')}
keyring = ${directory}/keyring
run dir = ${directory}
admin socket = ${directory}/$cluster-$name.asok
log file = ${directory}/$name.log
mon cluster log file = ${directory}/$cluster.$id.log
mon data = ${directory}/mon.$id
mon backup path = ${directory}/backup/mon.$id
mgr data = ${directory}/mgr.$id
osd data = ${directory}/osd.$id
mds data = ${directory}/mds.$id
crash dir = ${directory}/crash
pid file = ${directory}/$name.pid

# All of it is on one machine, which has other things to do.
osd crush chooseleaf type = 0
osd pool default erasure code profile = ${erasureProfile(release)}
osd memory target = 1G
mds cache memory limit = 1G
mon data avail warn = 10
monclave data avail enough = 10G
mgr initial modules = iostat nfs
rgw thread pool size = 32

[mon.a]
# Each monitor writes the whole cluster log.
mon cluster log file = ${directory}/$cluster.log
[client]
# Clients of one name would compete for one socket.
admin socket =
[mgr]
public addr = ${HOST}
# A manager loads every module that it finds before it does anything. These serve systems that are not here, or tests.
mgr disabled modules = ${UNUSED_MODULES}
mgr stats period = 1
[osd]
public addr = ${HOST}
[mds]
public addr = ${HOST}
`

/** Generates keys for `mon.` and `client.admin`, and returns the keyring text. */
export const newKeyring = (keyType: number): string => {
  const entropy = randomBytes(ENTROPY_BYTES)
  const time = utimeOfMs(now())
  const entry = (text: string, caps: Readonly<Record<string, string>>): Parameters<typeof keyMapOf>[0] => [
    {
      name: expectDefined(parseEntityName(text), `the name ${text}`),
      auth: { key: generateKey(entropy, text, time, keyType), caps: capsMapOf(caps) },
    },
  ]
  const allowAll = 'allow *'
  return printKeyring(
    keyMapOf([
      ...entry('mon.', { mon: allowAll }),
      ...entry('client.admin', { mds: allowAll, mgr: allowAll, mon: allowAll, osd: allowAll }),
    ]),
  )
}
