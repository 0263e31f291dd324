/** Building against the fetched libraries, with a linker that prints its arguments. test/external/package/ uses a real one. */
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import {
  LIBRARY_DIRECTORY,
  useDevelopmentFiles,
  writeBuildFiles,
} from '#toolkit/launch/ceph/development-files.ts'
import { withNewestRuntime } from '#toolkit/launch/ceph/package-set.ts'
import { buildVariables } from '#toolkit/launch/environment.ts'

describe('the development files of a release', () => {
  const directory = realpathSync(mkdtempSync(join(tmpdir(), 'development files-')))
  const [files, other] = [join(directory, 'files'), join(directory, 'other')]
  const cluster = { directory, conf: '' }
  const libraries = join(files, LIBRARY_DIRECTORY)

  before(() => {
    for (const path of [libraries, other]) mkdirSync(path, { recursive: true })
    writeBuildFiles(files, '20.2.4')
    const found = [
      `libceph-common.so.2 => ${libraries}/ceph`,
      `libc.so.6 => ${libraries}`,
      'libz.so.1 => /lib',
    ]
    const list = found.map((line) => `echo '\t${line}/file (0x1)'`).join('\n')
    writeFileSync(join(libraries, 'ld-linux.so'), `#!/bin/sh\n${list}\n`, { mode: 0o755 })
    writeFileSync(join(other, 'ld.lld'), '#!/bin/sh\necho lld\n', { mode: 0o755 })
    writeFileSync(join(other, 'libindirect.so'), 'libceph-common.so.2')
    writeFileSync(join(other, 'libplain.so'), 'libc.so.6')
    writeFileSync(join(other, 'ld'), `#!/bin/sh\nprintf '%s\\n' "$@"\n`, { mode: 0o755 })
    writeFileSync(join(directory, 'arguments'), 'a.o\n"-lrbd"\n')
    useDevelopmentFiles(cluster, files)
  })
  after(() => rmSync(directory, { recursive: true }))

  const link = (...args: readonly string[]): readonly string[] => {
    const env: NodeJS.ProcessEnv = { ...process.env, ...buildVariables(cluster, { COMPILER_PATH: other }) }
    return execFileSync(join(env['COMPILER_PATH']?.split(':')[0] ?? '', 'real-ld'), args, {
      env,
      encoding: 'utf8',
    })
      .trimEnd()
      .split('\n')
  }

  it('give their loader and libraries to a program that links Ceph', () => {
    for (const argument of [
      '-lrados',
      '-l:libcephfs.so.2',
      `${libraries}/librbd.so`,
      `@${directory}/arguments`,
      `${other}/libindirect.so`,
      '-lindirect',
    ]) {
      const args = link(`-L${other}`, argument)
      assert.equal(args[0], `-L${libraries}`, argument)
      assert.deepEqual(args.slice(-4), [
        '--dynamic-linker',
        `${libraries}/ld-linux.so`,
        '--no-as-needed',
        '-l:libceph-common.so.2',
      ])
    }
  })

  it('leave the linking of other programs unchanged', () => {
    const args = ['-o', 'rados', 'my rbd.o', '-lradosgw', `-L${libraries}`, '-L', other, '-lplain']
    assert.deepEqual(link(...args), args)
  })

  it('reach the linker that the compiler has chosen, as rustc chooses its own', () => {
    assert.deepEqual(link('-fuse-ld=lld', '-lrados'), ['lld'])
  })

  it('replace a library that a build system has found on the machine', () => {
    assert.deepEqual(
      link('/usr/lib/librados.so').filter((word) => word.includes('librados')),
      [`${libraries}/librados.so`],
    )
  })

  it('come before the inherited values of the variables, and only in a cluster that has them', () => {
    const { CPATH, CGO_CPPFLAGS } = buildVariables(cluster, { CPATH: '/mine', CGO_CPPFLAGS: '-DMINE' })
    assert.deepEqual([CPATH, CGO_CPPFLAGS], [`${files}/usr/include:/mine`, `"-I${files}/usr/include" -DMINE`])
    assert.deepEqual(buildVariables({ directory: other, conf: '' }, {}), {})
  })

  it("include a C library only if it is newer than the machine's", () => {
    const packages = [
      '/a/libc6_2.41-12_amd64.deb',
      '/a/libstdc++6_14.2_amd64.deb',
      '/a/librados2_18.2.7_amd64.deb',
    ]
    assert.deepEqual(withNewestRuntime(packages, 40), packages)
    assert.deepEqual(withNewestRuntime(packages, 41), packages.slice(2))
  })
})
