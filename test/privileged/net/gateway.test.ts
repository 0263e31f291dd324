/** The gateway of a test cluster, as a container and the machine's other users see it. The test has networks of its own. */
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { haveNamespaces } from '../namespaces.ts'

const SECRET = 'a+secret/key'

const CLIENT = `import boto3, os
print(boto3.client('s3', endpoint_url=os.environ['MONCLAVE_S3_EXTERNAL_URL']).list_buckets()['Buckets'][0]['Name'])`

const NETWORKS = `ip link set lo up
mount -t tmpfs none /run
ip netns add container
ip link add outside type veth peer name inside netns container
ip address add 192.0.2.1/24 dev outside && ip link set outside up
ip -n container address add 192.0.2.2/24 dev inside && ip -n container link set inside up
exec "$@"`

describe('a gateway with an address', () => {
  before(function () {
    if (!haveNamespaces()) this.skip()
  })

  it('serves another network with a certificate for that address, and shows no key in its arguments', () => {
    const run = ['bin/monclave', 'run', '-n', '1', '--managers', '0', '--osd-store', 'memstore']
    const gateway = [
      '--rgw-tls',
      '--rgw-address',
      '192.0.2.1',
      '--rgw-bucket',
      'data',
      '--rgw-secret-key',
      SECRET,
    ]
    const script = `ip netns exec container /usr/bin/python3 -c "$0"
      for pid in $PPID $(cat /proc/$PPID/task/*/children); do tr '\\0' ' ' </proc/$pid/cmdline; done`
    const { status, stdout, stderr } = spawnSync(
      'unshare',
      [
        '--net',
        '--mount',
        'sh',
        '-ec',
        NETWORKS,
        'sh',
        ...run,
        ...gateway,
        '--',
        'sh',
        '-ec',
        script,
        CLIENT,
      ],
      { encoding: 'utf8', env: { ...process.env, AWS_EC2_METADATA_DISABLED: 'true', no_proxy: '*' } },
    )
    assert.equal(status, 0, stderr)
    assert.match(stderr, /^S3 also at https:\/\/192\.0\.2\.1:\d+, for everyone/m)
    assert.match(stdout, /^data\nmonclave run [^]*radosgw /)
    assert.ok(!stdout.includes(SECRET) && !stdout.includes('sts-key'), stdout)
  })
})
