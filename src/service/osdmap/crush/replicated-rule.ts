/** Shared by `osd crush rule create-simple` and `create-replicated`. Source: ceph src/mon/OSDMonitor.cc prepare_command_impl. */
import * as E from 'fp-ts/lib/Either.js'
import { addSimpleRule, ANY_SIZE } from '#ceph/map/crush/rule-edit.ts'
import { POOL_TYPE } from '#ceph/map/osd-map/constant.ts'
import { SINCE } from '#ceph/map/release-rule.ts'
import type { CommandUpdate } from '#service/command/command.ts'
import { replied, done, prepared } from '#service/command/reply.ts'
import type { Command, Context, Request, ServicePendings } from '#service/contract.ts'
import { crushDraft, proposeCrush } from './crush-change.ts'
import { ruleIdOfName, type RuleArgs, parseRulePlacement } from './crush-rule-start.ts'

/** Adds the rule unless a rule with that name exists. */
export const addReplicatedRule = (
  context: Context,
  pendings: ServicePendings,
  request: Request,
  { args }: Command<RuleArgs & { readonly name: string }>,
): CommandUpdate => {
  const { name } = args
  const existsReply = done(`rule ${name} already exists`)
  if (ruleIdOfName(context.services.osdmap.map.crush, name) !== undefined)
    return replied(request, existsReply)
  const draft = crushDraft(context, pendings)
  if (ruleIdOfName(draft, name) !== undefined)
    return prepared(request, { osdmap: pendings.osdmap }, existsReply)
  const start = parseRulePlacement(draft, args)
  if (E.isLeft(start)) return start
  const sizes = context.release >= SINCE.rulesForAnySize ? ANY_SIZE : undefined
  addSimpleRule(draft, { name, poolType: POOL_TYPE.replicated, sizes, ...start.right })
  return proposeCrush(request, pendings, draft)
}
