/** Runs radosgw in a local cluster, and creates its users and buckets. */
import * as E from 'fp-ts/lib/Either.js'
import { createHash } from 'node:crypto'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { expectDefined } from '../base/assert.ts'
import { runQuorumCommand } from '../client/ceph-command.ts'
import { RELEASE } from '../codec/type/release.ts'
import { trySystemCall } from '../node/os/system-error.ts'
import { type CephPrograms, startProgram } from './ceph-programs.ts'
import { prepareTls } from './certificates.ts'
import { checkPortsFree } from './cluster-location.ts'
import { awaitDaemon } from './daemon-control.ts'
import { type GatewayAccess, gatewayAccess, tlsFile, writeClientFiles } from './gateway-client.ts'
import { type GatewayOptions, type GatewayUser, parseUserId, userId } from './gateway-options.ts'
import { askGateway } from './gateway-request.ts'
import type { ClusterFiles } from './local-cluster.ts'
import { createPools } from './pools.ts'
import { exitLogLines, type ProcessGroup } from './process-group.ts'

const ENTITY = 'client.rgw'
const CAPS = ['mon', 'allow rw', 'mgr', 'allow rw', 'osd', 'allow rwx']
/**
 * Pools that are created in advance, as the gateway would create them one by one. `.rgw.root` is left to the gateway: newer releases refuse
 * a name with a leading dot in `osd pool create`.
 */
const POOLS = ['log', 'control', 'meta', 'buckets.index', 'buckets.data', 'buckets.non-ec']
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

const dataDirectory = ({ directory }: ClusterFiles): string => join(directory, 'rgw')

/** Creates what the gateway needs, and returns its key. Errors: a message for the user. */
const prepareGateway = async (
  { root }: CephPrograms,
  cluster: ClusterFiles,
  options: GatewayOptions,
): Promise<E.Either<string, string>> => {
  const { port = 0, tls = gatewayAccess(cluster)?.url.startsWith('https:') === true } = options
  const portError = port === 0 ? undefined : await checkPortsFree([port])
  if (portError !== undefined) return E.left(`the S3 gateway's ${portError}`)
  const pools = POOLS.map((pool) => `default.rgw.${pool}:rgw`)
  const [key, ...others] = await Promise.all([
    runQuorumCommand(cluster.directory, ['auth', 'get-or-create', ENTITY, ...CAPS]),
    createPools(cluster, pools, 1),
    tls ? prepareTls(cluster, root) : E.right(undefined),
  ])
  if (E.isLeft(key)) return key
  const failure = others.find(E.isLeft)
  if (failure !== undefined) return failure
  const writeResult = trySystemCall(() => {
    mkdirSync(dataDirectory(cluster), { recursive: true })
    writeFileSync(join(dataDirectory(cluster), 'keyring'), key.right, { mode: 0o600 })
  })
  if (E.isLeft(writeResult)) return E.left(`${dataDirectory(cluster)}: ${writeResult.left}`)
  return E.as(await writeClientFiles(cluster, options), key.right)
}

const frontendOf = ({ url, ca }: GatewayAccess): string => {
  const address = url.replace(/^.*\/\//, '')
  if (ca === undefined) return `beast endpoint=${address}`
  // The option is split at blanks, which the directory's path may have. The gateway runs in that directory.
  const file = (name: string): string => tlsFile({ directory: '.' }, name)
  return `beast ssl_endpoint=${address} ssl_certificate=${file('rgw.pem')} ssl_private_key=${file('rgw.key')}`
}

/** Creates or updates a user with radosgw-admin. Not through the admin API: release 20 takes a + in a key for a blank. */
const saveUserWith = async (
  admin: (...args: readonly string[]) => Promise<boolean>,
  user: GatewayUser,
  mayExist: boolean,
): Promise<boolean> => {
  const { name, displayName, email, caps = '', accessKey, secretKey } = user
  const uid = `--uid=${userId(user)}`
  const args = [
    uid,
    `--access-key=${accessKey}`,
    `--secret-key=${secretKey}`,
    ...(email === undefined ? [] : [`--email=${email}`]),
  ]
  const capsList = caps.split(';').filter((cap) => cap.trim() !== '')
  const capsArgs = capsList.length === 0 ? [] : [`--caps=${capsList.join(';')}`]
  const renamed = displayName === undefined ? [] : [`--display-name=${displayName}`]
  return mayExist && (await admin('user', 'modify', ...args, ...renamed))
    ? capsArgs.length === 0 || admin('caps', 'add', uid, ...capsArgs)
    : admin('user', 'create', ...args, `--display-name=${displayName ?? name}`, ...capsArgs)
}

/** Starts the gateway and returns its URL once it serves requests. The OSDs may still be starting. Errors: a message for the user. */
export const startGateway = async (
  programs: CephPrograms,
  cluster: ClusterFiles,
  group: ProcessGroup,
  options: GatewayOptions,
): Promise<E.Either<string, string>> => {
  const log = join(cluster.directory, `${ENTITY}.log`)
  const mayHaveUser = gatewayAccess(cluster) !== undefined
  const key = await prepareGateway(programs, cluster, options)
  if (E.isLeft(key)) return key
  const access = expectDefined(gatewayAccess(cluster), 'the address of the gateway')
  const identity = ['-n', ENTITY, '-c', cluster.conf, '--keyring', join(dataDirectory(cluster), 'keyring')]
  const start = (...command: readonly string[]) =>
    startProgram(programs, [...command, ...identity], log, cluster.conf, cluster.directory)
  const admin = (...args: readonly string[]): Promise<boolean> =>
    Promise.race([
      group.run({ name: 'rgw.admin', log, child: start('radosgw-admin', ...args) }),
      sleep(WAIT_MS, false, { ref: false }),
    ])
  const caps = USER_CAPS.flatMap(([release, names]) => (release <= programs.release ? names.split(' ') : []))
  const saveUser = async (user: GatewayUser) =>
    (await saveUserWith(admin, user, mayHaveUser))
      ? E.right(undefined)
      : E.left(
          [`the S3 user ${userId(user)} cannot be created; from ${log}:`, ...exitLogLines(log)].join('\n  '),
        )
  const mainCaps = [...caps.map((cap) => `${cap}=*`), options.mainUser?.caps ?? ''].join(';')
  // radosgw-admin must finish before the gateway starts, since both would create the default zone.
  const mainUser = await saveUser({
    ...options.mainUser,
    ...access,
    ...parseUserId(access.user),
    caps: mainCaps,
  })
  if (E.isLeft(mainUser)) return mainUser
  const frontend = frontendOf(access)
  const stsKey = createHash('sha256').update(key.right).digest('hex').slice(0, STS_KEY_LENGTH)
  const args = [
    ...['-f', `--default-rgw-data=${dataDirectory(cluster)}`, '--rgw-frontends', frontend],
    ...['--default-rgw-s3-auth-use-sts=true', `--default-rgw-sts-key=${stsKey}`],
    // Ceph's defaults for other clients. The gateway's own allow only cephx and secure mode, which the cluster may have turned off.
    // Source: ceph src/rgw/rgw_main.cc main.
    ...['--default-ms-mon-client-mode=secure crc', '--default-auth-client-required=cephx, none'],
    // SSE-C also without TLS: the keys do not leave this machine.
    '--default-rgw-crypt-require-ssl=false',
  ]
  group.keep({ name: 'rgw', log, start: () => start('radosgw', ...args) })
  const results = await Promise.all([
    awaitDaemon(cluster, 'rgw', () => Promise.resolve(group.isRunning('rgw'))),
    // For the status page: without a manager, the monitors have no other way to know the address.
    runQuorumCommand(cluster.directory, ['config', 'set', ENTITY, 'rgw_frontends', frontend]),
    ...(options.users ?? []).map((user) => saveUser(user)),
  ])
  return results.find(E.isLeft) ?? E.as(await prepareMainUser(access, options.buckets ?? []), access.url)
}

/** Lets the main user get session tokens, and creates the buckets that it lacks. Errors: a message for the user. */
const prepareMainUser = async (
  access: GatewayAccess,
  buckets: readonly string[],
): Promise<E.Either<string, unknown>> => {
  const statement = { Effect: 'Allow', Action: 'sts:GetSessionToken', Resource: '*' }
  const policy = {
    ...{ Action: 'PutUserPolicy', UserName: access.user, PolicyName: 'monclave-sts' },
    PolicyDocument: JSON.stringify({ Version: '2012-10-17', Statement: [statement] }),
  }
  // A refusal is no reason to stop: the user may have turned IAM off. Source: ceph doc/radosgw/STSLite.rst.
  await askGateway(access, 'POST', '/', policy)
  for (const name of buckets) {
    const found = await askGateway(access, 'HEAD', `/${name}`)
    const created = E.isRight(found) ? found : await askGateway(access, 'PUT', `/${name}`)
    if (E.isLeft(created)) return E.left(`the bucket ${name} cannot be created: ${created.left}`)
  }
  return E.right(undefined)
}
