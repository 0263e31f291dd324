/** What the clients of a local cluster's S3 gateway need. The file `s3.env` sets their environment variables, in shell syntax. */
import * as E from 'fp-ts/lib/Either.js'
import { randomBytes } from 'node:crypto'
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { shellQuote } from '../base/shell-quote.ts'
import { trySystemCall } from '../node/os/system-error.ts'
import { findFreePortBase, checkPortsFree } from './cluster-location.ts'
import { cephVariables, pathVariable, WITHOUT_OVERRIDES } from './environment.ts'
import type { GatewayOptions } from './gateway-options.ts'
import type { ClusterFiles } from './local-cluster.ts'

/**
 * The variables that a client must not inherit, because the AWS JavaScript SDK prefers a profile to the keys in the environment.
 * An empty value is not enough: botocore would report a missing profile.
 * Source: @aws-sdk/credential-provider-node defaultProvider.js; botocore session.py get_scoped_config.
 */
const PROFILE_VARIABLES = ['AWS_PROFILE', 'AWS_DEFAULT_PROFILE']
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

type Variables = Readonly<Record<string, string>>

export const gatewayFile = ({ directory }: ClusterFiles): string => join(directory, 's3.env')

export const tlsFile = ({ directory }: ClusterFiles, name: string): string => join(directory, 'tls', name)

const credentialsFile = ({ directory }: ClusterFiles): string => join(directory, 's3.credentials')

/** Whether the cluster has ever had a gateway. Like the other daemons, the gateway is then started with the cluster every time. */
export const hasGateway = (cluster: ClusterFiles): boolean => existsSync(gatewayFile(cluster))

const gatewayVariables = (cluster: ClusterFiles): Variables => {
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
export interface GatewayAccess {
  readonly url: string
  readonly accessKey: string
  readonly secretKey: string
  /** With TLS, the certificate of the cluster's authority, in PEM format. */
  readonly ca: string | undefined
}

/** Undefined if the cluster has no gateway. */
export const gatewayAccess = (cluster: ClusterFiles): GatewayAccess | undefined => {
  const {
    AWS_ENDPOINT_URL: url,
    AWS_ACCESS_KEY_ID: accessKey = '',
    AWS_SECRET_ACCESS_KEY: secretKey = '',
  } = gatewayVariables(cluster)
  if (url === undefined) return undefined
  const ca = trySystemCall(() => readFileSync(tlsFile(cluster, 'ca.pem'), 'utf8'))
  return { url, accessKey, secretKey, ca: url.startsWith('https:') && E.isRight(ca) ? ca.right : undefined }
}

/**
 * Returns the environment variables for a client of the cluster. The value is undefined for a variable that the client must not inherit.
 */
export const commandVariables = (cluster: ClusterFiles): Readonly<Record<string, string | undefined>> => ({
  ...WITHOUT_OVERRIDES,
  CEPH_CONF: cluster.conf,
  ...pathVariable(cluster, process.env),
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

/** What `options` leave open is as at the previous start; the port only if it is still free. */
const chooseVariables = async (cluster: ClusterFiles, options: GatewayOptions) => {
  const previous = gatewayAccess(cluster)
  const previousPort = Number(previous?.url.split(':').at(-1))
  const isFree = previousPort > 0 && (await checkPortsFree([previousPort])) === undefined
  const { port = 0, tls = previous?.url.startsWith('https:') === true } = options
  const url = `${tls ? 'https' : 'http'}://127.0.0.1:${port > 0 ? port : isFree ? previousPort : await findFreePortBase(1)}`
  return {
    AWS_ACCESS_KEY_ID: options.accessKey ?? previous?.accessKey ?? randomBytes(10).toString('hex'),
    AWS_SECRET_ACCESS_KEY: options.secretKey ?? previous?.secretKey ?? randomBytes(20).toString('hex'),
    AWS_ENDPOINT_URL: url,
    ...Object.fromEntries(tls ? TRUST_VARIABLES.map((name) => [name, tlsFile(cluster, 'bundle.pem')]) : []),
    // Set the following variables too; otherwise the values in the user's environment would take precedence.
    AWS_ENDPOINT_URL_S3: url,
    AWS_ENDPOINT_URL_STS: url,
    AWS_ENDPOINT_URL_IAM: url,
    AWS_IGNORE_CONFIGURED_ENDPOINT_URLS: 'false',
    AWS_SESSION_TOKEN: '',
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
  const lines = Object.entries(variables).map(([name, value]) => `export ${name}=${shellQuote(value)}\n`)
  const writeResult = trySystemCall(() => {
    const profile = `[${PROFILE}]\naws_access_key_id = ${id}\naws_secret_access_key = ${secret}\n`
    writeFileSync(credentialsFile(cluster), profile, { mode: 0o600 })
    writeFileSync(gatewayFile(cluster), `${lines.join('')}unset ${PROFILE_VARIABLES.join(' ')}\n`, {
      mode: 0o600,
    })
  })
  return E.isLeft(writeResult) ? E.left(`${gatewayFile(cluster)}: ${writeResult.left}`) : E.right(variables)
}
