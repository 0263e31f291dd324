/** Provides `ceph_test_rados`. Debian 12 does not package it, so that of release 20 is the client of every cluster. */
import { execFileSync } from 'node:child_process'
import { existsSync, mkdirSync, renameSync, rmSync } from 'node:fs'
import { join, resolve } from 'node:path'
import * as E from 'fp-ts/lib/Either.js'
import { expectDefined } from '#base/assert.ts'
import { defaultMirrors, SNAPSHOT } from '#toolkit/launch/ceph/debian-archive.ts'
import { createApt } from '#toolkit/launch/ceph/private-apt.ts'
import type { CephRelease } from '../harness/real/ceph-release.ts'
import type { Command } from '../harness/real/network.ts'
import { CLIENT_RELEASE, findRelease } from './needs.ts'

const IN_PACKAGE = './usr/bin/ceph_test_rados'

const clientRelease = (): CephRelease => expectDefined(findRelease(CLIENT_RELEASE), `Ceph ${CLIENT_RELEASE}`)

const pathOf = (version: string): string =>
  resolve(import.meta.dirname, `../../.cache/ceph_test_rados-${version}`)

/** `variables` have the form NAME=VALUE. */
export const radosTestCommand = (variables: readonly string[], args: readonly string[]): Command => {
  const { version, programs } = clientRelease()
  return programs('env', [...variables, pathOf(version), ...args])
}

/** Takes the program from the package that has the version of the fetched libraries, unless that was done before. */
export const fetchRadosTest = async (): Promise<void> => {
  const { version } = clientRelease()
  if (existsSync(pathOf(version))) return
  console.log(`downloading ceph-test ${version} (only once)`)
  const [work, previous] = [`${pathOf(version)}.part`, process.cwd()]
  const errors: string[] = []
  for (const mirror of [...(await defaultMirrors()), SNAPSHOT]) {
    mkdirSync(work, { recursive: true })
    // `apt-get download` writes to the working directory.
    process.chdir(work)
    try {
      const apt = await createApt(join(work, 'apt'), 'forky', mirror, undefined)
      const updated = await apt.update()
      const downloaded = E.isLeft(updated) ? updated : await apt.run(['download', `ceph-test=${version}+*`])
      if (E.isLeft(downloaded)) errors.push(downloaded.left)
      else {
        execFileSync('sh', ['-c', `dpkg-deb --fsys-tarfile ceph-test_*.deb | tar -x ${IN_PACKAGE}`])
        renameSync(IN_PACKAGE, pathOf(version))
        return
      }
    } finally {
      process.chdir(previous)
      rmSync(work, { recursive: true })
    }
  }
  throw new Error([`ceph-test ${version} cannot be downloaded:`, ...errors].join('\n'))
}
