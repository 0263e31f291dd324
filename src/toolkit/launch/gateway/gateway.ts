/** Runs radosgw in a local cluster, and creates its users and buckets. */
import * as E from 'fp-ts/lib/Either.js'
import * as TE from 'fp-ts/lib/TaskEither.js'
import type { ChildProcess } from 'node:child_process'
import { createHash } from 'node:crypto'
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { setTimeout as sleep } from 'node:timers/promises'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { describeSystemError, trySystemCall } from '#io/os/system-error.ts'
import { runQuorumCommand } from '#toolkit/client/ceph-command.ts'
import { type CephPrograms, startProgram } from '../ceph/ceph-programs.ts'
import { checkPortsFree } from '../cluster-location.ts'
import { awaitDaemon } from '../daemon/daemon-control.ts'
import type { ClusterFiles } from '../local-cluster.ts'
import { portProblemAt } from '../process/monitor-process.ts'
import { exitLogLines, type ProcessGroup } from '../process/process-group.ts'
import { addToList, isResetUnfinished, readList } from '../remembered-list.ts'
import { confValue } from '../setting/settings.ts'
import { prepareTls, type TlsFiles } from './certificates.ts'
import { gatewayDomains, hostNameProblem, listeningAddresses, withPort } from './gateway-address.ts'
import { createBuckets } from './gateway-buckets.ts'
import {
  chooseEndpoint,
  type GatewayAccess,
  hasTls,
  portOf,
  previousGateway,
  tlsFile,
  writeClientFiles,
} from './gateway-client.ts'
import { type GatewayOptions, type GatewayUser, parseUserId, userId } from './gateway-options.ts'
import { createGatewayPools, dropWatches } from './gateway-pools.ts'
import { askGateway } from './gateway-request.ts'
import {
  type Admin,
  restoreUser,
  type SavedUser,
  saveDomains,
  saveIdentity,
  saveKeys,
  STS_POLICY,
} from './gateway-users.ts'

const ENTITY = 'client.rgw'
const CAPS = ['mon', 'allow rw', 'mgr', 'allow rw', 'osd', 'allow rwx']
/**
 * The capabilities of the main user, by the release that has introduced them; an unknown one is an error.
 * Source: ceph src/rgw/rgw_common.cc RGWUserCaps::is_valid_cap_type.
 */
const USER_CAPS = [
  [RELEASE.pacific, 'users buckets metadata usage zone roles user-policy oidc-provider'],
  [RELEASE.reef, 'info ratelimit'],
  [RELEASE.tentacle, 'accounts'],
] as const
const WAIT_MS = 180_000
const STS_KEY_LENGTH = 16
/** The default of `rgw_user_max_buckets`. */
const MAX_BUCKETS = 1000

/** A gateway that has been started. */
export interface Gateway {
  readonly access: GatewayAccess
  /** Removes what keeps the main user from working. Errors: a message for the user. */
  readonly restoreUser: () => Promise<E.Either<string, void>>
}

export interface GatewayOwner {
  readonly cluster: ClusterFiles
  readonly group: ProcessGroup
  /** Set when the gateway's process is started. */
  gateway?: Gateway | undefined
}

const dataDirectory = ({ directory }: ClusterFiles): string => join(directory, 'rgw')

/** What `options` leave open is as at the previous start. */
const keptOptions = (cluster: ClusterFiles, options: GatewayOptions) => {
  const previous = previousGateway(cluster)
  const { tls = previous !== undefined && hasTls(previous) } = options
  const { address = previous?.address, hostname = previous?.hostname } = options
  return { previous, tls, address, hostname }
}

/** Begins to create the files for TLS, which needs no monitors; undefined without TLS. */
export const beginTls = (
  { root }: CephPrograms,
  cluster: ClusterFiles,
  options: GatewayOptions,
): TlsFiles | undefined => {
  const { tls, address, hostname } = keptOptions(cluster, options)
  return tls ? prepareTls(cluster, root, { address, hostname }, options.buckets) : undefined
}

/** Creates what the gateway needs, and returns its key and its address. Errors: a message for the user. */
const prepareGateway = async (
  cluster: ClusterFiles,
  options: GatewayOptions,
  tls: TlsFiles | undefined,
): Promise<E.Either<string, { readonly key: string; readonly access: GatewayAccess }>> => {
  const { previous, address, hostname } = keptOptions(cluster, options)
  const { port = 0, buckets = [] } = options
  // A bucket of an earlier start may not suit a new host name.
  const former = hostname === previous?.hostname ? E.right([]) : readList(cluster, 'buckets')
  const nameProblem = E.isLeft(former)
    ? former.left
    : hostNameProblem({ hostname }, [...former.right, ...buckets])
  if (nameProblem !== undefined) return E.left(nameProblem)
  const portError = port === 0 ? undefined : await checkPortsFree([port])
  if (portError !== undefined) return E.left(`the S3 gateway's ${portError}`)
  const addressError = address === undefined ? undefined : await portProblemAt(address, port)
  if (addressError !== undefined)
    return E.left(
      `the S3 gateway cannot listen at ${address ?? ''}: ${describeSystemError(addressError)}; choose another with --rgw-address (in the library: rgw.address)`,
    )
  const [key, ...others] = await Promise.all([
    runQuorumCommand(cluster.directory, ['auth', 'get-or-create', ENTITY, ...CAPS]),
    (previous === undefined ? createGatewayPools : dropWatches)(cluster),
    tls?.certificates ?? E.right(undefined),
  ])
  if (E.isLeft(key)) return key
  const failure = others.find(E.isLeft)
  if (failure !== undefined) return failure
  const ca = trySystemCall(() => {
    mkdirSync(dataDirectory(cluster), { recursive: true })
    writeFileSync(join(dataDirectory(cluster), 'keyring'), key.right, { mode: 0o600 })
    return tls && readFileSync(tlsFile(cluster, 'ca.pem'), 'utf8')
  })
  if (E.isLeft(ca)) return E.left(`${dataDirectory(cluster)}: ${ca.left}`)
  const access = { ...(await chooseEndpoint(cluster, options)), ca: ca.right }
  return E.as(writeClientFiles(cluster, access), { key: key.right, access })
}

const frontendOf = (access: GatewayAccess): string => {
  const endpoints = listeningAddresses(access).map((address) => withPort(address, portOf(access)))
  if (access.ca === undefined) return `beast ${endpoints.map((one) => `endpoint=${one}`).join(' ')}`
  // The option is split at blanks, which the directory's path may have. The gateway runs in that directory.
  const file = (name: string): string => tlsFile({ directory: '.' }, name)
  return `beast ${endpoints.map((one) => `ssl_endpoint=${one}`).join(' ')} ssl_certificate=${file('rgw.pem')} ssl_private_key=${file('rgw.key')}`
}

/** Returns the output of a process that has succeeded in time. */
const outputOf = async (
  group: ProcessGroup,
  log: string,
  child: ChildProcess,
  input: string,
): Promise<string | undefined> => {
  // The exit code tells if the process has not read its input.
  child.stdin?.on('error', () => undefined).end(input)
  const finished = Promise.all([
    group.run({ name: 'rgw.admin', log, child }),
    child.stdout === null ? '' : text(child.stdout),
  ])
  const [hasSucceeded, output] = await Promise.race([
    finished,
    sleep(WAIT_MS, [false, ''] as const, { ref: false }),
  ])
  return hasSucceeded ? output : undefined
}

const identityOf = (cluster: ClusterFiles): readonly string[] => [
  ...['-n', ENTITY, '-c', cluster.conf],
  ...['--keyring', join(dataDirectory(cluster), 'keyring')],
]

const commandOf = (
  cluster: ClusterFiles,
  frontend: string,
  domains: readonly string[],
): readonly string[] => [
  ...['radosgw', '-f', `--default-rgw-data=${dataDirectory(cluster)}`, '--rgw-frontends', frontend],
  '--default-rgw-s3-auth-use-sts=true',
  // The zonegroup is called `default`, and clients may name their region for a new bucket. Source: ceph src/rgw/rgw_op.cc RGWCreateBucket.
  '--default-rgw-relaxed-region-enforcement=true',
  ...(domains.length === 0 ? [] : [`--default-rgw-dns-name=${domains.join()}`]),
  // Ceph's defaults for other clients. The gateway's own allow only cephx and secure mode, which the cluster may have turned off.
  // Source: ceph src/rgw/rgw_main.cc main.
  ...['--default-ms-mon-client-mode=secure crc', '--default-auth-client-required=cephx, none'],
  // SSE-C also without TLS: the keys are those of a test.
  ...['--default-rgw-crypt-require-ssl=false', ...identityOf(cluster)],
]

const mainUserOf = (
  { release }: CephPrograms,
  cluster: ClusterFiles,
  access: GatewayAccess,
  options: GatewayOptions,
) => {
  const capTypes = USER_CAPS.flatMap(([since, names]) => (since <= release ? names.split(' ') : []))
  const caps = [...capTypes.map((cap) => `${cap}=*`), options.mainUser?.caps ?? ''].join(';')
  const maxBuckets = Number(confValue(cluster, 'rgw_user_max_buckets', 'client') ?? MAX_BUCKETS)
  return { ...options.mainUser, ...access, ...parseUserId(access.user), caps, capTypes, maxBuckets }
}

/** Starts the gateway, and returns once it serves requests. The OSDs may still be starting. Errors: a message for the user. */
export const startGateway = async (
  programs: CephPrograms,
  launcher: GatewayOwner,
  options: GatewayOptions,
  tls: TlsFiles | undefined,
): Promise<E.Either<string, GatewayAccess>> => {
  const { cluster, group } = launcher
  const log = join(cluster.directory, `${ENTITY}.log`)
  const failed = (what: string) => E.left([`${what}; from ${log}:`, ...exitLogLines(log)].join('\n  '))
  const mayHaveUser = previousGateway(cluster) !== undefined
  const prepared = await prepareGateway(cluster, options, tls)
  if (E.isLeft(prepared)) return prepared
  const { key, access } = prepared.right
  const place = { conf: cluster.conf, cwd: cluster.directory }
  const admin: Admin = (args, input = '') => {
    const command = ['radosgw-admin', ...args, ...identityOf(cluster)]
    return outputOf(group, log, startProgram(programs, command, log, { ...place, hasPipes: true }), input)
  }
  const completeUser = async (user: GatewayUser, saved: SavedUser | undefined) =>
    saved !== undefined && (await saveKeys(admin, user, saved))
      ? E.right(undefined)
      : failed(`the S3 user ${userId(user)} cannot be created`)
  const mainUser = mainUserOf(programs, cluster, access, options)
  // radosgw-admin must finish once before the gateway starts, since both would create the default zone.
  const savedMainUser = await saveIdentity(admin, mainUser, mayHaveUser)
  if (savedMainUser === undefined) return failed(`the S3 user ${access.user} cannot be created`)
  const domains = gatewayDomains(access)
  const takesList = programs.release >= RELEASE.tentacle
  if (!takesList && !(await saveDomains(admin, domains)))
    return failed("the gateway's host names cannot be set")
  const frontend = frontendOf(access)
  const command = commandOf(cluster, frontend, takesList ? domains : [])
  const stsKey = createHash('sha256').update(key).digest('hex').slice(0, STS_KEY_LENGTH)
  const secretOptions = [`--default-rgw-sts-key=${stsKey}`]
  launcher.gateway = {
    access,
    restoreUser: async () =>
      (await restoreUser(admin, access, mainUser))
        ? E.right(undefined)
        : failed(`the S3 user ${access.user} cannot be restored`),
  }
  group.keep({
    name: 'rgw',
    log,
    start: () => startProgram(programs, command, log, { ...place, secretOptions }),
    // Another gateway at that port would reply in its place, and that of a copy accepts the same keys.
    beforeRestart: async () => {
      const problem = await checkPortsFree([portOf(access)])
      return problem === undefined ? dropWatches(cluster) : E.left(`the S3 gateway's ${problem}`)
    },
  })
  const results = await Promise.all([
    // No request before the key is saved, so that the gateway does not cache the user without it.
    TE.flatMap(
      () => completeUser(mainUser, savedMainUser),
      () => () =>
        awaitDaemon({ ...cluster, gateway: access }, 'rgw', () => Promise.resolve(group.isRunning('rgw'))),
    )(),
    tls?.bundles ?? E.right(undefined),
    // For the status page: without a manager, the monitors have no other way to know the address.
    runQuorumCommand(cluster.directory, ['config', 'set', ENTITY, 'rgw_frontends', frontend]),
    ...(options.users ?? []).map(async (user) =>
      completeUser(user, await saveIdentity(admin, user, mayHaveUser)),
    ),
  ])
  const failure = results.find(E.isLeft)
  if (failure !== undefined) return failure
  // A refusal is no reason to stop: the user may have turned IAM off.
  await askGateway(access, 'POST', '/', { Action: 'PutUserPolicy', UserName: access.user, ...STS_POLICY })
  return E.as(await addBuckets(cluster, access, options), access)
}

/** Creates the buckets, unless a reset is about to, and remembers them. */
const addBuckets = async (cluster: ClusterFiles, access: GatewayAccess, { buckets = [] }: GatewayOptions) =>
  E.flatMap(await createBuckets(access, isResetUnfinished(cluster) ? [] : buckets), () =>
    addToList(cluster, 'buckets', buckets),
  )
