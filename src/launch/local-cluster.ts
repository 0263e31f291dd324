/**
 * A cluster of monitors on this machine, as files in one folder. `monclave run` creates them the first time and uses them
 * again every time after.
 *
 *   ceph.conf   for monitors and clients        mon.a, mon.b, …   the data folders
 *   keyring     `mon.` and `client.admin`       mon.a.log, …      their logs
 *   monmap      the monitors                    ceph-mon.a.asok   their admin sockets, while they run
 */
import * as E from 'fp-ts/lib/Either.js'
import { randomBytes, randomUUID } from 'node:crypto'
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { generateKey } from '../auth/crypto-key.ts'
import { capsMapOf, keyMapOf } from '../auth/entity-auth.ts'
import { printKeyring } from '../auth/keyring.ts'
import { known } from '../base/assert.ts'
import { describeDecodeError } from '../codec/error.ts'
import { decodeFrom } from '../codec/reader.ts'
import { entityAddr, msgr2Addr, portOf, printAddrvec, type EntityAddrvec } from '../codec/type/entity-addr.ts'
import { CRYPTO_TYPE } from '../codec/type/crypto-type.ts'
import { parseEntityName } from '../codec/type/entity-name.ts'
import { utimeOfMs } from '../codec/type/utime.ts'
import { initialMonMap, monInfo } from '../map/mon-map/edit.ts'
import { decodeMonMap, monMapBytes } from '../map/mon-map/mon-map.ts'
import { now } from '../node/os/clock.ts'
import { systemError } from '../node/os/system-error.ts'
import { type Settings, withSettings } from './settings.ts'

export interface LocalMonitor {
  readonly name: string
  /** Where it listens for msgr v2. */
  readonly port: number
  readonly addrs: EntityAddrvec
  /** Its data folder. */
  readonly folder: string
  readonly adminSocket: string
  readonly log: string
}

/** What daemons and clients need to know of a cluster. */
export interface ClusterFiles {
  /** Absolute. */
  readonly folder: string
  readonly conf: string
}

export interface LocalCluster extends ClusterFiles {
  readonly keyring: string
  readonly monmap: string
  readonly fsid: string
  readonly monitors: readonly LocalMonitor[]
}

/** Properties of a new cluster. */
export interface ClusterKind {
  /** A name of monclave_release; undefined for its default. */
  readonly release: string | undefined
  /** Type of its keys, one of CRYPTO_TYPE. */
  readonly keyType: number
  /** Further options by name, written to its ceph.conf. */
  readonly settings?: Settings
}

export const MONITORS_MAX = 9
/** The system gives ports from here on to outgoing connections, so they may be taken at any moment. */
export const PORT_END = 32_768

const HOST = '127.0.0.1'
const UNUSED_MODULES =
  'alerts cephadm diskprediction_local influx insights k8sevents localpool restful rook selftest ' +
  'telegraf test_orchestrator zabbix'
const SECRET_MODE = 0o600
const FOLDER_MODE = 0o700
const ENTROPY_BYTES = 32
// sockaddr_un has room for 108 bytes, the last of which is 0.
const SOCKET_PATH_BYTES_MAX = 107

/** The cluster in `folder`; undefined when there is none yet. Errors: a sentence. */
export const findCluster = (folder: string): E.Either<string, LocalCluster | undefined> => {
  const path = join(folder, 'monmap')
  if (!existsSync(path)) return E.right(undefined)
  const bytes = systemError(() => readFileSync(path))
  if (E.isLeft(bytes)) return E.left(`${path}: ${bytes.left}`)
  return E.bimap(
    (error: Parameters<typeof describeDecodeError>[0]) => `${path}: ${describeDecodeError(error)}`,
    (map: ReturnType<typeof decodeMonMap>) => {
      const monitors = map.ranks.map((name) => monitorIn(folder, name, map.mons.get(name)?.publicAddrs ?? []))
      return clusterIn(folder, map.fsid, monitors)
    },
  )(decodeFrom(decodeMonMap, bytes.right))
}

/** Options of `ceph-mon` with which a monitor of the cluster creates its data folder at its first start. */
export const creationOptions = ({ monmap }: LocalCluster): readonly string[] => [
  '--monclave-mkfs',
  '--monmap',
  monmap,
]

/** For the monitors of a temporary cluster. As a default, `ceph config set` can change it. */
export const TEMPORARY_OPTIONS: readonly string[] = ['--default-mon-allow-pool-delete=true']

const clusterIn = (folder: string, fsid: string, monitors: readonly LocalMonitor[]): LocalCluster => ({
  folder,
  conf: join(folder, 'ceph.conf'),
  keyring: join(folder, 'keyring'),
  monmap: join(folder, 'monmap'),
  fsid,
  monitors,
})

const monitorIn = (folder: string, name: string, addrs: EntityAddrvec): LocalMonitor => ({
  name,
  port: portOf(known(msgr2Addr(addrs), `a v2 address of mon.${name}`)),
  addrs,
  folder: join(folder, `mon.${name}`),
  adminSocket: join(folder, `ceph-mon.${name}.asok`),
  log: logIn(folder, name),
})

const logIn = (folder: string, name: string): string => join(folder, `mon.${name}.log`)

/** The names of the first `count` monitors: a, b, c. */
const firstNames = (count: number): readonly string[] =>
  Array.from({ length: count }, (_, i) => String.fromCharCode('a'.charCodeAt(0) + i))

/** The log files of the monitors of a new cluster. */
export const logsOf = (folder: string, count: number): readonly string[] =>
  firstNames(count).map((name) => logIn(folder, name))

/** Ports of a new cluster of `count` monitors: one each for msgr v2, then one each for the legacy protocol. */
export const portsOf = (count: number, port: number): readonly (readonly [v2: number, v1: number])[] =>
  Array.from({ length: count }, (_, i) => [port + i, port + count + i])

/** Makes the files of a new cluster of `count` monitors on the ports from `port` on. Errors: a sentence. */
export const createCluster = (
  folder: string,
  count: number,
  port: number,
  kind: ClusterKind = { release: undefined, keyType: CRYPTO_TYPE.aes },
): E.Either<string, LocalCluster> => {
  const ports = portsOf(count, port)
  const monitors = firstNames(count).map((name, i) => {
    const [v2, v1] = known(ports[i], `ports of mon.${name}`)
    return monitorIn(folder, name, [entityAddr('msgr2', HOST, v2), entityAddr('legacy', HOST, v1)])
  })
  const cluster = clusterIn(folder, randomUUID(), monitors)
  const wrong = socketProblem(cluster)
  if (wrong !== undefined) return E.left(wrong)
  const written = systemError(() => writeCluster(cluster, kind))
  if (E.isRight(written)) return E.right(cluster)
  // Otherwise the next run would refuse the folder, as it is not empty.
  for (const path of [cluster.conf, cluster.keyring, cluster.monmap])
    systemError(() => rmSync(path, { force: true }))
  return E.left(`cannot write the cluster's files to ${folder}: ${written.left}`)
}

const socketProblem = ({ monitors }: LocalCluster): string | undefined => {
  const tooLong = monitors.find(({ adminSocket }) => Buffer.byteLength(adminSocket) > SOCKET_PATH_BYTES_MAX)
  return tooLong === undefined
    ? undefined
    : `${tooLong.adminSocket} is too long for the path of a socket; choose a folder with a shorter path`
}

const MON_DATA = /^mon data = (.+)\/mon\.\$id$/m

/**
 * Updates the ceph.conf of a cluster that was moved or copied; otherwise its monitors would use the data in the former
 * folder. Gives the former folder; undefined when the folder has not changed. Errors: a sentence.
 */
export const settleCluster = (cluster: LocalCluster): E.Either<string, string | undefined> => {
  const { conf, folder } = cluster
  const text = systemError(() => readFileSync(conf, 'utf8'))
  if (E.isLeft(text)) return E.left(`${conf}: ${text.left}`)
  const former = MON_DATA.exec(text.right)?.[1]
  if (former === undefined)
    return E.left(`${conf} does not belong to a cluster of 'monclave run'; choose another folder`)
  if (former === folder) return E.right(undefined)
  const wrong = socketProblem(cluster)
  if (wrong !== undefined) return E.left(wrong)
  const lines = text.right.split('\n').map((line) => {
    const [name = '', value = ''] = line.split(' = ', 2)
    const isInside = value === former || value.startsWith(`${former}/`)
    return isInside ? `${name} = ${folder}${value.slice(former.length)}` : line
  })
  return E.map(() => former)(systemError(() => writeFileSync(conf, lines.join('\n'))))
}

const writeCluster = (cluster: LocalCluster, { release, keyType, settings }: ClusterKind): void => {
  const time = utimeOfMs(now())
  const infos = cluster.monitors.map(({ name, addrs }) => monInfo(name, addrs))
  mkdirSync(dirname(cluster.folder), { recursive: true })
  if (!existsSync(cluster.folder)) mkdirSync(cluster.folder, { mode: FOLDER_MODE })
  writeFileSync(
    cluster.conf,
    withSettings(confOf(cluster), [...releaseSetting(release), ...(settings ?? [])]),
  )
  writeFileSync(cluster.keyring, newKeyring(keyType), { mode: SECRET_MODE })
  // Written last: a folder with a monmap counts as a cluster.
  writeFileSync(cluster.monmap, monMapBytes(initialMonMap(cluster.fsid, infos, time)))
}

const releaseSetting = (release: string | undefined): readonly (readonly [string, string])[] =>
  release === undefined ? [] : [['monclave release', release]]

/** As its ceph.conf lists them. */
export const disabledModules = ({ conf }: ClusterFiles): string =>
  /^mgr.disabled.modules = (.*)$/m.exec(readFileSync(conf, 'utf8'))?.[1] ?? ''

const confOf = ({ folder, fsid, monitors }: LocalCluster): string => `[global]
fsid = ${fsid}
mon host = ${monitors.map(({ addrs }) => printAddrvec(addrs)).join(' ')}
keyring = ${folder}/keyring
run dir = ${folder}
admin socket = ${folder}/$cluster-$name.asok
log file = ${folder}/$name.log
mon cluster log file = ${folder}/$cluster.$id.log
mon data = ${folder}/mon.$id
mon backup path = ${folder}/backup/mon.$id
mgr data = ${folder}/mgr.$id
osd data = ${folder}/osd.$id
mds data = ${folder}/mds.$id
crash dir = ${folder}/crash
pid file = ${folder}/$name.pid

# All of it is on one machine, which has other things to do.
osd crush chooseleaf type = 0
osd memory target = 1G
mds cache memory limit = 1G
mon data avail warn = 10
monclave data avail enough = 10G
mgr initial modules = iostat nfs
rgw thread pool size = 32

[mon.a]
# Each monitor writes the whole cluster log.
mon cluster log file = ${folder}/$cluster.log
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

/** New keys of a cluster's monitors and of its first client, as the text of a keyring. */
export const newKeyring = (keyType: number): string => {
  const entropy = randomBytes(ENTROPY_BYTES)
  const time = utimeOfMs(now())
  const entry = (text: string, caps: Readonly<Record<string, string>>): Parameters<typeof keyMapOf>[0] => [
    {
      name: known(parseEntityName(text), `the name ${text}`),
      auth: { key: generateKey(entropy, text, time, keyType), caps: capsMapOf(caps) },
    },
  ]
  const all = 'allow *'
  return printKeyring(
    keyMapOf([
      ...entry('mon.', { mon: all }),
      ...entry('client.admin', { mds: all, mgr: all, mon: all, osd: all }),
    ]),
  )
}
