/** `mon feature set`: makes a feature persistent. Source: ceph src/mon/MonmapMonitor.cc MonmapMonitor::prepare_command. */
import { ERRNO } from '#ceph/errno.ts'
import { pointFeaturesOfRelease } from '#ceph/map/ceph-version.ts'
import { withRaisedRelease } from '#ceph/map/mon-map/edit.ts'
import { MON_FEATURE, monFeatureNames, monFeatureOfName } from '#ceph/map/mon-map/mon-feature.ts'
import { SINCE } from '#ceph/map/release-rule.ts'
import { serviceCommand } from '#service/command/command.ts'
import { replied, done, failed } from '#service/command/reply.ts'
import { changeMonmap } from '../change.ts'
import { NEW_POLICY_NOTICE } from '../ciphers.ts'
import { isSupportedByAll } from '../later-feature.ts'
import { syncingMonitors, whyBlocked } from '../release.ts'

const featuresText = (features: bigint, release: number): string => {
  const list = `[${monFeatureNames(features).join(',')}]`
  return release < SINCE.bareMonFeatures ? `mon_feature_t(${list})` : list
}

const POLICY_CONFIRMATION = ` This cannot be undone, and excludes monitors before 19.2.6 and 20.2.4. ${NEW_POLICY_NOTICE}`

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
    const printFeatures = (features: bigint): string => featuresText(features, context.release)
    const feature = monFeatureOfName(name)
    if (feature === undefined) return replied(request, failed(ERRNO.ENOENT, `unknown feature '${name}'`))
    if (!isConfirmed)
      return replied(
        request,
        failed(
          ERRNO.EPERM,
          "please specify '--yes-i-really-mean-it' if you really, **really** want to set feature " +
            `'${printFeatures(feature)}' in the monmap.` +
            (feature === MON_FEATURE.cephxAes256k && monmap.ciphers === undefined ? POLICY_CONFIRMATION : ''),
        ),
      )
    // The feature of a point release needs all monitors in the quorum.
    const remedies =
      (pointFeaturesOfRelease(context.release) & feature) === 0n ? [] : [...syncingMonitors(context).values()]
    if ((quorum.monFeatures & feature) === 0n && !isSupportedByAll(context, feature))
      return replied(
        request,
        failed(
          ERRNO.EINVAL,
          `current quorum does not support feature '${printFeatures(feature)}'; ` +
            `supported features: ${printFeatures(quorum.monFeatures)}` +
            remedies.map((text) => `. ${text}`).join(''),
        ),
      )
    const reply = done(`setting feature '${printFeatures(feature)}'`)
    if ((monmap.persistentFeatures & feature) !== 0n) {
      const remark =
        context.release < SINCE.repeatedFeatureText
          ? ''
          : ` feature '${printFeatures(feature)}' already set on monmap`
      return replied(request, done(reply.text + remark))
    }
    // The feature of a later release would exclude the only monitors of Ceph that admit all OSDs.
    const why = isSupportedByAll(context, feature) ? undefined : whyBlocked(context, quorum.minRelease)
    if (why !== undefined) return replied(request, failed(ERRNO.EPERM, why))
    return changeMonmap(pendings, request, reply, (map) => withRaisedRelease(map, map.minMonRelease, feature))
  },
})
