/** What `make thrash` needs of the machine. */
import { spawnSync } from 'node:child_process'
import { existsSync } from 'node:fs'
import { type CephRelease, cephReleases } from '../harness/real/ceph-release.ts'
import { ISOLATED } from '../harness/real/network.ts'

const PROGRAMS = ['ceph', 'qemu-system-x86_64', 'cpio', 'depmod', 'xz', 'ip', 'nft', 'strace']

const INSTALLERS = new Map([
  ['16', 'tools/ci/packages'],
  ['18', 'tools/ci/ceph-root .cache/ceph-root/trixie trixie'],
  ['20', 'tools/ci/ceph-root .cache/ceph-root/forky forky'],
])
/** The release of `ceph_test_rados`. */
export const CLIENT_RELEASE = '20'

export const findRelease = (major: string): CephRelease | undefined =>
  cephReleases().find(({ version }) => version.startsWith(`${major}.`))

/** What is missing, with the remedy; undefined if nothing is. */
export const unmetNeed = (release: string): string | undefined => {
  const missing = PROGRAMS.filter((program) => spawnSync('sh', ['-c', `command -v ${program}`]).status !== 0)
  if (missing.length > 0) return `${missing.join(', ')}: on Debian 12, run tools/ci/packages as root`
  if (process.arch !== 'x64') return `an x86-64 machine, not ${process.arch}`
  if (spawnSync('unshare', [...ISOLATED, 'true']).status !== 0 || !existsSync('/dev/net/tun'))
    return 'namespaces and /dev/net/tun: run as root, in a container with --privileged'
  const absent = [release, CLIENT_RELEASE].find((major) => findRelease(major) === undefined)
  return absent === undefined ? undefined : `Ceph ${absent}: run ${INSTALLERS.get(absent)}`
}
