import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { overrideWarnings } from '#toolkit/launch/environment.ts'
import {
  clientVariables,
  commandVariables,
  gatewayFile,
  writeClientFiles,
} from '#toolkit/launch/gateway/gateway-client.ts'

describe('the environment of a gateway’s clients', () => {
  const directory = mkdtempSync(join(tmpdir(), "gateway 'a' -"))
  const keys = { user: 'test', accessKey: 'a', secretKey: 's' }
  const gateway = { url: 'https://127.0.0.1:1', address: undefined, hostname: undefined, ca: '', ...keys }
  const cluster = { directory, conf: join(directory, 'ceph.conf'), gateway }
  const inherited = { AWS_PROFILE: 'work', AWS_DEFAULT_PROFILE: 'work' }
  before(() => writeClientFiles(cluster, gateway))
  after(() => rmSync(directory, { recursive: true }))

  const seen = (script: string, env: NodeJS.ProcessEnv): string => {
    const print = 'echo ${AWS_PROFILE-none} ${AWS_DEFAULT_PROFILE-none} $AWS_REQUEST_CHECKSUM_CALCULATION'
    return execFileSync('/bin/sh', ['-c', `${script}; ${print}`, gatewayFile(cluster)], {
      env,
      encoding: 'utf8',
    })
  }

  it('has no profile and asks for no trailing checksums, in a command and after s3.env', () => {
    assert.equal(seen(':', { ...inherited, ...commandVariables(cluster) }), 'none none when_required\n')
    assert.equal(seen('. "$0"', inherited), 'none none when_required\n')
  })

  it('replaces an inherited profile by one with the gateway’s keys, for the library', () => {
    const env = clientVariables(cluster, inherited)
    assert.equal(seen(':', { ...inherited, ...env }), 'monclave monclave when_required\n')
    assert.equal(
      readFileSync(env['AWS_SHARED_CREDENTIALS_FILE']!, 'utf8'),
      `[monclave]\naws_access_key_id = ${env['AWS_ACCESS_KEY_ID']!}\naws_secret_access_key = ${env['AWS_SECRET_ACCESS_KEY']!}\n`,
    )
    assert.equal(seen(':', clientVariables(cluster, {})), 'none none when_required\n')
  })

  /** What a shell prints for `words`: in a command, after s3.env, and with the library's variables. */
  const inEachWay = (words: string, user: NodeJS.ProcessEnv): readonly string[] =>
    [commandVariables(cluster, user), undefined, clientVariables(cluster, user)].map((variables) =>
      execFileSync(
        '/bin/sh',
        ['-euc', `${variables ? ':' : '. "$0"'}; printf %s "${words}"`, gatewayFile(cluster)],
        {
          env: { ...user, ...variables },
          encoding: 'utf8',
        },
      ),
    )

  it('has no session token, not even an empty one, unless the library must overwrite one', () => {
    assert.deepEqual(inEachWay('${AWS_SESSION_TOKEN-none}', {}), ['none', 'none', 'none'])
    assert.deepEqual(inEachWay('${AWS_SESSION_TOKEN-none}', { AWS_SESSION_TOKEN: 't' }), ['none', 'none', ''])
  })

  it('adds the gateway to the hosts that need no proxy', () => {
    for (const [user, hosts] of [
      [{}, '127.0.0.1,localhost'],
      [{ NO_PROXY: 'a' }, 'a,127.0.0.1,localhost'],
      [{ no_proxy: '*' }, '*'],
    ] as const)
      assert.deepEqual(inEachWay('$no_proxy $NO_PROXY', user), Array(3).fill(`${hosts} ${hosts}`))
  })

  it('adds a trust store to the user’s options for Java', () => {
    const store = '-Djavax.net.ssl.trustStore'
    const JAVA_TOOL_OPTIONS = `-Xmx1g ${store}Password=x`
    const path = `${directory.replace(" 'a' ", `" '"a"' "`)}/tls/bundle.jks`
    assert.deepEqual(
      inEachWay('$JAVA_TOOL_OPTIONS', { JAVA_TOOL_OPTIONS }),
      Array(3).fill(`${JAVA_TOOL_OPTIONS} ${store}=${path} ${store}Password=`),
    )
  })

  it('keeps of CEPH_ARGS only what cannot name another cluster, and names the rest', () => {
    const user = {
      CEPH_ARGS: '-m host --debug-ms 1 --key=SECRET --rbd_cache=false --no-config-file --mon-host host',
    }
    assert.equal(commandVariables(cluster, user)['CEPH_ARGS'], '--debug-ms 1 --rbd_cache=false')
    assert.deepEqual(overrideWarnings(user).join().match(/-\S+/g), [
      '-m',
      '--key',
      '--no-config-file',
      '--mon-host',
    ])
  })

  it('keeps the profile if there is no gateway', () => {
    const plain = { directory: join(directory, 'plain'), conf: 'c', gateway: undefined }
    assert.deepEqual(
      [commandVariables(plain), clientVariables(plain, inherited)].map((env) =>
        seen(':', { ...inherited, ...env }),
      ),
      ['work work\n', 'work work\n'],
    )
  })
})
