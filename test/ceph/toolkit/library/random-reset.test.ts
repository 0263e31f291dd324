/** Whatever a test sends, the next one can run. MONCLAVE_ROUNDS sets the number of tests, and MONCLAVE_SEED what they send. */
import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { createHash } from 'node:crypto'
import { promisify } from 'node:util'
import { S3 } from '@aws-sdk/client-s3'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { COMMAND_FLAG } from '#ceph/codec/type/mon-command.ts'
import { monCommands } from '#monitor/client/command/registry.ts'
import { type Parameter, parseSignature } from '#service/command/command-signature.ts'
import { askGateway } from '#toolkit/launch/gateway/gateway-request.ts'
import { type Cluster, startCluster } from '#toolkit/library/monclave.ts'
import { haveCeph } from '#test/ceph/support/real-mon.ts'

const ROUNDS = Number(process.env['MONCLAVE_ROUNDS'] ?? 4)
const SEED = process.env['MONCLAVE_SEED'] ?? '1'
const [COMMANDS_PER_ROUND, CALLS_PER_ROUND] = [150, 6]

/** What docs/faults.md says stays after a reset, as far as it can keep a cluster from working; and `osd stop`, for memstore. */
const STAYS =
  /^(?:auth|config |mon |quorum|osd (?:new|create|destroy|purge|rm$|lost|stop|setmaxosd|force_|crush (?:rule r|weight-set|tunables|set-tunable|swap)))/

const COMMANDS = monCommands(RELEASE.pacific)
  .filter(({ perms, flags }) => perms.includes('w') && (flags & COMMAND_FLAG.obsolete) === 0n)
  .map(({ signature }) => parseSignature(signature))
  .filter(({ prefix }) => !STAYS.test(prefix))

const POOLS = ['images', 'other', 'cephfs.data', 'cephfs.meta', 'default.rgw.buckets.data']
const OSDS = ['0', '1', 'osd.0', 'osd.1']
const ITEMS = ['osd.0', 'osd.1', 'default', 'other']

/** By the name of a parameter, or else by its type. */
const VALUES: Readonly<Record<string, readonly (string | number | boolean)[]>> = {
  ...{
    ids: OSDS,
    who: [...OSDS, 'a'],
    name: ITEMS,
    srcname: ITEMS,
    args: ['root=default', 'host=other', 'root=other'],
  },
  ...{ fs_name: ['cephfs', 'other'], metadata: POOLS, data: POOLS, pool: POOLS, role_or_gid: ['0', 'a'] },
  ...{ type: ['host', 'root', 'osd'], val: ['0', '1', '3', 'true', 'false'], expire: [3600] },
  ...{
    CephPoolname: POOLS,
    CephOsdName: [0, 1],
    CephBool: [true],
    CephInt: [0, 1, 2],
    CephFloat: [0, 0.5, 1],
  },
  CephEntityAddr: ['127.0.0.1', '127.0.0.1:0/7', '127.0.0.0/8'],
}

const DENY = JSON.stringify({
  Version: '2012-10-17',
  Statement: [{ Effect: 'Deny', Action: '*', Resource: '*' }],
})
const DENY_ALL = DENY.replace('"Deny"', '"Deny","Principal":"*"').replace(
  '"Resource":"*"',
  '"Resource":"arn:aws:s3:::data/*"',
)

const callsOf = (cluster: Cluster, s3: S3): readonly (() => Promise<unknown>)[] => {
  const { endpoint: url, credentials } = cluster.s3()
  const keys = { accessKey: credentials.accessKeyId, secretKey: credentials.secretAccessKey }
  const access = { url, user: 'test', address: undefined, hostname: undefined, ca: undefined, ...keys }
  const admin = (method: string, query: string) => () =>
    askGateway(access, method, `/admin/user?${query}&uid=test`)
  const Bucket = 'data'
  return [
    ...['user', 'bucket'].map((type) => admin('PUT', `quota&quota-type=${type}&max-objects=0&enabled=true`)),
    ...['suspended=true', 'max-buckets=-1', 'op-mask=read'].map((query) => admin('POST', query)),
    ...['caps&user-caps=buckets=*', `key&access-key=${keys.accessKey}`].map((query) =>
      admin('DELETE', query),
    ),
    () =>
      askGateway(access, 'POST', '/', {
        Action: 'PutUserPolicy',
        UserName: 'test',
        PolicyName: 'deny',
        PolicyDocument: DENY,
      }),
    () => s3.putBucketPolicy({ Bucket, Policy: DENY_ALL }),
    () => s3.putBucketVersioning({ Bucket, VersioningConfiguration: { Status: 'Enabled' } }),
    () => s3.putObject({ Bucket, Key: 'left', Body: 'v' }),
    () => s3.createMultipartUpload({ Bucket, Key: 'upload' }),
    () => s3.deleteBucket({ Bucket }),
  ]
}

describe('a cluster that gets random commands and calls of S3', function () {
  this.timeout(300_000 + ROUNDS * 120_000)
  let draws = 0
  const pick = <A>(items: readonly A[]): A =>
    items[createHash('sha256').update(`${SEED} ${draws++}`).digest().readUInt32LE() % items.length]!
  const argumentOf = (parameter: Parameter) => {
    const name = parameter.get('name')!
    const isText = ['CephString', 'CephFloat'].includes(parameter.get('type')!)
    const known = (isText ? VALUES[name] : undefined) ?? VALUES[parameter.get('type')!]
    const value = pick<string | number | boolean>(parameter.get('strings')?.split('|') ?? known ?? ['other'])
    const isLeftOut = parameter.get('req') === 'false' && pick([true, false, false])
    return isLeftOut ? [] : [[name, parameter.get('n') === 'N' ? [String(value)] : value] as const]
  }

  it(`works after each of ${ROUNDS} resets, with the seed ${SEED}`, async function () {
    if (!haveCeph()) this.skip()
    const daemons = { monitors: 1, osds: 2, managers: 0, metadataServers: 1 }
    await using cluster = await startCluster({
      ...daemons,
      pools: ['images:rbd'],
      rgw: { buckets: ['data'] },
    })
    const s3 = new S3({ ...cluster.s3(), maxAttempts: 1 })
    const calls = callsOf(cluster, s3)
    for (let round = 1; round <= ROUNDS; round++) {
      // Many of these are refused, which is as good an input as any.
      for (let i = 0; i < CALLS_PER_ROUND; i++) await Promise.allSettled([pick(calls)()])
      const accepted: string[] = []
      for (let i = 0; i < COMMANDS_PER_ROUND; i++) {
        const { prefix, parameters } = pick(COMMANDS)
        const args = Object.fromEntries(parameters.flatMap(argumentOf))
        const [reply] = await Promise.allSettled([cluster.client.commandBytes(prefix, args)])
        if (reply.status === 'fulfilled') accepted.push(JSON.stringify({ prefix, ...args }))
      }
      assert.ok(accepted.length > COMMANDS_PER_ROUND / 10)
      await cluster
        .reset()
        .catch((error: unknown) =>
          assert.fail(`${String(error)}\nin round ${round}, after:\n${accepted.join('\n')}`),
        )
      await s3.createBucket({ Bucket: 'next' })
      await s3.putObject({ Bucket: 'data', Key: 'next', Body: 'v' })
      const script = 'echo v | rbd import - images/next && rbd export images/next -'
      const { stdout } = await promisify(execFile)('sh', ['-c', script], {
        env: { ...process.env, ...cluster.env },
      })
      assert.equal(stdout, 'v\n')
    }
  })
})
