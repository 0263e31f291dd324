/** The tests of Ceph 20 and later, which run in a Debian root directory that has their programs. */
import { existsSync, readFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import * as E from 'fp-ts/lib/Either.js'
import { releaseName } from '#ceph/codec/type/release.ts'
import { cachedPath, cacheDirectories } from '#io/download/cache-directory.ts'
import { cacheNameOf, FILES, platformName } from '#io/download/rocksdb-file.ts'
import type { Implementation } from '#tools/harness/real/quorum-cluster.ts'
import type { Suite } from '../suite.ts'
import { type Case20, casesOf20 } from './cases.ts'
import { DIFFERENCES, REASONS } from './known.ts'

/** The packages that the root needs, each with one of its programs. */
const PACKAGES: Readonly<Record<string, string>> = {
  'ceph-mon': 'ceph-mon',
  'ceph-osd': 'ceph-osd',
  'ceph-mgr': 'ceph-mgr',
  'ceph-mds': 'ceph-mds',
  'ceph-test': 'ceph_test_rados',
  bash: 'bash',
  bc: 'bc',
  bsdextrautils: 'hexdump',
  gawk: 'gawk',
  iproute2: 'ss',
  jq: 'jq',
  procps: 'pgrep',
  psmisc: 'killall',
  socat: 'socat',
  xmlstarlet: 'xmlstarlet',
}

/** Zero for a directory that is no checkout. */
export const releaseOfCheckout = (checkout: string): number => {
  const file = join(checkout, 'src/ceph_release')
  return existsSync(file) ? parseInt(readFileSync(file, 'utf8')) : 0
}

/** A case has no network from which its monitors could fetch the library. */
const rocksdbPath = (): string | undefined => {
  const chosen = process.env['MONCLAVE_ROCKSDB'] ?? ''
  if (chosen !== '') return resolve(chosen)
  const file = FILES[platformName()]
  return file === undefined ? undefined : cachedPath(cacheDirectories('rocksdb'), cacheNameOf(file))
}

const variablesOf = ({ command, cluster }: Case20, as: Implementation, release: number): readonly string[] =>
  Object.entries({
    RELEASE: releaseName(release),
    MONITOR: as,
    COMMAND: command,
    MONS: cluster.mons,
    MGRS: cluster.mgrs,
    OSDS: cluster.osds,
    MDSS: cluster.mdss,
    HAS_POOL: cluster.hasPool,
    STORE: cluster.store,
    KEYS: cluster.keys,
    SETTINGS: cluster.settings.join('\n'),
  }).map(([name, value]) => `QA_${name}=${String(value)}`)

/** The suite of `checkout`, or what the user must provide first. */
export const suiteOf20 = (checkout: string, root: string): E.Either<string, Suite> => {
  const release = releaseOfCheckout(checkout)
  if (root === '')
    return E.left(
      `the tests of Ceph ${release} need CEPH_ROOT=DIR, a Debian root directory with that release and: ${Object.keys(PACKAGES).join(' ')}`,
    )
  const missing = Object.entries(PACKAGES).filter(
    ([, program]) => !existsSync(join(root, 'usr/bin', program)),
  )
  if (missing.length > 0)
    return E.left(`install in ${root} first: ${missing.map(([name]) => name).join(' ')}`)
  const lacking = ['qa', 'src/test/crush'].find((directory) => !existsSync(join(checkout, directory)))
  if (lacking !== undefined) return E.left(`${checkout} has no ${lacking}: check it out`)
  const rocksdb = rocksdbPath()
  if (rocksdb === undefined) return E.left('RocksDB is not in the cache: run bin/monclave fetch')
  const mounted = [resolve(root), checkout, process.execPath, rocksdb]
  return E.right({
    directory: String(release),
    version: String(release),
    timeoutSeconds: 1200,
    cases: casesOf20(checkout).map((one) => ({
      ...one,
      launch: (as, directory) => ({
        command: [
          join(import.meta.dirname, 'enter.sh'),
          directory,
          ...mounted,
          ...variablesOf(one, as, release),
        ],
        env: { PATH: '/usr/sbin:/usr/bin:/sbin:/bin' },
      }),
    })),
    reasons: REASONS,
    differences: DIFFERENCES,
  })
}
