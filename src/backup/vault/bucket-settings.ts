/**
 * Reads a bucket's connection settings from the environment or, failing that, from the profile in the AWS configuration files. The SDK's
 * default credential chain is not used, because it falls back to a cloud's metadata service.
 * Source: @smithy/core getEndpointUrlConfig.
 */
import { readFile } from 'node:fs/promises'
import { homedir } from 'node:os'
import { rootCertificates } from 'node:tls'
import { now } from '../../node/os/clock.ts'
import { rethrowWithPrefix } from '../errors.ts'
import { type AwsFile, readAwsFile, sectionOf } from './aws-file.ts'

type Environment = NodeJS.ProcessEnv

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

const valueOf = (env: Environment, ...names: readonly string[]): string | undefined =>
  findVariable(env, ...names)?.value

const findVariable = (env: Environment, ...names: readonly string[]): Setting | undefined =>
  names.map((source) => ({ source, value: env[source] ?? '' })).find(({ value }) => value !== '')

const readProfile = async (env: Environment) => {
  const home = valueOf(env, 'HOME') ?? homedir()
  const read = (variable: string, name: string): Promise<AwsFile> =>
    readAwsFile((valueOf(env, variable) ?? `~/.aws/${name}`).replace(/^~\//, () => `${home}/`))
  const [configFile, credentialsFile] = await Promise.all([
    read('AWS_CONFIG_FILE', 'config'),
    read('AWS_SHARED_CREDENTIALS_FILE', 'credentials'),
  ])
  const name = valueOf(env, 'AWS_PROFILE') ?? 'default'
  const config = sectionOf(configFile, `profile ${name}`, ...(name === 'default' ? [name] : [])) ?? {}
  const credentials = sectionOf(credentialsFile, name) ?? {}
  const setting = (key: string, values: Environment = { ...config, ...credentials }): Setting | undefined => {
    const value = values[key]
    return value === undefined ? undefined : { value, source: `${key} of the profile ${name}` }
  }
  return { name, configFile, credentialsFile, config, credentials, setting }
}

type Profile = Awaited<ReturnType<typeof readProfile>>

/**
 * Reads the credentials. They are marked as already expired, so that the SDK reloads them for each request: another program may renew the
 * session token.
 */
export const loadCredentials = async (env: Environment) => {
  const profile = valueOf(env, 'AWS_ACCESS_KEY_ID') === undefined ? await readProfile(env) : undefined
  const values =
    profile === undefined
      ? env
      : [profile.credentials, profile.config].find(
          (one) => valueOf(one, 'AWS_ACCESS_KEY_ID', 'aws_access_key_id') !== undefined,
        )
  const [accessKeyId, secretAccessKey, sessionToken] = [
    'AWS_ACCESS_KEY_ID',
    'AWS_SECRET_ACCESS_KEY',
    'AWS_SESSION_TOKEN',
  ].map((name) => valueOf(values ?? {}, name, name.toLowerCase()))
  if (accessKeyId === undefined || secretAccessKey === undefined) {
    const {
      name,
      credentialsFile: { path, error },
    } = profile ?? (await readProfile(env))
    throw new Error(
      `a bucket needs AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY in the environment, or keys under [${name}] in ${path}${error?.exists === true ? `: ${error.message}` : ''}`,
    )
  }
  return {
    accessKeyId,
    secretAccessKey,
    ...(sessionToken === undefined ? {} : { sessionToken }),
    expiration: new Date(now()),
  }
}

/** Keys and variables that may be meant to name the server of S3, unlike `use_fips_endpoint` or `sts.endpoint_url`. */
const ENDPOINT_NAME =
  /^(?:aws[\W_]?)?(?:s3(?:api)?[\W_]?)?end[\W_]?point(?:[\W_]?ur[il]s?)?(?:_s3)?(?:$|[^\w-])/i
const TO_CHOOSE =
  'name the server with AWS_ENDPOINT_URL, or choose Amazon with AWS_IGNORE_CONFIGURED_ENDPOINT_URLS=true'

/** Throws if the files or variables may name a server that has not been understood. */
const checkAmazonIsMeant = (env: Environment, profile: Profile): void => {
  const { name, configFile, credentialsFile, config, credentials } = profile
  const isMissing =
    valueOf(env, 'AWS_PROFILE') !== undefined && Object.keys({ ...config, ...credentials }).length === 0
  const names = [name, valueOf(env, 'AWS_PROFILE', 'AWS_DEFAULT_PROFILE'), profile.setting('services')?.value]
  const mayBeMeant = (section: string | undefined): boolean =>
    section === undefined ||
    isMissing ||
    names.some((one) => one?.toLowerCase() === section.replace(/^\S+ /, '').toLowerCase())
  for (const { path, lines, error } of [configFile, credentialsFile]) {
    if (error?.exists === true)
      throw new Error(
        `${path} may name the bucket's server, but cannot be read: ${error.message}; ${TO_CHOOSE}`,
      )
    const unread = lines.find(
      ({ section, key, value }) =>
        mayBeMeant(section) && ENDPOINT_NAME.test(key) && (value !== '' || !/^[\w.]+$/.test(key)),
    )
    if (unread !== undefined)
      throw new Error(
        `${path}:${unread.number} seems to name a server, but is not endpoint_url = URL of the profile ${name}; correct it, ${TO_CHOOSE}`,
      )
  }
  const hints = [
    ...(configFile.error !== undefined && valueOf(env, 'AWS_CONFIG_FILE') !== undefined
      ? [`AWS_CONFIG_FILE cannot be read: ${configFile.error.message}`]
      : []),
    ...(isMissing ? [`there is no profile ${name}`] : []),
    ...Object.keys(env).flatMap((one) =>
      ENDPOINT_NAME.test(one) && /aws|s3/i.test(one) && valueOf(env, one) !== undefined
        ? `the variable ${one} is not read`
        : [],
    ),
  ]
  if (hints.length > 0)
    throw new Error(`the bucket's server is not known: ${hints.join(', and ')}; ${TO_CHOOSE}`)
}

const profileEndpoint = (env: Environment, profile: Profile): Setting | undefined => {
  const ignored =
    findVariable(env, 'AWS_IGNORE_CONFIGURED_ENDPOINT_URLS') ??
    profile.setting('ignore_configured_endpoint_urls')
  if (ignored?.value.toLowerCase() === 'true') return undefined
  const services = profile.setting('services')
  const section = services === undefined ? {} : sectionOf(profile.configFile, `services ${services.value}`)
  if (section === undefined)
    throw new Error(
      `the profile ${profile.name} names [services ${services?.value ?? ''}], which is not in ${profile.configFile.path}`,
    )
  const endpoint =
    profile.setting('s3.endpoint_url', section) ??
    profile.setting('endpoint_url') ??
    profile.setting('s3.endpoint_url')
  if (endpoint === undefined) checkAmazonIsMeant(env, profile)
  return endpoint
}

const endpointOf = (env: Environment, profile: Profile): string | undefined => {
  const endpoint =
    findVariable(env, 'AWS_ENDPOINT_URL_S3', 'AWS_ENDPOINT_URL') ?? profileEndpoint(env, profile)
  if (endpoint !== undefined && !(/^https?:\/\//.test(endpoint.value) && URL.canParse(endpoint.value)))
    throw new Error(`${endpoint.source} is ${endpoint.value}, and not an address such as https://HOST`)
  return endpoint?.value
}

const isPathStyle = (env: Environment, profile: Profile, endpoint: string | undefined): boolean => {
  const style = findVariable(env, 'AWS_S3_ADDRESSING_STYLE') ?? profile.setting('s3.addressing_style')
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
const loadCaCertificates = async (
  env: Environment,
  profile: Profile,
): Promise<readonly string[] | undefined> => {
  const bundle = findVariable(env, 'AWS_CA_BUNDLE') ?? profile.setting('ca_bundle')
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
      (findVariable(env, 'AWS_REGION', 'AWS_DEFAULT_REGION') ?? profile.setting('region'))?.value ??
      'us-east-1',
    forcePathStyle: isPathStyle(env, profile, endpoint),
    authorities: endpoint?.startsWith('http:') === true ? undefined : await loadCaCertificates(env, profile),
  }
}
