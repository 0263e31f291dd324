/**
 * `mon set-min-release <release>`: raises the monmap's min_mon_release.
 *
 * Differs (accepts): outside an image that is built on Ceph's, the cluster's release (min_mon_release) rises only on request: by
 * `mon set-min-release`, a command that Ceph does not have, or by monclave_release. Ceph raises it once all monitors run a newer one.
 */
import { NEWEST_RELEASE_FIELD } from '#ceph/codec/type/mon-metadata.ts'
import { releaseName, releaseOfName } from '#ceph/codec/type/release.ts'
import { ERRNO } from '#ceph/errno.ts'
import { withRaisedRelease } from '#ceph/map/mon-map/edit.ts'
import { MON_FEATURE } from '#ceph/map/mon-map/mon-feature.ts'
import { configuredInfoOf, NEWEST_TESTED_RELEASE } from '#ceph/map/release.ts'
import { serviceCommand } from '#service/command/command.ts'
import { replied, done, failed } from '#service/command/reply.ts'
import type { Context } from '#service/contract.ts'
import { OLDER_RELEASES_MAX } from '#service/osdmap/osd/release.ts'
import { changeMonmap } from '../change.ts'
import { NEW_POLICY_NOTICE } from '../ciphers.ts'
import { syncingMonitors, isFullQuorum, whyBlocked } from '../release.ts'

export const monSetMinRelease = serviceCommand({
  service: 'monmap',
  signature:
    'mon set-min-release name=release,type=CephChoices,strings=quincy|reef|squid|tentacle|umbrella name=yes_i_really_mean_it,type=CephBool,req=false',
  help: 'raise the minimum monitor release of the cluster; this cannot be undone',
  module: 'mon',
  perms: 'rw',
  update: (
    context,
    pendings,
    request,
    { args: { release: name, yes_i_really_mean_it: isConfirmed = false } },
  ) => {
    const release = releaseOfName(name, NEWEST_TESTED_RELEASE)
    if (release === undefined)
      return replied(
        request,
        failed(ERRNO.EINVAL, `unknown release '${name}': choose quincy, reef, squid, tentacle or umbrella`),
      )
    if (release === context.release)
      return replied(request, done(`the cluster is already at release ${name}`))
    if (release < context.release)
      return replied(
        request,
        failed(
          ERRNO.EPERM,
          `the cluster is at release ${releaseName(context.release)}, and cannot go back to ${name}`,
        ),
      )
    const error = upgradeError(context, release) ?? whyBlocked(context, release)
    if (error !== undefined) return replied(request, failed(ERRNO.EPERM, error))
    if (!isConfirmed) return replied(request, failed(ERRNO.EPERM, confirmationText(context, release)))
    const { monFeatures } = configuredInfoOf(release, context.options)
    const reply = done(`the cluster is now at release ${name}`)
    return changeMonmap(pendings, request, reply, (map) => withRaisedRelease(map, release, monFeatures))
  },
})

/** Returns an error text that lists the monitors that are out of quorum or too old for `release`; undefined if there are none. */
const upgradeError = (context: Context, release: number): string | undefined => {
  const { monmap, quorum } = context
  if (!isFullQuorum(context)) {
    const syncing = syncingMonitors(context)
    const down = monmap.ranks.filter((name, rank) => !quorum.ranks.includes(rank) && !syncing.has(name))
    const downText = `not in quorum: ${down.map((name) => `mon.${name}`).join(', ')}; start or remove them first`
    return [...(down.length === 0 ? [] : [downText]), ...syncing.values()].join('. ')
  }
  const tooOldMons = monmap.ranks.filter((_, rank) => newestReleaseOf(quorum.metadata.get(rank)) < release)
  return tooOldMons.length === 0
    ? undefined
    : `too old for ${releaseName(release)}: ${tooOldMons.map((name) => `mon.${name}`).join(', ')}; replace or upgrade them first`
}

// Returns the newest release that a monitor supports. A Ceph monitor has one release; a Monclave monitor can act as several.
const newestReleaseOf = (metadata: ReadonlyMap<string, string> = new Map()): number =>
  releaseOfName(metadata.get(NEWEST_RELEASE_FIELD) ?? metadata.get('ceph_release') ?? '') ?? 0

const confirmationText = ({ monmap, services, options }: Context, release: number): string => {
  const { monFeatures, version } = configuredInfoOf(release, options)
  const gainsPolicy = monmap.ciphers === undefined && (monFeatures & MON_FEATURE.cephxAes256k) !== 0n
  const [name, oldest] = [releaseName(release), release - OLDER_RELEASES_MAX]
  return [
    `There is no way back: monitors older than ${gainsPolicy ? version : name} can neither join this cluster nor open its stores afterwards.`,
    'Its present OSDs, managers, metadata servers and clients keep working.',
    services.osdmap.map.requireOsdRelease < oldest
      ? `Run 'ceph osd require-osd-release ${releaseName(oldest)}' before you start an OSD of ${name}.`
      : `OSDs older than ${releaseName(oldest)} cannot be added.`,
    `Once all OSDs are upgraded, health warns of OSD_UPGRADE_FINISHED until you run 'ceph osd require-osd-release ${name}'.`,
    ...(gainsPolicy ? [NEW_POLICY_NOTICE] : []),
    'Pass --yes-i-really-mean-it if you really wish to continue.',
  ].join(' ')
}
