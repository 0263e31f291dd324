/**
 * `fs feature ls`: lists the features that clients can be required to support.
 *
 * Source: ceph src/mon/MDSMonitor.cc MDSMonitor::preprocess_command.
 */
import { clientFeaturesForRelease } from '#ceph/map/fs-map/client-feature.ts'
import { serviceCommand } from '#service/command/command.ts'
import { formatted, streamed } from '#service/command/reply.ts'

export const fsFeatureLs = serviceCommand({
  service: 'mdsmap',
  signature: 'fs feature ls',
  help: 'list available cephfs features to be set/unset',
  module: 'mds',
  perms: 'r',
  query: ({ release }, _request, command) =>
    streamed(
      formatted(
        command,
        () => clientFeaturesForRelease(release).map((name, index) => ({ index, name })),
        () =>
          clientFeaturesForRelease(release)
            .map((name, index) => `${index} ${name}\n`)
            .join(''),
      ),
    ),
})
