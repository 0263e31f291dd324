/** Runs at once the work that a service would leave to a job. */
import { finishWorkOn } from '#ceph/store/long-range.ts'
import type { Op } from '#ceph/store/transaction.ts'
import { completeReply } from '#service/command/long-reply.ts'
import type {
  CommandReply,
  Context,
  Output,
  PaxosService,
  ServiceName,
  ServicePendings,
} from '#service/contract.ts'

export const replyOf = ({ store }: Pick<Context, 'store'>, reply: Output): CommandReply =>
  finishWorkOn(store, completeReply(reply))

export const pendingOps = <N extends ServiceName>(
  service: PaxosService<N>,
  context: Context,
  pending: ServicePendings[N],
): readonly Op[] => {
  const ops = service.encodePending(context, pending)
  return 'next' in ops ? finishWorkOn(context.store, ops) : ops
}
