/** A kept cluster, and a copy of its directory that was made while it ran. */
import assert from 'node:assert/strict'
import { execFileSync, spawnSync } from 'node:child_process'
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { haveCeph } from '#test/ceph/support/real-mon.ts'
import { askS3 } from '#test/ceph/support/s3-client.ts'

describe('a copy of a running cluster', () => {
  const directory = mkdtempSync(join(tmpdir(), 'copy-'))
  const at = (name: string): string => join(directory, name)
  const attempt = (name: string, line: string) =>
    spawnSync('bin/monclave', [...line.split(' '), '-d', at(name)], { encoding: 'utf8' })
  const monclave = (name: string, line: string): string => {
    const { status, stdout, stderr } = attempt(name, line)
    assert.equal(status, 0, stdout + stderr)
    return stdout
  }
  const s3 = (name: string, method: 'GET' | 'PUT', path: string) => {
    const env = JSON.parse(monclave(name, 'env --json')) as Record<string, string>
    return askS3(
      {
        url: env['AWS_ENDPOINT_URL']!,
        key: env['AWS_ACCESS_KEY_ID']!,
        secret: env['AWS_SECRET_ACCESS_KEY']!,
      },
      method,
      path,
    )
  }

  before(async function () {
    if (!haveCeph()) this.skip()
    monclave('original', 'run --detach --port 0 --managers 0 --osd-size 1G --rgw-bucket data --pool p:rbd')
    await s3('original', 'PUT', '/data/first')
    const names = ['osd.0', 'a', 'b', 'c']
    for (const name of names) monclave('original', `pause ${name}`)
    execFileSync('cp', ['-a', at('original'), at('copy')])
    execFileSync('cp', ['-al', at('original'), at('linked')])
    for (const name of names.toReversed()) monclave('original', `resume ${name}`)
  })
  after(() => {
    for (const name of ['original', 'copy', 'early']) attempt(name, 'stop')
    rmSync(directory, { recursive: true })
  })

  it('passes no command to its original', async () => {
    for (const name of ['copy', 'linked']) {
      for (const line of [
        'reset',
        'reset-s3',
        'full',
        'slow osd.0 9',
        'kill a',
        'env',
        'wait -t 0',
        'ceph osd set pause',
      ]) {
        const { status, stderr } = attempt(name, line)
        assert.deepEqual([line, status, /no cluster|not running/.test(stderr)], [line, 1, true])
      }
      assert.match(attempt(name, 'stop').stderr, /^no cluster is running/)
    }
    assert.doesNotMatch(monclave('original', 'status'), /^fault|not running/m)
    assert.match(await s3('original', 'GET', '/data'), /<Key>first</)
  })

  it('starts beside it with --port 0, and has its own data from then on', async () => {
    assert.match(attempt('copy', 'run --detach').stderr, /not available.*--port 0/)
    monclave('copy', 'run --detach --port 0')
    await Promise.all([s3('copy', 'PUT', '/data/second'), s3('original', 'PUT', '/data/third')])
    const keysOf = async (name: string) => (await s3(name, 'GET', '/data')).match(/(?<=<Key>)\w+/g)
    assert.deepEqual(
      [await keysOf('copy'), await keysOf('original')],
      [
        ['first', 'second'],
        ['first', 'third'],
      ],
    )
    assert.equal(monclave('copy', 'status').match(/3 of 3 in quorum/g)?.length, 3)
  })

  it('has not waited for the watches of the former gateway', () =>
    assert.doesNotMatch(readFileSync(at('copy/client.rgw.log'), 'utf8'), /did not respond|robust_notify/))

  it('does not take the S3 port of an original that is stopped', () => {
    const urlOf = (name: string) => /^S3 +(\S+)/m.exec(monclave(name, 'status'))![1]!
    const url = urlOf('original')
    monclave('original', 'stop')
    execFileSync('cp', ['-a', at('original'), at('early')])
    assert.match(
      attempt('early', `run --detach --port 0 --rgw-port ${new URL(url).port}`).stderr,
      /that of its original/,
    )
    monclave('early', 'run --detach --port 0')
    monclave('original', 'run --detach')
    assert.deepEqual([urlOf('original'), urlOf('early') === url], [url, false])
  })

  it('remembers its buckets, its pools, the size of its OSDs, and that it has no manager', async () => {
    monclave('copy', 'stop')
    monclave('copy', 'run --detach --osds 2 --pool p --rgw-bucket more')
    monclave('copy', 'reset')
    assert.deepEqual((await s3('copy', 'GET', '/')).match(/(?<=<Name>)\w+/g), ['data', 'more'])
    assert.match(monclave('copy', 'status'), /^pool p .* rbd$/m)
    assert.equal(readFileSync(at('copy/osd.1/monclave-size'), 'utf8'), String(2 ** 30))
    assert.ok(!readdirSync(at('copy')).includes('mgr.x'))
  })
})
