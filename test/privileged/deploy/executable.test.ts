/** The executable and the .deb of `make package`, on a machine without Node.js and without network. */
import assert from 'node:assert/strict'
import { execFileSync, spawnSync } from 'node:child_process'
import { chmodSync, copyFileSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { haveCeph } from '#test/ceph/support/real-mon.ts'
import { haveNamespaces } from '../namespaces.ts'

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

  it('a truncated executable reports that it is truncated, and leaves no files behind', () => {
    assert.match(run('head -c 1000000 monclave >cut; sh ./cut --version', 1), /must have been copied whole/)
    assert.deepEqual(cached(), [])
  })

  it('the executable acts as either program depending on its name, even when both unpack it at once after a killed start, and then works for other users', () => {
    // The first process of the namespace ends, and so all others are killed.
    run('./monclave --version & until ls var/cache/monclave/*/* >/dev/null 2>&1; do :; done')
    assert.match(cached().join(), /\.unpacking\./)
    const both = 'umask 077; ./ceph-mon --version >said & ./monclave --help; wait $!; cat said'
    assert.match(run(both), /^Usage: monclave[^]*^ceph version/m)
    assert.equal(cached().length, 1)
    assert.match(run('setpriv --reuid=65534 ./ceph-mon --version'), /^ceph version/)
  })

  it('both programs name the commit of the build', () => {
    const version = `+commit.${readFileSync('dist/commit', 'utf8')}`
    assert.ok(run('./monclave --version').endsWith(version))
    assert.ok(run('./ceph-mon --version').endsWith(version))
  })

  for (const [what, change] of [
    ['belongs to another user', 'chown -R 65534 other'],
    ['is in a directory of another user', 'chown 65534 other'],
    ['is in a directory that all can write', 'chmod 777 other/monclave'],
    ['has a program that a group can write', 'chgrp 65534 $tree/node; chmod g+w $tree/node'],
  ] as const)
    it(`the executable does not run a cache that ${what}`, () => {
      const said = run(`rm -rf other; tree=other/monclave/${cached().join()}; mkdir -p $tree/bin
        printf '#!/bin/sh\\necho planted\\n' | tee $tree/node >$tree/bin/monclave; chmod 755 $tree/node $tree/bin/monclave
        export XDG_CACHE_HOME=/other; ./monclave --version; ${change}; ./monclave --version`)
      assert.match(said, /^planted\n\d\S+\n$/)
    })

  it('the executable does not unpack where another user can write, and reports why', () => {
    const said = run(
      'mkdir -m 777 open; mount -t tmpfs -o ro none var/cache; XDG_CACHE_HOME=/open HOME=/open ./monclave -v',
      1,
    )
    assert.match(said, /^monclave: \/open\/monclave is not used: another user can change \/open$/m)
    assert.deepEqual(readdirSync(join(root, 'open')), [])
  })

  it("a project's NODE_OPTIONS reach the command of `monclave run`, and break no process of Monclave", () => {
    const options = '--require ./missing.js --max-old-space-size=900'
    const said = run(`export NODE_OPTIONS='${options}'; ./monclave run -n 1 -- printenv NODE_OPTIONS
      ./monclave run --detach -n 1 --dir apart; ./monclave stop --dir apart
      /var/cache/monclave/*/start-node -p process.env.NODE_OPTIONS`)
    assert.ok(said.split('\n').includes(options), said)
    assert.match(said, /^ --max-old-space-size=900 $/m)
  })

  it("the user's variables reach the command of `monclave run`", () => {
    const names = 'name place user group above foreign real pass cache tree self kept option'.split(' ')
    const assignments = names.map((name) => `${name}=mine`).join(' ')
    const said = run(
      `${assignments} NODE_OPTIONS=--no-warnings ./monclave run -n 1 -- printenv ${names.join(' ')}`,
    )
    assert.equal(said.match(/^mine$/gm)?.length, names.length, said)
  })

  it('one command runs a Python test that uses RADOS, RBD and S3, and deletes its pool', () => {
    const said = run('./monclave run --rgw --pool images:rbd -- python3 test.py')
    assert.match(said, /^RADOS RBD\nS3\n/)
    assert.match(said, /manager modules for external systems are left out/)
    assert.doesNotMatch(said, /failed to bind/)
  })

  it('the .deb has no file of another package, runs a cluster, and is removed without leftovers', () => {
    const dpkg = 'dpkg --root=/target --force-script-chrootless --force-depends --log=/dev/null'
    run(`rm -r /var/cache/monclave; mkdir -p /target/var/lib/dpkg; ${dpkg} -i monclave_*.deb`)
    assert.equal(
      run('cd /target; find usr ! -type d ! -path "usr/lib/monclave/*" | sort'),
      'usr/bin/monclave\nusr/share/doc/monclave/changelog.gz\nusr/share/doc/monclave/copyright\n',
    )
    const copyright = run('cat /target/usr/share/doc/monclave/copyright')
    for (const name of ['RocksDB', 'LevelDB', 'Snappy', 'LZ4', 'xxHash', 'bzip2', 'zlib', 'Zstandard'])
      assert.match(copyright, new RegExp(`^${name} \\(from `, 'm'))
    // The installation has saved compiled code.
    run('ls /target/usr/lib/monclave/dist/cli/*.cjs.[0-9]*')
    const script = `PATH=/target/usr/bin:$PATH; monclave run --detach -n 1 --pool made; monclave ceph osd pool ls
      monclave stop`
    assert.match(run(script), /^made$/m)
    const removed =
      run(`cd /target; mkdir -p usr/local/bin etc/systemd/system; ln -s /usr/lib/monclave/bin/ceph-mon usr/local/bin
      cp usr/lib/monclave/docs/deploy/ceph-mon@.service etc/systemd/system; ${dpkg} -r monclave`)
    assert.match(
      removed,
      /Run: rm \/usr\/local\/bin\/ceph-mon$[^]*^Run: rm \/etc\/systemd\/system\/ceph-mon@/m,
    )
    assert.equal(run('ls /target/usr'), 'local\n')
  })
})
