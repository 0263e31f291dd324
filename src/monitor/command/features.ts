/** `features`: the number of clients and daemons with each set of features, over all monitors of the quorum. */
import * as E from 'fp-ts/lib/Either.js'
import { decodeFrom } from '../../codec/reader.ts'
import { decodeFeatureMap, mergeFeatureMaps } from '../../codec/type/feature-map.ts'
import { prettyOutput } from '../../service/reply.ts'
import { releaseOf } from '../context.ts'
import { featureMapJson } from '../status/mon-status.ts'
import { monitorCommand } from './monitor-command.ts'

export const features = monitorCommand({
  signature: 'features',
  help: 'report of connected features',
  module: 'mon',
  perms: 'r',
  isLeaderOnly: true,
  run: (state, _context, command) => {
    const quorumFeatures = [...state.peerFeatureMaps.values()].reduce((map, bytes) => {
      const decoded = decodeFrom(decodeFeatureMap, bytes)
      return E.isRight(decoded) ? mergeFeatureMaps(map, decoded.right) : map
    }, state.features)
    return prettyOutput(command, featureMapJson(quorumFeatures, releaseOf(state)))
  },
})
