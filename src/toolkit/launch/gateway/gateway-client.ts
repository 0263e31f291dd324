/** What the clients of a local cluster's S3 gateway need. The file `s3.env` sets their environment variables, in shell syntax. */
import * as E from 'fp-ts/lib/Either.js'
import { randomBytes } from 'node:crypto'
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { shellQuote } from '#base/shell-quote.ts'
import { trySystemCall } from '#io/os/system-error.ts'
import { findFreePortBase, checkPortsFree } from '../cluster-location.ts'
import { buildVariables, cephVariables, pathVariable, withoutOverrides } from '../environment.ts'
import { type ClusterFiles, HOST } from '../local-cluster.ts'
import { externalHosts, type GatewayAddress, withPort } from './gateway-address.ts'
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

const gatewayVariables = (cluster: Located): Variables => {
  const text = hasGateway(cluster) ? readFileSync(gatewayFile(cluster), 'utf8') : ''
  return Object.fromEntries(
    [...text.matchAll(/^export (\w+)=(.*)$/gm)].map(([, name = '', value = '']) => [
      name,
      // Reverses shellQuote.
      value.replace(/'([^']*)'|\\(')/g, '$1$2'),
    ]),
  )
}

/** How a client reaches the gateway as its main user. */
export interface GatewayAccess extends GatewayAddress {
  /** On loopback. */
  readonly url: string
  /** For other clients, if the user has named an address or a host name. */
  readonly externalUrl: string | undefined
  /** `NAME` or `TENANT$NAME`. */
  readonly user: string
  readonly accessKey: string
  readonly secretKey: string
  /** With TLS, the certificate of the cluster's authority, in PEM format. */
  readonly ca: string | undefined
}

/** Undefined if the cluster has no gateway. */
export const gatewayAccess = (cluster: Located): GatewayAccess | undefined => {
  const {
    AWS_ENDPOINT_URL: url,
    MONCLAVE_S3_USER: user = MAIN_USER,
    MONCLAVE_S3_ADDRESS: address,
    MONCLAVE_S3_HOSTNAME: hostname,
    MONCLAVE_S3_EXTERNAL_URL: externalUrl,
    AWS_ACCESS_KEY_ID: accessKey = '',
    AWS_SECRET_ACCESS_KEY: secretKey = '',
  } = gatewayVariables(cluster)
  if (url === undefined) return undefined
  const ca = trySystemCall(() => readFileSync(tlsFile(cluster, 'ca.pem'), 'utf8'))
  return {
    url,
    externalUrl,
    address,
    hostname,
    user,
    accessKey,
    secretKey,
    ca: url.startsWith('https:') && E.isRight(ca) ? ca.right : undefined,
  }
}

export const portOf = ({ url }: GatewayAccess): number => Number(url.split(':').at(-1))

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
const extendedVariables = (cluster: ClusterFiles, inherited: NodeJS.ProcessEnv): Variables => {
  const variables = gatewayVariables(cluster)
  const url = variables['AWS_ENDPOINT_URL']
  if (url === undefined) return variables
  const { no_proxy: lower = '', NO_PROXY: upper = '', JAVA_TOOL_OPTIONS: java = '' } = inherited
  // An asterisk means all hosts only if it stands alone.
  const direct = (hosts: string): string => (hosts === '*' ? hosts : `${hosts}${hosts && ','}${DIRECT_HOSTS}`)
  const trust = javaTrustOption(cluster, url)
  const password = java.includes(NO_JAVA_PASSWORD) ? NO_JAVA_PASSWORD : ''
  return {
    ...variables,
    no_proxy: direct(lower || upper),
    NO_PROXY: direct(upper || lower),
    ...(trust === undefined ? {} : { JAVA_TOOL_OPTIONS: `${java} ${trust} ${password}`.trim() }),
  }
}

/** The lines of `s3.env` that extend the user's values as `extendedVariables` does. */
const extendingLines = (cluster: ClusterFiles, url: string): readonly string[] => {
  const trust = javaTrustOption(cluster, url)
  const append = (name: string, separator: string, text: string): string =>
    `${name}="\${${name}:+$${name}${separator}}"${shellQuote(text)}`
  return [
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
  cluster: ClusterFiles,
  inherited = process.env,
): Readonly<Record<string, string | undefined>> => ({
  ...withoutOverrides(inherited),
  CEPH_CONF: cluster.conf,
  ...pathVariable(cluster, inherited),
  ...buildVariables(cluster, inherited),
  ...extendedVariables(cluster, inherited),
  ...Object.fromEntries(hasGateway(cluster) ? REMOVED_VARIABLES.map((name) => [name, undefined]) : []),
})

/** Like `commandVariables`, for a caller that can only add variables to `inherited`: a profile named there is replaced by the gateway's. */
export const clientVariables = (cluster: ClusterFiles, inherited = process.env): Variables => {
  const profiles = hasGateway(cluster) ? PROFILE_VARIABLES.filter((name) => name in inherited) : []
  const tokens = hasGateway(cluster) ? TOKEN_VARIABLES.filter((name) => name in inherited) : []
  return {
    ...cephVariables(cluster, inherited),
    ...extendedVariables(cluster, inherited),
    ...Object.fromEntries(tokens.map((name) => [name, ''])),
    ...Object.fromEntries(profiles.map((name) => [name, PROFILE])),
    ...(profiles.length === 0 ? {} : { AWS_SHARED_CREDENTIALS_FILE: credentialsFile(cluster) }),
  }
}

/** What `options` leave open is as at the previous start; the port only if it is still free. */
const chooseVariables = async (cluster: ClusterFiles, options: GatewayOptions) => {
  const previous = gatewayAccess(cluster)
  const previousPort = previous === undefined ? 0 : portOf(previous)
  const isFree = previousPort > 0 && (await checkPortsFree([previousPort])) === undefined
  const { port = 0, tls = previous?.url.startsWith('https:') === true } = options
  const { address = previous?.address, hostname = previous?.hostname } = options
  const chosenPort = port > 0 ? port : isFree ? previousPort : await findFreePortBase(1)
  const urlAt = (host: string): string => `${tls ? 'https' : 'http'}://${withPort(host, chosenPort)}`
  const url = urlAt(HOST)
  const [external] = externalHosts({ address, hostname })
  const user = mainUserId(options, previous?.user)
  // A former main user keeps its keys.
  const keys = previous?.user === user ? previous : undefined
  return {
    MONCLAVE_S3_USER: user,
    AWS_ACCESS_KEY_ID: options.accessKey ?? keys?.accessKey ?? randomBytes(10).toString('hex'),
    AWS_SECRET_ACCESS_KEY: options.secretKey ?? keys?.secretKey ?? randomBytes(20).toString('hex'),
    AWS_ENDPOINT_URL: url,
    ...(address === undefined ? {} : { MONCLAVE_S3_ADDRESS: address }),
    ...(hostname === undefined ? {} : { MONCLAVE_S3_HOSTNAME: hostname }),
    ...(external === undefined ? {} : { MONCLAVE_S3_EXTERNAL_URL: urlAt(external) }),
    ...Object.fromEntries(tls ? TRUST_VARIABLES.map((name) => [name, tlsFile(cluster, 'bundle.pem')]) : []),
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

/** Writes the files from which clients get the gateway's address and keys, and returns the variables. Errors: a message for the user. */
export const writeClientFiles = async (cluster: ClusterFiles, options: GatewayOptions = {}) => {
  const variables = await chooseVariables(cluster, options)
  const { AWS_ACCESS_KEY_ID: id, AWS_SECRET_ACCESS_KEY: secret } = variables
  const lines = [
    ...Object.entries(variables).map(([name, value]) => `export ${name}=${shellQuote(value)}`),
    `unset ${REMOVED_VARIABLES.join(' ')}`,
    ...extendingLines(cluster, variables.AWS_ENDPOINT_URL),
  ]
  const writeResult = trySystemCall(() => {
    const profile = `[${PROFILE}]\naws_access_key_id = ${id}\naws_secret_access_key = ${secret}\n`
    writeFileSync(credentialsFile(cluster), profile, { mode: 0o600 })
    writeFileSync(gatewayFile(cluster), `${lines.join('\n')}\n`, { mode: 0o600 })
  })
  return E.isLeft(writeResult) ? E.left(`${gatewayFile(cluster)}: ${writeResult.left}`) : E.right(variables)
}
