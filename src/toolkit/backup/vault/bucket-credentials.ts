/** A bucket's keys. The SDK's default credential chain is not used, because it falls back to a cloud's metadata service. */
import { fromIni } from '@aws-sdk/credential-provider-ini'
import { getDefaultRoleAssumer, getDefaultRoleAssumerWithWebIdentity } from '@aws-sdk/nested-clients/sts'
import { NodeHttpHandler } from '@smithy/node-http-handler'
import { now } from '#io/os/clock.ts'
import { rethrowWithPrefix } from '../errors.ts'
import { type Profile, readProfile } from './aws-profile.ts'
import { handlerOptions } from './bucket-connection.ts'
import { type BucketSettings, loadCaCertificates, tokenServiceOf, valueOf } from './bucket-settings.ts'

type Server = Pick<BucketSettings, 'endpoint' | 'region'>
type Handle = NodeHttpHandler['handle']

const TIMEOUT_MS = 30_000

/** The SDK chooses the servers that issue keys, so the proxy is chosen for each request. */
const handlerOf = (env: NodeJS.ProcessEnv, profile: Profile, timeoutMs: number): NodeHttpHandler => {
  const handle: Handle = async (request, options) => {
    const { protocol, hostname, port } = request
    const server = new URL(`${protocol}//${hostname}:${port ?? ''}`)
    const authorities = protocol === 'https:' ? await loadCaCertificates(env, profile) : undefined
    return new NodeHttpHandler(handlerOptions(server, authorities, timeoutMs)).handle(request, options)
  }
  return Object.assign(new NodeHttpHandler(), { handle })
}

/** A role is assumed at the bucket's own server, unless a token service is configured. Single sign-on has its own region and servers. */
const fromProfile = (env: NodeJS.ProcessEnv, profile: Profile, bucket: Server, timeoutMs: number) => {
  const clientConfig = {
    defaultsMode: 'standard',
    requestHandler: handlerOf(env, profile, timeoutMs),
  } as const
  const endpoint = tokenServiceOf(env, profile) ?? bucket.endpoint
  const sts = {
    ...clientConfig,
    region: bucket.region,
    ...(endpoint === undefined ? { ignoreConfiguredEndpointUrls: true } : { endpoint }),
  }
  return fromIni({
    ...profile.init,
    clientConfig,
    roleAssumer: getDefaultRoleAssumer(sts),
    roleAssumerWithWebIdentity: getDefaultRoleAssumerWithWebIdentity(sts),
  })()
}

/**
 * The keys in the environment, or else those of the profile. Static keys are marked as expired, so that the SDK reloads them for each request:
 * another program may renew the session token.
 */
export const loadCredentials = async (env: NodeJS.ProcessEnv, bucket: Server, timeoutMs = TIMEOUT_MS) => {
  const [accessKeyId, secretAccessKey, sessionToken] = [
    'ACCESS_KEY_ID',
    'SECRET_ACCESS_KEY',
    'SESSION_TOKEN',
  ].map((name) => valueOf(env, `AWS_${name}`))
  const expiration = new Date(now())
  if (accessKeyId !== undefined && secretAccessKey !== undefined)
    return {
      accessKeyId,
      secretAccessKey,
      ...(sessionToken === undefined ? {} : { sessionToken }),
      expiration,
    }
  const profile = await readProfile(env)
  const { init, problems } = profile
  const needed = `a bucket needs AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY in the environment, or keys under [${init.profile}] in ${init.filepath}`
  if (accessKeyId !== undefined) throw new Error(needed)
  const credentials = await fromProfile(env, profile, bucket, timeoutMs).catch(
    rethrowWithPrefix([needed, ...problems].join('; ')),
  )
  return { expiration, ...credentials }
}
