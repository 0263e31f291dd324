/** What a user can choose for the S3 gateway of a local cluster. */
import { isIP } from 'node:net'
import { hostNameProblem } from './gateway-address.ts'

/** Who an S3 user is. */
export interface GatewayIdentity {
  readonly name: string
  /** Users of different tenants have separate names and buckets. */
  readonly tenant?: string | undefined
  /** By default the name. */
  readonly displayName?: string | undefined
  readonly email?: string | undefined
  /** Capabilities for the admin API and IAM, as for radosgw-admin: `users=read;buckets=*`. They are added to those that the user has. */
  readonly caps?: string | undefined
}

export interface GatewayUser extends GatewayIdentity {
  readonly accessKey: string
  readonly secretKey: string
}

/** A cluster in a permanent directory keeps all of these for its next start. */
export interface GatewayOptions {
  /** By default a free one. */
  readonly port?: number | undefined
  /** An IP address of this machine at which the gateway listens besides 127.0.0.1, or `0.0.0.0` for all. Others can then connect. */
  readonly address?: string | undefined
  /** The name or IP address by which those clients know the machine, such as `host.docker.internal`. The certificate covers it. */
  readonly hostname?: string | undefined
  /** Whether to serve HTTPS, with a certificate authority that is made for the cluster. */
  readonly tls?: boolean | undefined
  /** The user whose keys clients get, and who may also use the admin API and IAM; by default `test`. */
  readonly mainUser?: Partial<GatewayIdentity> | undefined
  /** The keys of the main user; by default random ones. */
  readonly accessKey?: string | undefined
  readonly secretKey?: string | undefined
  /** Buckets to create for the main user. */
  readonly buckets?: readonly string[] | undefined
  /** Further users, by default without capabilities. */
  readonly users?: readonly GatewayUser[] | undefined
}

export const MAIN_USER = 'test'

/** How Ceph names a user. Source: ceph doc/radosgw/multitenancy.rst. */
export const userId = ({ name, tenant = '' }: GatewayIdentity): string =>
  tenant === '' ? name : `${tenant}$${name}`

export const parseUserId = (id: string): GatewayIdentity => {
  const at = id.indexOf('$')
  return at < 0 ? { name: id } : { tenant: id.slice(0, at), name: id.slice(at + 1) }
}

/** `former` is the main user of the cluster's previous start. */
export const mainUserId = (
  { mainUser: { name, tenant } = {} }: GatewayOptions,
  former = MAIN_USER,
): string =>
  name === undefined && tenant === undefined
    ? former
    : userId({ name: name ?? parseUserId(former).name, tenant })

const PORT_MAX = 65_535
/** Source: ceph doc/radosgw/s3/bucketops.rst. The gateway checks the other rules. */
const BUCKET = /^[\w.-]+$/
/** Signatures separate an access key from its neighbours by other characters. */
const NAME = /^\w[\w.@+=-]*$/
/** Source: ceph src/rgw/rgw_user.cc rgw_validate_tenant_name. */
const TENANT = /^\w*$/
const CAP = /^[a-z-]+ *= *(?:\*|read|write)(?: *, *(?:read|write))?$/
const HOSTNAME = /^\w[\w-]*(?:\.[\w-]+)*$/
const SECRET = /^[!-~]+$/

/** Neither Ceph nor a certificate takes the zone of an IPv6 address. */
const isAddress = (text: string): boolean => isIP(text) !== 0 && !text.includes('%')

const identityProblem = ({
  name,
  tenant = '',
  displayName,
  caps = '',
}: GatewayIdentity): string | undefined => {
  if (!NAME.test(name))
    return `the name of an S3 user '${name}' must consist of letters, digits and _ . @ + = -`
  if (!TENANT.test(tenant)) return `the tenant '${tenant}' must consist of letters, digits and _`
  if (displayName?.trim() === '') return `the display name of the S3 user ${name} is empty`
  const cap = caps.split(';').find((one) => one.trim() !== '' && !CAP.test(one.trim()))
  return cap === undefined
    ? undefined
    : `the capability '${cap}' of the S3 user ${name} must be TYPE=read, TYPE=write or TYPE=*, such as users=read`
}

/** Returns a message about the first value that cannot be used. */
export const gatewayProblem = (options: GatewayOptions, formerMainUser?: string): string | undefined => {
  const { port = 0, address, hostname, accessKey, secretKey, buckets = [], users = [] } = options
  if (!Number.isInteger(port) || port < 0 || port > PORT_MAX)
    return `the gateway's port must be a number up to ${PORT_MAX}, not ${port}`
  if (address !== undefined && !isAddress(address))
    return `the gateway's address '${address}' must be an IP address, such as 0.0.0.0; a name goes in --rgw-hostname (in the library: rgw.hostname)`
  if (hostname !== undefined && !isAddress(hostname) && !HOSTNAME.test(hostname))
    return `the gateway's host name '${hostname}' must be a name or an IP address, without a scheme or a port`
  const bucket = buckets.find((name) => !BUCKET.test(name))
  if (bucket !== undefined)
    return `'${bucket}' is not the name of a bucket: use letters, digits, dots and hyphens`
  const hostProblem = hostNameProblem(options, buckets)
  if (hostProblem !== undefined) return hostProblem
  const mainId = mainUserId(options, formerMainUser)
  const identities = [{ ...options.mainUser, ...parseUserId(mainId) }, ...users]
  const problem = identities.map(identityProblem).find((text) => text !== undefined)
  if (problem !== undefined) return problem
  if (users.some((user) => userId(user) === mainId))
    return `the name of an S3 user '${mainId}' is used twice; give the main user another with --rgw-main-user (in the library: rgw.mainUser)`
  const accessKeys = [...(accessKey === undefined ? [] : [accessKey]), ...users.map((user) => user.accessKey)]
  const invalidKey = accessKeys.find((key) => !NAME.test(key))
  if (invalidKey !== undefined)
    return `the access key '${invalidKey}' must consist of letters, digits and _ . @ + = -`
  for (const [what, values] of Object.entries({
    'name of an S3 user': users.map(userId),
    'access key': accessKeys,
  })) {
    const repeated = values.find((value, i) => values.indexOf(value) < i)
    if (repeated !== undefined) return `the ${what} '${repeated}' is used twice`
  }
  const secrets = [secretKey, ...users.map((user) => user.secretKey)]
  return secrets.some((secret) => secret !== undefined && !SECRET.test(secret))
    ? 'a secret key must consist of ASCII characters, without blanks'
    : undefined
}
