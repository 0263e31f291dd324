/** What the clients of a local cluster's S3 gateway need. */
import * as E from 'fp-ts/lib/Either.js'
import { randomBytes } from 'node:crypto'
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { shellQuote } from '#base/shell-quote.ts'
import { replaceFileSync } from '#io/os/replace-file.ts'
import { trySystemCall } from '#io/os/system-error.ts'
import { findFreePortBase, checkPortsFree } from '../cluster-location.ts'
import { buildVariables, cephVariables, pathVariable, withoutOverrides } from '../environment.ts'
import { type ClusterFiles, HOST } from '../local-cluster.ts'
import { externalHosts, withPort } from './gateway-address.ts'
import { type GatewayOptions, MAIN_USER, mainUserId } from './gateway-options.ts'

/**
 * The variables that a client must not inherit, because the AWS JavaScript SDK prefers a profile to the keys in the environment.
 * An empty value is not enough: botocore would report a missing profile.
 * Source: @aws-sdk/credential-provider-node defaultProvider.js; botocore session.py get_scoped_config.
 */
const PROFILE_VARIABLES = ['AWS_PROFILE', 'AWS_DEFAULT_PROFILE']
/** The gateway refuses a request with another service's token. Rust's object_store sends even an empty one. */
const TOKEN_VARIABLES = ['AWS_SESSION_TOKEN', 'AWS_SECURITY_TOKEN']
const REMOVED_VARIABLES = [...PROFILE_VARIABLES, ...TOKEN_VARIABLES]
const DIRECT_HOSTS = '127.0.0.1,localhost'
export const JAVA_TRUST_STORE = 'bundle.jks'
const PROFILE = 'monclave'
/** The variables by which the AWS SDKs, OpenSSL and Go, Python's requests, curl and Node.js find certificate authorities. */
export const TRUST_VARIABLES = [
  'AWS_CA_BUNDLE',
  'SSL_CERT_FILE',
  'REQUESTS_CA_BUNDLE',
  'CURL_CA_BUNDLE',
  'NODE_EXTRA_CA_CERTS',
]
export const REGION = 'us-east-1'

type Located = Pick<ClusterFiles, 'directory'>
type Variables = Readonly<Record<string, string>>

export const gatewayFile = ({ directory }: Located): string => join(directory, 's3.env')

export const tlsFile = ({ directory }: Located, name: string): string => join(directory, 'tls', name)

const credentialsFile = ({ directory }: ClusterFiles): string => join(directory, 's3.credentials')

/** Whether the cluster has ever had a gateway. Like the other daemons, the gateway is then started with the cluster every time. */
export const hasGateway = (cluster: Located): boolean => existsSync(gatewayFile(cluster))

/** How a client reaches the gateway as its main user. */
export interface GatewayAccess {
  /** On loopback. */
  readonly url: string
  readonly address: string | undefined
  readonly hostname: string | undefined
  /** `NAME` or `TENANT$NAME`. */
  readonly user: string
  readonly accessKey: string
  readonly secretKey: string
  /** With TLS, the certificate of the cluster's authority, in PEM format. */
  readonly ca: string | undefined
}

type Endpoint = Omit<GatewayAccess, 'ca'>

/** A cluster, and the gateway that its launcher has started. */
export interface ServedCluster extends ClusterFiles {
  readonly gateway: GatewayAccess | undefined
}

/**
 * What the previous start has chosen, from the file `s3.env`. Only a start may use it: another gateway may have that address now. Undefined if
 * the cluster has had no gateway.
 */
export const previousGateway = (cluster: Located): Endpoint | undefined => {
  const text = hasGateway(cluster) ? readFileSync(gatewayFile(cluster), 'utf8') : ''
  // Reverses shellQuote.
  const valueOf = (name: string): string | undefined =>
    new RegExp(`^export ${name}=(.*)$`, 'm').exec(text)?.[1]?.replace(/'([^']*)'|\\(')/g, '$1$2')
  const url = valueOf('AWS_ENDPOINT_URL')
  if (url === undefined) return undefined
  return {
    url,
    address: valueOf('MONCLAVE_S3_ADDRESS'),
    hostname: valueOf('MONCLAVE_S3_HOSTNAME'),
    user: valueOf('MONCLAVE_S3_USER') ?? MAIN_USER,
    accessKey: valueOf('AWS_ACCESS_KEY_ID') ?? '',
    secretKey: valueOf('AWS_SECRET_ACCESS_KEY') ?? '',
  }
}

export const portOf = ({ url }: Endpoint): number => Number(url.split(':').at(-1))

export const hasTls = ({ url }: Endpoint): boolean => url.startsWith('https:')

const urlOf = (tls: boolean, host: string, port: number): string =>
  `${tls ? 'https' : 'http'}://${withPort(host, port)}`

/** For other clients, if the user has named an address or a host name. */
export const externalUrlOf = (gateway: Endpoint): string | undefined =>
  externalHosts(gateway).map((host) => urlOf(hasTls(gateway), host, portOf(gateway)))[0]

const gatewayVariables = (cluster: Located, gateway: Endpoint): Variables => {
  const { url, address, hostname } = gateway
  const external = externalUrlOf(gateway)
  return {
    MONCLAVE_S3_USER: gateway.user,
    AWS_ACCESS_KEY_ID: gateway.accessKey,
    AWS_SECRET_ACCESS_KEY: gateway.secretKey,
    AWS_ENDPOINT_URL: url,
    ...(address === undefined ? {} : { MONCLAVE_S3_ADDRESS: address }),
    ...(hostname === undefined ? {} : { MONCLAVE_S3_HOSTNAME: hostname }),
    ...(external === undefined ? {} : { MONCLAVE_S3_EXTERNAL_URL: external }),
    ...Object.fromEntries(
      hasTls(gateway) ? TRUST_VARIABLES.map((name) => [name, tlsFile(cluster, 'bundle.pem')]) : [],
    ),
    // Set the following variables too; otherwise the values in the user's environment would take precedence.
    AWS_ENDPOINT_URL_S3: url,
    AWS_ENDPOINT_URL_STS: url,
    AWS_ENDPOINT_URL_IAM: url,
    AWS_IGNORE_CONFIGURED_ENDPOINT_URLS: 'false',
    AWS_REGION: REGION,
    AWS_DEFAULT_REGION: REGION,
    // By default the AWS SDKs send a stream with a trailing checksum, which radosgw 16 refuses with HTTP 411.
    AWS_REQUEST_CHECKSUM_CALCULATION: 'when_required',
  }
}

/** Undefined without TLS. Java splits JAVA_TOOL_OPTIONS at blanks outside of quotes, and has no escape character. */
const javaTrustOption = (cluster: ClusterFiles, url: string): string | undefined => {
  const path = tlsFile(cluster, JAVA_TRUST_STORE).replace(/[\s']+|"/g, (text) =>
    text === '"' ? `'"'` : `"${text}"`,
  )
  return url.startsWith('https:') ? `-Djavax.net.ssl.trustStore=${path}` : undefined
}

/** Cancels the password of the user's own trust store. */
const NO_JAVA_PASSWORD = '-Djavax.net.ssl.trustStorePassword='

/** The gateway's variables, with those that extend the user's values. Clients differ in which spelling of `no_proxy` they prefer. */
const extendedVariables = (cluster: ServedCluster, inherited: NodeJS.ProcessEnv): Variables => {
  const { gateway } = cluster
  if (gateway === undefined) return {}
  const { no_proxy: lower = '', NO_PROXY: upper = '', JAVA_TOOL_OPTIONS: java = '' } = inherited
  // An asterisk means all hosts only if it stands alone.
  const direct = (hosts: string): string => (hosts === '*' ? hosts : `${hosts}${hosts && ','}${DIRECT_HOSTS}`)
  const trust = javaTrustOption(cluster, gateway.url)
  const password = java.includes(NO_JAVA_PASSWORD) ? NO_JAVA_PASSWORD : ''
  return {
    ...gatewayVariables(cluster, gateway),
    no_proxy: direct(lower || upper),
    NO_PROXY: direct(upper || lower),
    ...(trust === undefined ? {} : { JAVA_TOOL_OPTIONS: `${java} ${trust} ${password}`.trim() }),
  }
}

/** The shell commands that do the same as `commandVariables` does for the gateway. */
export const gatewayCommands = (cluster: ClusterFiles, gateway: Endpoint): readonly string[] => {
  const trust = javaTrustOption(cluster, gateway.url)
  const append = (name: string, separator: string, text: string): string =>
    `${name}="\${${name}:+$${name}${separator}}"${shellQuote(text)}`
  return [
    ...Object.entries(gatewayVariables(cluster, gateway)).map(
      ([name, value]) => `export ${name}=${shellQuote(value)}`,
    ),
    `unset ${REMOVED_VARIABLES.join(' ')}`,
    ': "${no_proxy:=${NO_PROXY-}}" "${NO_PROXY:=$no_proxy}"',
    ...['no_proxy', 'NO_PROXY'].map((name) => `[ "$${name}" = '*' ] || ${append(name, ',', DIRECT_HOSTS)}`),
    'export no_proxy NO_PROXY',
    ...(trust === undefined
      ? []
      : [
          append('JAVA_TOOL_OPTIONS', ' ', trust),
          `case $JAVA_TOOL_OPTIONS in *${NO_JAVA_PASSWORD}*) ${append('JAVA_TOOL_OPTIONS', ' ', NO_JAVA_PASSWORD)} ;; esac`,
          'export JAVA_TOOL_OPTIONS',
        ]),
  ]
}

/**
 * Returns the environment variables for a client of the cluster. The value is undefined for a variable that the client must not inherit.
 */
export const commandVariables = (
  cluster: ServedCluster,
  inherited = process.env,
): Readonly<Record<string, string | undefined>> => ({
  ...withoutOverrides(inherited),
  CEPH_CONF: cluster.conf,
  ...pathVariable(cluster, inherited),
  ...buildVariables(cluster, inherited),
  ...extendedVariables(cluster, inherited),
  ...Object.fromEntries(cluster.gateway ? REMOVED_VARIABLES.map((name) => [name, undefined]) : []),
})

/** Like `commandVariables`, for a caller that can only add variables to `inherited`: a profile named there is replaced by the gateway's. */
export const clientVariables = (cluster: ServedCluster, inherited = process.env): Variables => {
  const profiles = cluster.gateway ? PROFILE_VARIABLES.filter((name) => name in inherited) : []
  const tokens = cluster.gateway ? TOKEN_VARIABLES.filter((name) => name in inherited) : []
  return {
    ...cephVariables(cluster, inherited),
    ...extendedVariables(cluster, inherited),
    ...Object.fromEntries(tokens.map((name) => [name, ''])),
    ...Object.fromEntries(profiles.map((name) => [name, PROFILE])),
    ...(profiles.length === 0 ? {} : { AWS_SHARED_CREDENTIALS_FILE: credentialsFile(cluster) }),
  }
}

/** What `options` leave open is as at the previous start; the port only if it is still free. */
export const chooseEndpoint = async (cluster: ClusterFiles, options: GatewayOptions): Promise<Endpoint> => {
  const previous = previousGateway(cluster)
  const previousPort = previous === undefined ? 0 : portOf(previous)
  const isFree = previousPort > 0 && (await checkPortsFree([previousPort])) === undefined
  const { port = 0, tls = previous !== undefined && hasTls(previous) } = options
  const { address = previous?.address, hostname = previous?.hostname } = options
  const user = mainUserId(options, previous?.user)
  // A former main user keeps its keys.
  const keys = previous?.user === user ? previous : undefined
  return {
    url: urlOf(tls, HOST, port > 0 ? port : isFree ? previousPort : await findFreePortBase(1)),
    ...{ address, hostname, user },
    accessKey: options.accessKey ?? keys?.accessKey ?? randomBytes(10).toString('hex'),
    secretKey: options.secretKey ?? keys?.secretKey ?? randomBytes(20).toString('hex'),
  }
}

/** Writes the files with the gateway's address and keys, for shells, for AWS's SDKs, and for the next start. Errors: a message for the user. */
export const writeClientFiles = (cluster: ClusterFiles, gateway: Endpoint): E.Either<string, void> =>
  E.mapLeft((why: string) => `${gatewayFile(cluster)}: ${why}`)(
    trySystemCall(() => {
      const profile = `[${PROFILE}]\naws_access_key_id = ${gateway.accessKey}\naws_secret_access_key = ${gateway.secretKey}\n`
      // Replaced, because a copy with hard links shares these files with its original.
      replaceFileSync(credentialsFile(cluster), profile, { mode: 0o600 })
      replaceFileSync(gatewayFile(cluster), `${gatewayCommands(cluster, gateway).join('\n')}\n`, {
        mode: 0o600,
      })
    }),
  )

/** Gives the gateway of a copy another port than its original's, which `wantedPort` must not be either. Errors: a message for the user. */
export const moveGateway = async (
  cluster: ClusterFiles,
  wantedPort?: number,
): Promise<E.Either<string, void>> => {
  const original = previousGateway(cluster)
  if (original === undefined) return E.right(undefined)
  let port = portOf(original)
  if (port === wantedPort)
    return E.left(
      `${cluster.directory} is a copy, and port ${port} is that of its original's S3 gateway; choose another with --rgw-port (in the library: rgw.port), or leave it out`,
    )
  while (port === portOf(original)) port = await findFreePortBase(1)
  return writeClientFiles(cluster, { ...original, url: urlOf(hasTls(original), HOST, port) })
}
