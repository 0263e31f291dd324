/** Runs at once the work that a service would leave to a job. */
import type { Op } from '../../../src/store/transaction.ts'
import type {
  CommandReply,
  Context,
  Output,
  PaxosService,
  ServiceName,
  ServicePendings,
} from '../../../src/service/contract.ts'
import { completeReply } from '../../../src/service/long-reply.ts'
import { finishWorkOn } from '../../../src/store/long-range.ts'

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
