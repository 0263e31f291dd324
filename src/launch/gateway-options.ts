/** What a user can choose for the S3 gateway of a local cluster. */

export interface GatewayUser {
  readonly name: string
  readonly accessKey: string
  readonly secretKey: string
}

/** A cluster in a permanent directory keeps all of these for its next start. */
export interface GatewayOptions {
  /** The port on 127.0.0.1; by default a free one. */
  readonly port?: number | undefined
  /** Whether to serve HTTPS, with a certificate authority that is made for the cluster. */
  readonly tls?: boolean | undefined
  /** The keys of the user `test`, who may also use the admin API and IAM; by default random ones. */
  readonly accessKey?: string | undefined
  readonly secretKey?: string | undefined
  /** Buckets to create for the user `test`. */
  readonly buckets?: readonly string[] | undefined
  /** Further users, without administrative capabilities. */
  readonly users?: readonly GatewayUser[] | undefined
}

export const MAIN_USER = 'test'

const PORT_MAX = 65_535
/** Source: ceph doc/radosgw/s3/bucketops.rst. The gateway checks the other rules. */
const BUCKET = /^[\w.-]+$/
/** Signatures separate an access key from its neighbours by other characters. */
const NAME = /^\w[\w.@+=-]*$/
const SECRET = /^[!-~]+$/

/** Returns a message about the first value that cannot be used. */
export const gatewayProblem = (options: GatewayOptions): string | undefined => {
  const { port = 0, accessKey, secretKey, buckets = [], users = [] } = options
  if (!Number.isInteger(port) || port < 0 || port > PORT_MAX)
    return `the gateway's port must be a number up to ${PORT_MAX}, not ${port}`
  const bucket = buckets.find((name) => !BUCKET.test(name))
  if (bucket !== undefined)
    return `'${bucket}' is not the name of a bucket: use letters, digits, dots and hyphens`
  const names = [MAIN_USER, ...users.map(({ name }) => name)]
  const accessKeys = [...(accessKey === undefined ? [] : [accessKey]), ...users.map((user) => user.accessKey)]
  for (const [what, values] of Object.entries({ 'name of an S3 user': names, 'access key': accessKeys }))
    for (const [i, value] of values.entries()) {
      if (!NAME.test(value)) return `the ${what} '${value}' must consist of letters, digits and _ . @ + = -`
      if (values.indexOf(value) < i) return `the ${what} '${value}' is used twice`
    }
  const secrets = [secretKey, ...users.map((user) => user.secretKey)]
  return secrets.some((secret) => secret !== undefined && !SECRET.test(secret))
    ? 'a secret key must consist of ASCII characters, without blanks'
    : undefined
}
