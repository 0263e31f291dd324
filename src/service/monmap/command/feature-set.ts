/** `mon feature set`: makes a feature persistent. Source: ceph src/mon/MonmapMonitor.cc MonmapMonitor::prepare_command. */
import { withRaisedRelease } from '../../../map/mon-map/edit.ts'
import { monFeatureNames, monFeatureOfName } from '../../../map/mon-map/mon-feature.ts'
import { serviceCommand } from '../../command.ts'
import { ERRNO } from '../../errno.ts'
import { replied, done, failed } from '../../reply.ts'
import { changeMonmap } from '../change.ts'
import { isSupportedByAll } from '../later-feature.ts'

const printFeatures = (features: bigint): string => `mon_feature_t([${monFeatureNames(features).join(',')}])`

export const monFeatureSet = serviceCommand({
  service: 'monmap',
  signature:
    'mon feature set name=feature_name,type=CephString name=yes_i_really_mean_it,type=CephBool,req=false',
  help: 'set provided feature on mon map',
  module: 'mon',
  perms: 'rw',
  absent: 'missing required feature name',
  update: (
    context,
    pendings,
    request,
    { args: { feature_name: name, yes_i_really_mean_it: isConfirmed = false } },
  ) => {
    const { monmap, quorum } = context
    const feature = monFeatureOfName(name)
    if (feature === undefined) return replied(request, failed(ERRNO.ENOENT, `unknown feature '${name}'`))
    if (!isConfirmed)
      return replied(
        request,
        failed(
          ERRNO.EPERM,
          "please specify '--yes-i-really-mean-it' if you really, **really** want to set feature " +
            `'${printFeatures(feature)}' in the monmap.`,
        ),
      )
    if ((quorum.monFeatures & feature) === 0n && !isSupportedByAll(context, feature))
      return replied(
        request,
        failed(
          ERRNO.EINVAL,
          `current quorum does not support feature '${printFeatures(feature)}'; ` +
            `supported features: ${printFeatures(quorum.monFeatures)}`,
        ),
      )
    const reply = done(`setting feature '${printFeatures(feature)}'`)
    if ((monmap.persistentFeatures & feature) !== 0n) return replied(request, reply)
    return changeMonmap(pendings, request, reply, (map) => withRaisedRelease(map, map.minMonRelease, feature))
  },
})
