/** `osd set-require-min-compat-client <release>`. Source: ceph src/mon/OSDMonitor.cc OSDMonitor::prepare_command_impl. */
import { ENTITY_TYPE } from '#ceph/codec/type/entity-name.ts'
import { releaseOfFeatures, featuresOfRelease } from '#ceph/codec/type/feature.ts'
import { releaseName, releaseOfName } from '#ceph/codec/type/release.ts'
import { ERRNO } from '#ceph/errno.ts'
import { minCompatClient } from '#ceph/map/osd-map/min-compat-client.ts'
import { serviceCommand } from '#service/command/command.ts'
import { replied, done, failed, prepared } from '#service/command/reply.ts'
import type { Context } from '#service/contract.ts'
import { withInc } from '../pending.ts'

export const osdSetRequireMinCompatClient = serviceCommand({
  service: 'osdmap',
  signature:
    'osd set-require-min-compat-client name=version,type=CephString name=yes_i_really_mean_it,type=CephBool,req=false',
  help: 'set the minimum client version we will maintain compatibility with',
  module: 'osd',
  perms: 'rw',
  update: (context, pendings, request, { args: { version, yes_i_really_mean_it: isConfirmed = false } }) => {
    const release = releaseOfName(version, context.release)
    if (release === undefined)
      return replied(request, failed(ERRNO.EINVAL, `version ${version} is not recognized`))
    const { map } = context.services.osdmap
    const requiredRelease = minCompatClient(map)
    if (release < requiredRelease)
      return replied(
        request,
        failed(
          ERRNO.EPERM,
          `osdmap current utilizes features that require ${releaseName(requiredRelease)};` +
            ` cannot set require_min_compat_client below that to ${releaseName(release)}`,
        ),
      )
    const oldClients = isConfirmed ? [] : describeOldClients(context, release)
    if (oldClients.length > 0)
      return replied(
        request,
        failed(
          ERRNO.EPERM,
          `cannot set require_min_compat_client to ${version}: ${oldClients.join('; ')};` +
            ' add --yes-i-really-mean-it to do it anyway',
        ),
      )
    const osdmap = withInc(pendings.osdmap, { newRequireMinCompatClient: release })
    return prepared(request, { osdmap }, done(`set require_min_compat_client to ${releaseName(release)}`))
  },
})

const CLIENT_TYPES = ['client', 'mds', 'mgr'] as const

// Describes the clients of all quorum members that lack features of the release, with one line for each type and feature set.
const describeOldClients = (context: Context, release: number): readonly string[] => {
  const requiredFeatures = featuresOfRelease(release)
  const connected = context.connectedFeatures()
  return CLIENT_TYPES.flatMap((type) =>
    [...(connected.get(ENTITY_TYPE[type]) ?? [])]
      .filter(([features]) => (~features & requiredFeatures) !== 0n)
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .map(
        ([features, count]) =>
          `${count} connected ${type}(s) look like ${releaseName(releaseOfFeatures(features, context.release))}` +
          ` (missing 0x${(~features & requiredFeatures).toString(16)})`,
      ),
  )
}
