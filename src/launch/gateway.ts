/**
 * Runs radosgw in a local cluster, with one user. The file `s3.env` sets the environment variables that a client needs, in shell
 * syntax.
 */
import * as E from 'fp-ts/lib/Either.js'
import { randomBytes } from 'node:crypto'
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { get } from 'node:http'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { runQuorumCommand } from '../client/ceph-command.ts'
import { awakeMs } from '../node/os/clock.ts'
import { trySystemCall } from '../node/os/system-error.ts'
import { type CephPrograms, startProgram } from './ceph-programs.ts'
import { hasExited } from './child-process.ts'
import { findFreePortBase, checkPortsFree } from './cluster-location.ts'
import { cephVariables, WITHOUT_OVERRIDES } from './environment.ts'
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
 * The variables that a client must not inherit, because the AWS JavaScript SDK prefers a profile to the keys in the environment.
 * An empty value is not enough: botocore would report a missing profile.
 * Source: @aws-sdk/credential-provider-node defaultProvider.js; botocore session.py get_scoped_config.
 */
const PROFILE_VARIABLES = ['AWS_PROFILE', 'AWS_DEFAULT_PROFILE']
const PROFILE = 'monclave'
const WAIT_MS = 180_000
const POLL_MS = 100

type Variables = Readonly<Record<string, string>>

export const gatewayFile = ({ directory }: ClusterFiles): string => join(directory, 's3.env')

const credentialsFile = ({ directory }: ClusterFiles): string => join(directory, 's3.credentials')

/** Whether the cluster has ever had a gateway. Like the other daemons, the gateway is then started with the cluster every time. */
export const hasGateway = (cluster: ClusterFiles): boolean => existsSync(gatewayFile(cluster))

const gatewayVariables = (cluster: ClusterFiles): Variables => {
  const text = hasGateway(cluster) ? readFileSync(gatewayFile(cluster), 'utf8') : ''
  return Object.fromEntries(
    [...text.matchAll(/^export (\w+)=(.*)$/gm)].map(([, name = '', value = '']) => [name, value]),
  )
}

/**
 * Returns the environment variables for a client of the cluster. The value is undefined for a variable that the client must not inherit.
 */
export const commandVariables = (cluster: ClusterFiles): Readonly<Record<string, string | undefined>> => ({
  ...WITHOUT_OVERRIDES,
  CEPH_CONF: cluster.conf,
  ...gatewayVariables(cluster),
  ...Object.fromEntries(hasGateway(cluster) ? PROFILE_VARIABLES.map((name) => [name, undefined]) : []),
})

/** Like `commandVariables`, for a caller that can only add variables to `inherited`: a profile named there is replaced by the gateway's. */
export const clientVariables = (cluster: ClusterFiles, inherited = process.env): Variables => {
  const profiles = hasGateway(cluster) ? PROFILE_VARIABLES.filter((name) => name in inherited) : []
  return {
    ...cephVariables(cluster, inherited),
    ...gatewayVariables(cluster),
    ...Object.fromEntries(profiles.map((name) => [name, PROFILE])),
    ...(profiles.length === 0 ? {} : { AWS_SHARED_CREDENTIALS_FILE: credentialsFile(cluster) }),
  }
}

/** Reuses the keys of an earlier start, and also its port if that is free. */
const chooseVariables = async (cluster: ClusterFiles) => {
  const previousVariables = gatewayVariables(cluster)
  const port = Number(previousVariables['AWS_ENDPOINT_URL']?.split(':').at(-1))
  const isFree = port > 0 && (await checkPortsFree([port])) === undefined
  const url = `http://127.0.0.1:${isFree ? port : await findFreePortBase(1)}`
  return {
    AWS_ACCESS_KEY_ID: previousVariables['AWS_ACCESS_KEY_ID'] ?? randomBytes(10).toString('hex'),
    AWS_SECRET_ACCESS_KEY: previousVariables['AWS_SECRET_ACCESS_KEY'] ?? randomBytes(20).toString('hex'),
    AWS_ENDPOINT_URL: url,
    // Set the following variables too; otherwise the values in the user's environment would take precedence.
    AWS_ENDPOINT_URL_S3: url,
    AWS_IGNORE_CONFIGURED_ENDPOINT_URLS: 'false',
    AWS_SESSION_TOKEN: '',
    AWS_REGION: 'us-east-1',
    AWS_DEFAULT_REGION: 'us-east-1',
    // By default the AWS SDKs send a stream with a trailing checksum, which radosgw 16 refuses with HTTP 411.
    AWS_REQUEST_CHECKSUM_CALCULATION: 'when_required',
  }
}

/** Writes the files from which clients get the gateway's address and keys, and returns the variables. Errors: a message for the user. */
export const writeClientFiles = async (cluster: ClusterFiles) => {
  const variables = await chooseVariables(cluster)
  const { AWS_ACCESS_KEY_ID: id, AWS_SECRET_ACCESS_KEY: secret } = variables
  const lines = Object.entries(variables).map(([name, value]) => `export ${name}=${value}\n`)
  const writeResult = trySystemCall(() => {
    const profile = `[${PROFILE}]\naws_access_key_id = ${id}\naws_secret_access_key = ${secret}\n`
    writeFileSync(credentialsFile(cluster), profile, { mode: 0o600 })
    writeFileSync(gatewayFile(cluster), `${lines.join('')}unset ${PROFILE_VARIABLES.join(' ')}\n`, {
      mode: 0o600,
    })
  })
  return E.isLeft(writeResult) ? E.left(`${gatewayFile(cluster)}: ${writeResult.left}`) : E.right(variables)
}

const isServing = (url: string): Promise<boolean> =>
  new Promise((resolve) => {
    get(url, { agent: false, signal: AbortSignal.timeout(WAIT_MS) }, (reply) =>
      resolve(reply.resume().statusCode === 200),
    ).on('error', () => resolve(false))
  })

/** Starts the gateway and returns its URL once it serves requests. The OSDs may still be starting. Errors: a message for the user. */
export const startGateway = async (
  programs: CephPrograms,
  cluster: ClusterFiles,
  group: ProcessGroup,
): Promise<E.Either<string, string>> => {
  const [dataDirectory, log] = [join(cluster.directory, 'rgw'), join(cluster.directory, `${ENTITY}.log`)]
  const mayHaveUser = hasGateway(cluster)
  const [key, pools] = await Promise.all([
    runQuorumCommand(cluster.directory, ['auth', 'get-or-create', ENTITY, ...CAPS]),
    createPools(
      cluster,
      POOLS.map((pool) => `default.rgw.${pool}:rgw`),
      1,
    ),
  ])
  if (E.isLeft(key)) return key
  if (E.isLeft(pools)) return pools
  const writeResult = trySystemCall(() => {
    mkdirSync(dataDirectory, { recursive: true })
    writeFileSync(join(dataDirectory, 'keyring'), key.right, { mode: 0o600 })
  })
  if (E.isLeft(writeResult)) return E.left(`${dataDirectory}: ${writeResult.left}`)
  const variables = await writeClientFiles(cluster)
  if (E.isLeft(variables)) return variables
  const start = (...command: readonly string[]) => ({
    name: 'rgw',
    log,
    child: startProgram(
      programs,
      [...command, '-n', ENTITY, '-c', cluster.conf, '--keyring', join(dataDirectory, 'keyring')],
      log,
      cluster.conf,
    ),
  })
  const startFailure = () =>
    E.left([`the S3 gateway has not started; from ${log}:`, ...exitLogLines(log)].join('\n  '))
  const { AWS_ENDPOINT_URL: url, AWS_ACCESS_KEY_ID: id, AWS_SECRET_ACCESS_KEY: secret } = variables.right
  const deadlineMs = awakeMs() + WAIT_MS
  const userArgs = ['--uid=test', '--display-name=test', `--access-key=${id}`, `--secret-key=${secret}`]
  const runUserCommand = (verb: string): Promise<boolean> =>
    Promise.race([
      group.run(start('radosgw-admin', 'user', verb, ...userArgs)),
      sleep(WAIT_MS, false, { ref: false }),
    ])
  // radosgw-admin must finish before the gateway starts, since both would create the default zone.
  const [likelyVerb, fallbackVerb] = mayHaveUser
    ? (['modify', 'create'] as const)
    : (['create', 'modify'] as const)
  if (!(await runUserCommand(likelyVerb)) && !(await runUserCommand(fallbackVerb))) return startFailure()
  const gateway = start(
    'radosgw',
    '-f',
    '--rgw-data',
    dataDirectory,
    '--rgw-frontends',
    `beast endpoint=${new URL(url).host}`,
  )
  group.add(gateway)
  while (!hasExited(gateway.child) && awakeMs() < deadlineMs) {
    if (await isServing(url)) return E.right(url)
    await sleep(POLL_MS)
  }
  return startFailure()
}
