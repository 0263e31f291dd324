/** The options of `monclave run` for the S3 gateway. */
import type { Command } from 'commander'
import * as E from 'fp-ts/lib/Either.js'
import { previousGateway } from '#toolkit/launch/gateway/gateway-client.ts'
import {
  type GatewayOptions,
  gatewayProblem,
  mainUserId,
  parseUserId,
  userId,
} from '#toolkit/launch/gateway/gateway-options.ts'

export interface GatewayArguments {
  readonly rgw?: boolean
  readonly rgwPort?: string
  readonly rgwAddress?: string
  readonly rgwHostname?: string
  readonly rgwTls?: boolean
  readonly rgwMainUser?: string
  readonly rgwAccessKey?: string
  readonly rgwSecretKey?: string
  readonly rgwBucket?: readonly string[]
  readonly rgwUser?: readonly string[]
  readonly rgwDisplayName?: readonly string[]
  readonly rgwEmail?: readonly string[]
  readonly rgwCaps?: readonly string[]
}

/** Unlike an argument of `npx`, a variable is hidden from other users. */
const SECRET_VARIABLE = 'MONCLAVE_S3_SECRET_KEY'

/** Replaces this process's command line, which every user of the machine can read, if it has secret keys. */
export const hideSecretKeys = ({ rgwSecretKey, rgwUser }: GatewayArguments): void => {
  if ((rgwSecretKey ?? rgwUser) !== undefined) process.title = 'monclave run'
}

/** For an option that may be repeated. */
export const collect = (value: string, earlier: readonly string[] = []): readonly string[] => [
  ...earlier,
  value,
]

export const withGatewayOptions = (command: Command): Command =>
  command
    .optionsGroup('S3 (each option implies --rgw; a user of a tenant is named TENANT$NAME):')
    .option('--rgw', 'start Ceph’s S3 gateway, and set AWS_ENDPOINT_URL and the keys for the command')
    .option('--rgw-port <port>', 'port of the gateway (default: a free one)')
    .option(
      '--rgw-address <ip>',
      'also listen at this address, or at all with 0.0.0.0; others can then connect',
    )
    .option(
      '--rgw-hostname <name>',
      'the name by which those clients know this machine; the certificate covers it',
    )
    .option('--rgw-tls', 'serve HTTPS, and make the command trust the cluster’s certificate authority')
    .option('--rgw-main-user <name>', 'the user whose keys the command gets (default: test)')
    .option('--rgw-access-key <key>', 'access key of the main user (default: a random one)')
    .option(
      '--rgw-secret-key <key>',
      `secret key of the main user (default: $${SECRET_VARIABLE}, or a random one)`,
    )
    .option('--rgw-bucket <name>', 'a bucket to create; may be repeated', collect)
    .option('--rgw-user <name:access:secret>', 'a further user with its keys; may be repeated', collect)
    .option('--rgw-display-name <name:text>', 'the display name of a user; may be repeated', collect)
    .option('--rgw-email <name:address>', 'the e-mail address of a user; may be repeated', collect)
    .option(
      '--rgw-caps <name:caps>',
      'capabilities of a user, such as users=read;buckets=*; may be repeated',
      collect,
    )

/** The values that `texts`, each NAME:VALUE, have for a user. */
const valuesFor = (id: string, texts: readonly string[] = []): readonly string[] =>
  texts.filter((text) => text.startsWith(`${id}:`)).map((text) => text.slice(id.length + 1))

/** Undefined if no option of the gateway is given. Errors: a message for the user. */
export const gatewayOf = (
  args: GatewayArguments,
  directory: string,
): E.Either<string, GatewayOptions | undefined> => {
  if (!Object.keys(args).some((name) => name.startsWith('rgw'))) return E.right(undefined)
  const { rgwUser = [], rgwMainUser, rgwDisplayName, rgwEmail, rgwCaps } = args
  const invalid = rgwUser.find((text) => text.split(':').length < 3)
  if (invalid !== undefined) return E.left(`--rgw-user ${invalid}: expected NAME:ACCESS_KEY:SECRET_KEY`)
  const identityOf = (id: string) => ({
    ...parseUserId(id),
    displayName: valuesFor(id, rgwDisplayName).at(-1),
    email: valuesFor(id, rgwEmail).at(-1),
    caps: valuesFor(id, rgwCaps).join(';'),
  })
  const mainUser = identityOf(rgwMainUser ?? mainUserId({}, previousGateway({ directory })?.user))
  const users = rgwUser.map((text) => {
    const [id = '', accessKey = '', ...secret] = text.split(':')
    return { ...identityOf(id), accessKey, secretKey: secret.join(':') }
  })
  const ids = [mainUser, ...users].map(userId)
  for (const [option, texts] of Object.entries({
    'display-name': rgwDisplayName,
    email: rgwEmail,
    caps: rgwCaps,
  })) {
    const stray = texts?.find((text) => !ids.some((id) => text.startsWith(`${id}:`)))
    if (stray !== undefined)
      return E.left(
        `--rgw-${option} ${stray}: expected NAME:VALUE, where NAME is ${ids.join(' or ')}; --rgw-user adds a user`,
      )
  }
  const options = {
    port: args.rgwPort === undefined ? undefined : Number(args.rgwPort),
    address: args.rgwAddress,
    hostname: args.rgwHostname,
    tls: args.rgwTls,
    accessKey: args.rgwAccessKey,
    secretKey: args.rgwSecretKey ?? process.env[SECRET_VARIABLE],
    buckets: args.rgwBucket,
    mainUser,
    users,
  }
  const problem = gatewayProblem(options)
  return problem === undefined ? E.right(options) : E.left(problem)
}
