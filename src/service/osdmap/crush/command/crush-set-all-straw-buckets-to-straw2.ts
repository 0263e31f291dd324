/** `osd crush set-all-straw-buckets-to-straw2`: the items keep their weights. Source: ceph src/mon/OSDMonitor.cc OSDMonitor::prepare_command_impl. */
import { buildBucket, contentOf } from '#ceph/map/crush/bucket.ts'
import { serviceCommand } from '#service/command/command.ts'
import { replied } from '#service/command/reply.ts'
import { checkClientCompat } from '../client-support.ts'
import { crushDraft, proposeCrush } from '../crush-change.ts'

export const crushSetAllStrawBucketsToStraw2 = serviceCommand({
  service: 'osdmap',
  signature: 'osd crush set-all-straw-buckets-to-straw2',
  help: 'convert all CRUSH current straw buckets to use the straw2 algorithm',
  module: 'osd',
  perms: 'rw',
  update: (context, pendings, request) => {
    const draft = crushDraft(context, pendings)
    for (const [index, bucket] of draft.buckets.entries())
      if (bucket?.alg === 'straw')
        draft.buckets[index] = buildBucket(
          bucket,
          'straw2',
          contentOf(bucket),
          draft.tunables.strawCalcVersion,
        )
    const refusal = checkClientCompat(context, draft.done())
    return refusal === undefined ? proposeCrush(request, pendings, draft) : replied(request, refusal)
  },
})
