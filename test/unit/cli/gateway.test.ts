import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import {
  clientVariables,
  commandVariables,
  gatewayFile,
  writeClientFiles,
} from '../../../src/launch/gateway-client.ts'

describe('the environment of a gateway’s clients', () => {
  const directory = mkdtempSync(join(tmpdir(), 'gateway-'))
  const cluster = { directory, conf: join(directory, 'ceph.conf') }
  const inherited = { AWS_PROFILE: 'work', AWS_DEFAULT_PROFILE: 'work' }
  before(() => writeClientFiles(cluster))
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

  it('keeps the profile if there is no gateway', () => {
    const plain = { directory: join(directory, 'plain'), conf: 'c' }
    assert.deepEqual(
      [commandVariables(plain), clientVariables(plain, inherited)].map((env) =>
        seen(':', { ...inherited, ...env }),
      ),
      ['work work\n', 'work work\n'],
    )
  })
})
