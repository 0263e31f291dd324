/**
 * Reads a bucket's connection settings from the environment or, failing that, from the profile in the AWS configuration files.
 * Source: @smithy/core getEndpointUrlConfig.
 */
import { readFile } from 'node:fs/promises'
import { rootCertificates } from 'node:tls'
import { rethrowWithPrefix } from '../errors.ts'
import { type Profile, readProfile } from './aws-profile.ts'

type Environment = NodeJS.ProcessEnv

const DEFAULT_REGION = 'us-east-1'

export interface BucketSettings {
  readonly bucket: string
  /** The key prefix of the vault's objects: empty, or ending with a slash. */
  readonly prefix: string
  /** The endpoint URL; undefined for Amazon S3. */
  readonly endpoint: string | undefined
  readonly region: string
  readonly forcePathStyle: boolean
  /** The trusted CA certificates, in PEM format; undefined for the defaults of Node.js. */
  readonly authorities: readonly string[] | undefined
}

interface Setting {
  readonly value: string
  /** Where the value came from, for error messages: the environment variable, or the key and its profile. */
  readonly source: string
}

export const valueOf = (env: Environment, ...names: readonly string[]): string | undefined =>
  findVariable(env, ...names)?.value

const findVariable = (env: Environment, ...names: readonly string[]): Setting | undefined =>
  names.map((source) => ({ source, value: env[source] ?? '' })).find(({ value }) => value !== '')

const settingOf = ({ init, sections }: Profile, key: string, section = init.profile): Setting | undefined => {
  const value = sections[section]?.[key]
  return value === undefined ? undefined : { value, source: `${key} of the profile ${init.profile}` }
}

/** Variables that may be meant to name the server of S3. */
const ENDPOINT_VARIABLE = /^(?:aws_?(?:s3_?)?|s3_?)end_?point(?:_?ur[il]s?)?(?:_s3)?$/i

const ignoresEndpoints = (env: Environment, profile: Profile): boolean =>
  (
    findVariable(env, 'AWS_IGNORE_CONFIGURED_ENDPOINT_URLS') ??
    settingOf(profile, 'ignore_configured_endpoint_urls')
  )?.value.toLowerCase() === 'true'

/** The server at which a role is assumed, if one is configured. */
export const tokenServiceOf = (env: Environment, profile: Profile): string | undefined => {
  const services = `services.${settingOf(profile, 'services')?.value ?? ''}`
  const general =
    findVariable(env, 'AWS_ENDPOINT_URL') ??
    settingOf(profile, 'sts.endpoint_url', services) ??
    settingOf(profile, 'endpoint_url')
  return valueOf(env, 'AWS_ENDPOINT_URL_STS') ?? (ignoresEndpoints(env, profile) ? undefined : general?.value)
}

/** Undefined for Amazon, which is chosen only if nothing suggests another server. */
const profileEndpoint = (env: Environment, profile: Profile): Setting | undefined => {
  if (ignoresEndpoints(env, profile)) return undefined
  const services = settingOf(profile, 'services')?.value
  if (services !== undefined && profile.sections[`services.${services}`] === undefined)
    throw new Error(
      `the profile ${profile.init.profile} names [services ${services}], which is not in ${profile.init.configFilepath}`,
    )
  const endpoint =
    settingOf(profile, 's3.endpoint_url', `services.${services ?? ''}`) ??
    settingOf(profile, 'endpoint_url') ??
    settingOf(profile, 's3.endpoint_url')
  const unread = Object.keys(env).filter(
    (name) => ENDPOINT_VARIABLE.test(name) && valueOf(env, name) !== undefined,
  )
  const problems = [...profile.problems, ...unread.map((name) => `the variable ${name} is not read`)]
  if (endpoint !== undefined || problems.length === 0) return endpoint
  throw new Error(
    `the bucket's server is not known: ${problems.join(', and ')}; name the server with AWS_ENDPOINT_URL, or choose Amazon with AWS_IGNORE_CONFIGURED_ENDPOINT_URLS=true`,
  )
}

const endpointOf = (env: Environment, profile: Profile): string | undefined => {
  const endpoint =
    findVariable(env, 'AWS_ENDPOINT_URL_S3', 'AWS_ENDPOINT_URL') ?? profileEndpoint(env, profile)
  if (endpoint !== undefined && !(/^https?:\/\//.test(endpoint.value) && URL.canParse(endpoint.value)))
    throw new Error(`${endpoint.source} is ${endpoint.value}, and not an address such as https://HOST`)
  return endpoint?.value
}

const isPathStyle = (env: Environment, profile: Profile, endpoint: string | undefined): boolean => {
  const style = findVariable(env, 'AWS_S3_ADDRESSING_STYLE') ?? settingOf(profile, 's3.addressing_style')
  if (style === undefined || style.value === 'auto') return endpoint !== undefined
  if (style.value !== 'path' && style.value !== 'virtual')
    throw new Error(`${style.source} is ${style.value}, and neither path nor virtual`)
  return style.value === 'path'
}

const readBundle = async ({ source, value }: Setting): Promise<string> => {
  const text = await readFile(value, 'utf8').catch(rethrowWithPrefix(`${source} cannot be read`))
  if (!text.includes('CERTIFICATE-----'))
    throw new Error(`${source} is ${value}, which has no certificate in PEM format`)
  return text
}

/**
 * Returns the CA certificates to trust, or undefined for the default. An explicit list replaces the default, so the result also includes
 * Node.js's root certificates and NODE_EXTRA_CA_CERTS.
 */
export const loadCaCertificates = async (
  env: Environment,
  profile: Profile,
): Promise<readonly string[] | undefined> => {
  const bundle = findVariable(env, 'AWS_CA_BUNDLE') ?? settingOf(profile, 'ca_bundle')
  if (bundle === undefined && valueOf(env, 'SSL_CERT_FILE') === undefined) return undefined
  // These variables are also set for other programs, so a missing file is not an error.
  const systemBundles = ['SSL_CERT_FILE', 'NODE_EXTRA_CA_CERTS']
    .flatMap((name) => valueOf(env, name) ?? [])
    .map((file) => readFile(file, 'utf8').catch(() => ''))
  const texts = await Promise.all([...systemBundles, ...(bundle === undefined ? [] : [readBundle(bundle)])])
  return [...rootCertificates, ...texts.filter((text) => text !== '')]
}

export const bucketSettings = async (location: string, env: Environment): Promise<BucketSettings> => {
  const url = URL.canParse(location) ? new URL(location) : undefined
  const isS3 = url?.protocol === 's3:'
  const path = `${isS3 ? url.host : ''}${url?.pathname ?? ''}`
  const [bucket, ...parts] = path.split('/').filter((part) => part !== '')
  if (url === undefined || bucket === undefined || !/^[\w./-]+$/.test(path))
    throw new Error(
      `${location} is not s3://BUCKET/PATH or https://HOST/BUCKET/PATH, with only letters, digits and . _ - in the path`,
    )
  const profile = await readProfile(env)
  const endpoint = isS3 ? endpointOf(env, profile) : url.origin
  return {
    bucket,
    prefix: parts.map((part) => `${part}/`).join(''),
    endpoint,
    region:
      (findVariable(env, 'AWS_REGION', 'AWS_DEFAULT_REGION') ?? settingOf(profile, 'region'))?.value ??
      DEFAULT_REGION,
    forcePathStyle: isPathStyle(env, profile, endpoint),
    authorities: endpoint?.startsWith('http:') === true ? undefined : await loadCaCertificates(env, profile),
  }
}
