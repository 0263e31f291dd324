/**
 * Loads the osdmap's erasure code profiles, and creates CRUSH rules for erasure-coded pools.
 *
 * Source: ceph src/mon/OSDMonitor.cc OSDMonitor::get_erasure_code, crush_rule_create_erasure;
 * src/erasure-code/ErasureCode.cc ErasureCode::create_rule; lrc/ErasureCodeLrc.cc ErasureCodeLrc::create_rule.
 */
import * as E from 'fp-ts/lib/Either.js'
import { ERRNO } from '#ceph/errno.ts'
import { classIdOfName } from '#ceph/map/crush/class-edit.ts'
import { isMsrRule } from '#ceph/map/crush/crush-map.ts'
import type { CrushDraft } from '#ceph/map/crush/draft.ts'
import {
  addMultiStepRule,
  addSimpleRule,
  addMsrRule,
  ANY_SIZE,
  INDEP_SIZE_MIN,
  type RuleSizes,
} from '#ceph/map/crush/rule-edit.ts'
import { POOL_TYPE } from '#ceph/map/osd-map/constant.ts'
import { SINCE } from '#ceph/map/release-rule.ts'
import { failed } from '#service/command/reply.ts'
import type { CommandReply, ServicePendings, Context } from '#service/contract.ts'
import { checkClientCompat } from '../crush/client-support.ts'
import { crushDraft, EMPTY_NAME_REPLY, refuseUnstorable, withCrush } from '../crush/crush-change.ts'
import {
  refuseMoreRules,
  ruleIdOfName,
  type RulePlacement,
  parseRulePlacement,
} from '../crush/crush-rule-start.ts'
import type { OsdmapPending } from '../state.ts'
import { type ErasureCode, loadErasureCode } from './erasure-code.ts'
import { printProfile } from './profile-reader.ts'

/** Loads the erasure code for the committed profile `profileName`. */
export const loadCommittedErasureCode = (
  context: Context,
  profileName: string,
): E.Either<CommandReply, ErasureCode> => {
  const profile =
    context.services.osdmap.map.erasureCodeProfiles.get(profileName) ?? new Map<string, string>()
  if (!profile.has('plugin'))
    return E.left(
      failed(
        ERRNO.EINVAL,
        "cannot determine the erasure code plugin because there is no 'plugin' entry in the " +
          `erasure_code_profile ${printProfile(profile)}`,
      ),
    )
  return loadErasureCode(profile, context)
}

interface NewRule {
  readonly id: number
  /** The pending change with the rule; unchanged if the rule existed. */
  readonly osdmap: OsdmapPending
  readonly existed: 'committed' | 'pending' | undefined
}

/** Returns the rule `name`, and creates it from the profile if it does not exist. */
export const ensureErasureRule = (
  context: Context,
  pendings: ServicePendings,
  name: string,
  profileName: string,
): E.Either<CommandReply, NewRule> => {
  if (name === '') return E.left(EMPTY_NAME_REPLY)
  const { osdmap } = pendings
  const { crush } = context.services.osdmap.map
  const committedRuleId = ruleIdOfName(crush, name)
  if (committedRuleId !== undefined)
    return E.right({
      id: crush.rules[committedRuleId]?.ruleset ?? committedRuleId,
      osdmap,
      existed: 'committed',
    })
  const draft = crushDraft(context, pendings)
  const pendingRuleId = ruleIdOfName(draft, name)
  if (pendingRuleId !== undefined)
    return E.right({ id: draft.rules[pendingRuleId]?.ruleset ?? pendingRuleId, osdmap, existed: 'pending' })
  const code = loadCommittedErasureCode(context, profileName)
  if (E.isLeft(code)) return code
  const { dataChunks, codingChunks } = code.right
  const sizes: RuleSizes =
    context.release >= SINCE.rulesForAnySize ? ANY_SIZE : [INDEP_SIZE_MIN, dataChunks + codingChunks]
  const id = addErasureRule(draft, name, code.right, sizes, context.release >= SINCE.msrRules)
  return E.flatMap(id, (ruleId): E.Either<CommandReply, NewRule> => {
    const rule = draft.rules[ruleId]
    const refusal =
      refuseUnstorable(draft) ??
      (rule !== undefined && isMsrRule(rule) ? checkClientCompat(context, draft.done()) : undefined)
    return refusal === undefined
      ? E.right({ id: ruleId, osdmap: withCrush(osdmap, draft), existed: undefined })
      : E.left(refusal)
  })
}

const addErasureRule = (
  draft: CrushDraft,
  name: string,
  { profile, ruleSteps }: ErasureCode,
  sizes: RuleSizes,
  hasDomainCounts: boolean,
): E.Either<CommandReply, number> => {
  const rootArgs = { root: profile.get('crush-root') ?? '', class: profile.get('crush-device-class') ?? '' }
  const commonFields = { name, poolType: POOL_TYPE.erasure, sizes }
  if (ruleSteps !== undefined) {
    const noRoomReply = refuseMoreRules(draft)
    if (noRoomReply !== undefined) return E.left(noRoomReply)
    const root = resolveLrcRoot(draft, rootArgs)
    if (E.isLeft(root)) return root
    const unknownTypeStep = ruleSteps.find(({ type }) => typeIdOfName(draft, type) === undefined)
    if (unknownTypeStep !== undefined)
      return E.left(failed(ERRNO.EINVAL, `unknown crush type ${unknownTypeStep.type}`))
    const choose = ruleSteps.map((step) => ({ ...step, type: typeIdOfName(draft, step.type) ?? 0 }))
    return E.right(addMultiStepRule(draft, { ...commonFields, root: root.right, choose }))
  }
  const type = profile.get('crush-failure-domain') ?? ''
  const [domains = 0, devicesPerDomain = 0] = DOMAIN_COUNTS.map((count) =>
    hasDomainCounts ? Number(profile.get(count) ?? 0) : 0,
  )
  if (devicesPerDomain > 1 && domains < 1)
    return E.left(
      failed(ERRNO.EINVAL, `${DOMAIN_COUNTS[0]} ${domains} must be >= 1 if ${DOMAIN_COUNTS[1]} specified`),
    )
  const start = parseRulePlacement(draft, { ...rootArgs, type, mode: 'indep' })
  return E.map((rule: RulePlacement) =>
    devicesPerDomain > 1
      ? addMsrRule(draft, { name, ...rule, domains, devicesPerDomain })
      : addSimpleRule(draft, { ...commonFields, ...rule, count: Math.max(0, domains) }),
  )(start)
}

/** The profile keys for the number of failure domains and the number of OSDs in each, since release 19. */
export const DOMAIN_COUNTS = ['crush-num-failure-domains', 'crush-osds-per-failure-domain'] as const

const typeIdOfName = ({ typeNames }: CrushDraft, name: string): number | undefined =>
  [...typeNames].find(([, candidate]) => candidate === name)?.[0]

// Resolves the root of an lrc rule. That plugin has its own error messages for a missing root or class.
const resolveLrcRoot = (
  draft: CrushDraft,
  { root, class: className }: { readonly root: string; readonly class: string },
): E.Either<CommandReply, number> => {
  const id = draft.idOfName(root)
  if (id === undefined) return E.left(failed(ERRNO.ENOENT, `root item ${root} does not exist`))
  if (className === '') return E.right(id)
  const classId = classIdOfName(draft, className)
  if (classId === undefined) return E.left(failed(ERRNO.ENOENT, `device class ${className} does not exist`))
  const shadow = draft.classBuckets.get(id)?.get(classId)
  return shadow === undefined
    ? E.left(failed(ERRNO.EINVAL, `root item ${root} has no devices with class ${className}`))
    : E.right(shadow)
}
