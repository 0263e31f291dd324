/** The executable and the .deb of `make package`, on a machine without Node.js and without network. */
import assert from 'node:assert/strict'
import { execFileSync, spawnSync } from 'node:child_process'
import { chmodSync, copyFileSync, mkdtempSync, readdirSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { haveNamespaces } from './namespaces.ts'
import { haveCeph } from './real-mon.ts'

const NAMESPACES = ['--mount', '--net', '--pid', '--mount-proc', '--fork', '--kill-child']

describe('without Node.js and network', () => {
  let root = ''
  const run = (script: string, code = 0): string => {
    const args = [...NAMESPACES, join(import.meta.dirname, 'bare-root.sh'), root, script]
    const { status, stdout, stderr } = spawnSync('unshare', args, {
      encoding: 'utf8',
      timeout: 240_000,
      killSignal: 'SIGKILL',
    })
    assert.equal(status, code, stdout + stderr)
    return stdout + stderr
  }
  const cached = (): readonly string[] => readdirSync(join(root, 'var/cache/monclave'))

  before(function () {
    if (!haveCeph() || !haveNamespaces()) this.skip()
    root = mkdtempSync(join(tmpdir(), 'bare-root-'))
    chmodSync(root, 0o755)
    execFileSync('tools/package/build.sh', [root])
    copyFileSync(join(import.meta.dirname, 'storage-test.py'), join(root, 'test.py'))
    run('mv monclave-*-linux-* monclave; ln monclave ceph-mon; ! node --version')
  })
  after(() => {
    if (root !== '') rmSync(root, { recursive: true })
  })

  it('a truncated executable says so, and leaves nothing', () => {
    assert.match(run('head -c 1000000 monclave >cut; sh ./cut --version', 1), /must have been copied whole/)
    assert.deepEqual(cached(), [])
  })

  it('the executable is either program by its name, also when both unpack it at once, and then serves other users', () => {
    const both = 'umask 077; ./ceph-mon --version >said & ./monclave --help; wait $!; cat said'
    assert.match(run(both), /^Usage: monclave[^]*^ceph version/m)
    assert.equal(cached().length, 1)
    assert.match(run('setpriv --reuid=65534 ./ceph-mon --version'), /^ceph version/)
  })

  it('one command runs a Python test that uses RADOS, RBD and S3, and deletes its pool', () => {
    const said = run('./monclave run --rgw --pool images:rbd -- python3 test.py')
    assert.match(said, /^RADOS RBD\nS3\n/)
    assert.match(said, /manager modules that are left out .*: alerts/)
    assert.doesNotMatch(said, /failed to bind/)
  })

  it('the .deb has no file of another package, runs a cluster, and is removed without remains', () => {
    const dpkg = 'dpkg --root=/target --force-script-chrootless --force-depends --log=/dev/null'
    run(`rm -r /var/cache/monclave; mkdir -p /target/var/lib/dpkg; ${dpkg} -i monclave_*.deb`)
    assert.equal(run('cd /target; find usr ! -type d ! -path "usr/lib/monclave/*"'), 'usr/bin/monclave\n')
    const script = `PATH=/target/usr/bin:$PATH; monclave run --detach -n 1 --pool made; monclave ceph osd pool ls
      until ls /target/usr/lib/monclave/dist/cli/*.cjs.[0-9]* 2>/dev/null; do sleep 0.2; done; monclave stop`
    assert.match(run(script), /^made$/m)
    run(`${dpkg} -r monclave; test ! -e /target/usr`)
  })
})
