/**
 * Adds access to a file system to an entity's existing capabilities, as `fs authorize` does since release 19. A new grant replaces an
 * existing grant for the same path.
 *
 * Differs (safe): `fs authorize` on an existing entity leaves its other grants unchanged, and allows object writes if any path is
 * writable. Ceph fails on or loses the parts of a capability that it does not recognize, such as pools; drops leading slashes; widens
 * grants that are limited to one uid; and considers only the last path. Ceph also reports an update when a grant merely keeps
 * `root_squash`.
 * Source: outputs of ceph-mon 20.2.4.
 */

export interface FsCaps {
  readonly mon: string
  readonly osd: string
  readonly mds: string
}

// Splits capabilities into grants, at commas or semicolons outside quoted values.
const splitGrants = (caps: string): readonly string[] =>
  (caps.match(/(?:"[^"]*"|'[^']*'|[^,;"'])+/g) ?? [])
    .map((grant) => grant.trim())
    .filter((grant) => grant !== '')

const ROOT_SQUASH_SUFFIX = ' root_squash'
const MDS_GRANT = /^allow (\S+)(?: fsname=(\S+))?(?: path=(\S+))?(?: root_squash)?$/

interface MdsGrant {
  readonly flags: string
  readonly filesystem: string
  readonly path: string
}

const parseMdsGrant = (grant: string): MdsGrant | undefined => {
  const [, flags = '', filesystem = '', path = ''] = MDS_GRANT.exec(grant) ?? []
  return flags === '' ? undefined : { flags, filesystem, path: path.replace(/^\//, '') }
}

const isSamePath = (a: MdsGrant | undefined, b: MdsGrant | undefined): boolean =>
  a !== undefined && b !== undefined && a.filesystem === b.filesystem && a.path === b.path

const withGrantReplaced = (
  grants: readonly string[],
  grant: string,
  isSuperseded: (other: string) => boolean,
): readonly string[] => {
  const at = grants.findIndex(isSuperseded)
  return at < 0 ? [...grants, grant] : grants.with(at, grant)
}

/** Returns `existing` merged with the grants of `requested`, which are all for one file system. */
export const withFsCaps = (existing: FsCaps, requested: FsCaps): FsCaps => {
  let mds = splitGrants(existing.mds)
  for (const grant of splitGrants(requested.mds)) {
    const isSuperseded = (other: string): boolean => isSamePath(parseMdsGrant(other), parseMdsGrant(grant))
    // An existing `root_squash` stays; only `auth caps` removes it. Source: ceph src/mds/MDSAuthCaps.cc merge_one_cap_grant.
    const isSquashed =
      mds.find(isSuperseded)?.endsWith(ROOT_SQUASH_SUFFIX) === true && !grant.endsWith(ROOT_SQUASH_SUFFIX)
    mds = withGrantReplaced(mds, isSquashed ? grant + ROOT_SQUASH_SUFFIX : grant, isSuperseded)
  }
  const filesystem = parseMdsGrant(splitGrants(requested.mds)[0] ?? '')?.filesystem
  const canWrite = mds
    .map(parseMdsGrant)
    .some((parsed) => parsed?.filesystem === filesystem && /^(?:rw|\*|all)/.test(parsed?.flags ?? ''))
  const data = requested.osd.replace(/^allow \S+/, '')
  const osd = `allow ${canWrite ? 'rw' : 'r'}${data}`
  return {
    mon: withGrantReplaced(splitGrants(existing.mon), requested.mon, (other) => other === requested.mon).join(
      ', ',
    ),
    osd: withGrantReplaced(
      splitGrants(existing.osd),
      osd,
      (other) => /^allow rw?(?= )/.test(other) && other.endsWith(data),
    ).join(', '),
    mds: mds.join(', '),
  }
}
