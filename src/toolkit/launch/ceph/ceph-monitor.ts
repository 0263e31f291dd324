/** Ceph's own monitor in place of Monclave's, as a control: a test that fails with both does not fail because of Monclave's. */
import * as E from 'fp-ts/lib/Either.js'
import type { ChildProcess } from 'node:child_process'
import { chmodSync, existsSync, mkdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { CRYPTO_TYPE } from '#ceph/codec/type/crypto-type.ts'
import { optionNameOf } from '#ceph/config/conf-file.ts'
import { NEW_CIPHERS } from '#ceph/map/mon-map/cipher-policy.ts'
import { trySystemCall } from '#io/os/system-error.ts'
import { type ClusterSpec, type LocalCluster, type LocalMonitor, mkfsSources } from '../local-cluster.ts'
import { runForOutput } from '../process/child-process.ts'
import type { Settings } from '../setting/settings.ts'
import { type CephPrograms, startProgram } from './ceph-programs.ts'
import { invocationOf } from './ceph-root.ts'

/** Where Ceph's monitor is installed. */
export type CephMonitor = Pick<CephPrograms, 'root'>

/** An empty file in the directory of a cluster that was created with Ceph's monitors. */
const CEPH_MON_FILE = 'monclave.ceph-mon'

const DIRECTORY_MODE = 0o700

export const forCephMon = (kind: ClusterSpec): ClusterSpec => ({
  ...kind,
  files: new Map([...(kind.files ?? []), [CEPH_MON_FILE, Buffer.alloc(0)]]),
  ...(kind.keyType === CRYPTO_TYPE.aes256k ? { ciphers: NEW_CIPHERS } : {}),
})

export const needsMonclave = (what: string): string =>
  `${what} needs Monclave’s monitor, and this cluster runs Ceph’s, because of --ceph-mon (in the library: cephMon)`

/**
 * Whether the cluster in `directory` runs Ceph's monitors. `features` are the user's options that only Monclave's have, by name. Errors: a
 * message for the user.
 */
export const usesCephMon = (
  directory: string,
  wanted: boolean | undefined,
  settings: Settings,
  features: readonly string[],
): E.Either<string, boolean> => {
  const isNew = !existsSync(join(directory, 'monmap'))
  const isUsed = isNew ? wanted === true : existsSync(join(directory, CEPH_MON_FILE))
  if ((wanted ?? isUsed) !== isUsed)
    return E.left(
      `the cluster in ${directory} keeps ${isUsed ? 'Ceph’s' : 'Monclave’s'} monitors; leave --ceph-mon (in the library: cephMon) out, or create another cluster in a different directory`,
    )
  const options = settings
    .map(([name]) => optionNameOf(name))
    .filter((name) => /^monclave_(?!release$)/.test(name))
  const [feature] = [...features, ...options.map((name) => `the option ${name}`)]
  return isUsed && feature !== undefined ? E.left(needsMonclave(feature)) : E.right(isUsed)
}

const commandOf = ({ conf }: LocalCluster, { name }: LocalMonitor): readonly string[] => [
  'ceph-mon',
  '-i',
  name,
  '-c',
  conf,
]

/** Like `runMonitorTool`. */
export const runCephMonitorTool = (
  { root }: CephMonitor,
  cluster: LocalCluster,
  monitor: LocalMonitor,
  options: readonly string[],
): Promise<E.Either<string, string>> => {
  const { command, variables } = invocationOf(root, [...commandOf(cluster, monitor), ...options])
  return runForOutput(command, { variables, cwd: '/' })
}

/** Creates the stores that are missing. All get a private directory, because Ceph lets everybody read their files. Errors: a message for the user. */
export const createCephMonitors = async (
  program: CephMonitor,
  cluster: LocalCluster,
): Promise<E.Either<string, unknown>> => {
  for (const { directory } of cluster.monitors) {
    const hidden = trySystemCall(() => {
      mkdirSync(directory, { recursive: true, mode: DIRECTORY_MODE })
      chmodSync(directory, DIRECTORY_MODE)
    })
    if (E.isLeft(hidden)) return E.left(`${directory}: ${hidden.left}`)
  }
  const missing = cluster.monitors.filter(({ directory }) => !existsSync(join(directory, 'store.db')))
  const results = missing.map(async (monitor) => {
    const options = ['--mkfs', '--keyring', cluster.keyring, ...mkfsSources(cluster)]
    const created = await runCephMonitorTool(program, cluster, monitor, options)
    if (E.isLeft(created)) trySystemCall(() => rmSync(monitor.directory, { recursive: true, force: true }))
    return E.mapLeft((why: string) => `mon.${monitor.name} could not be created: ${why}`)(created)
  })
  return (await Promise.all(results)).find(E.isLeft) ?? E.right(undefined)
}

export const startCephMonitor = (
  program: CephMonitor,
  cluster: LocalCluster,
  monitor: LocalMonitor,
  options: readonly string[],
): ChildProcess =>
  startProgram(
    program,
    [...commandOf(cluster, monitor), '-f', '--default-err-to-stderr=false', ...options],
    monitor.log,
    {
      conf: cluster.conf,
    },
  )
