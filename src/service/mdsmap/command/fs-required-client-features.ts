/** `fs required_client_features NAME add|rm FEATURE`. Source: ceph src/mon/FSCommands.cc RequiredClientFeaturesHandler. */
import * as E from 'fp-ts/lib/Either.js'
import { parseInteger } from '#ceph/config/parse-number.ts'
import { ERRNO } from '#ceph/errno.ts'
import {
  clientFeatureName,
  clientFeaturesForRelease,
  clientFeatureOfName,
} from '#ceph/map/fs-map/client-feature.ts'
import { withItem, withoutItem } from '#ceph/map/fs-map/fs-map-change.ts'
import { filesystemCommand, withMdsFields } from '../fs-command.ts'
import { propose, type Outcome, refuse, noChange } from '../outcome.ts'

export const fsRequiredClientFeatures = filesystemCommand({
  signature:
    'fs required_client_features name=fs_name,type=CephString name=subop,type=CephChoices,strings=add|rm name=val,type=CephString ',
  help: 'add/remove required features of clients',
  module: 'mds',
  perms: 'rw',
  change: ({ pendings, context }, fs, { subop, val }) => {
    if (subop !== 'add' && subop !== 'rm')
      return refuse(ERRNO.EINVAL, `Must either add or rm a feature; ${subop} is not recognized`)
    if (val === '') return refuse(ERRNO.EINVAL, 'Missing feature id/name')
    const found = parseFeature(val, context.release)
    if (E.isLeft(found)) return found.left
    const feature = found.right
    const { requiredClientFeatures: required } = fs.mdsMap
    const name = clientFeatureName(feature)
    if (required.has(feature) === (subop === 'add'))
      return noChange(`feature '${name}' is already ${subop === 'add' ? 'set' : 'unset'}`)
    return subop === 'add'
      ? propose(
          withMdsFields(pendings, fs, { requiredClientFeatures: withItem(required, feature) }),
          `added feature '${name}' to required_client_features`,
        )
      : propose(
          withMdsFields(pendings, fs, { requiredClientFeatures: withoutItem(required, feature) }),
          `removed feature '${name}' from required_client_features`,
        )
  },
})

const parseFeature = (text: string, release: number): E.Either<Outcome, number> => {
  const named = clientFeatureOfName(text, release)
  if (named !== undefined) return E.right(named)
  const id = parseInteger(text)
  if (E.isLeft(id)) return E.left(refuse(ERRNO.EINVAL, `Invalid feature name: ${text}`))
  return id.right < 0n || id.right >= BigInt(clientFeaturesForRelease(release).length)
    ? E.left(refuse(ERRNO.EINVAL, `Invalid feature id: ${id.right}`))
    : E.right(Number(id.right))
}
