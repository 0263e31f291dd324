/** Arguments of commands that create simple rules. Source: ceph src/crush/CrushWrapper.cc CrushWrapper::add_simple_rule_at. */
import * as E from 'fp-ts/lib/Either.js'
import { ERRNO } from '#ceph/errno.ts'
import { classIdOfName } from '#ceph/map/crush/class-edit.ts'
import type { CrushMap } from '#ceph/map/crush/crush-map.ts'
import type { CrushDraft } from '#ceph/map/crush/draft.ts'
import { hasRoomForRule } from '#ceph/map/crush/rule-edit.ts'
import { failed } from '#service/command/reply.ts'
import type { CommandReply } from '#service/contract.ts'

/** Id of the rule called `name`. */
export const ruleIdOfName = (map: Pick<CrushMap, 'ruleNames'>, name: string): number | undefined =>
  [...map.ruleNames].find(([, candidate]) => candidate === name)?.[0]

export interface RulePlacement {
  readonly root: number
  readonly failureDomain: number
  readonly mode: 'firstn' | 'indep'
}

/** Arguments of a simple rule; an omitted argument is undefined or empty. */
export interface RuleArgs {
  readonly root?: string | undefined
  readonly type?: string | undefined
  readonly class?: string | undefined
  readonly mode?: string | undefined
}

/** The error reply if the CRUSH map has no room for another rule; otherwise undefined. */
export const refuseMoreRules = (draft: CrushDraft): CommandReply | undefined =>
  hasRoomForRule(draft)
    ? undefined
    : failed(ERRNO.ENOSPC, 'the CRUSH map already has the maximum number of rules: remove an unused rule')

/** Resolves the root, failure domain and mode that the arguments specify, or returns the error reply. */
export const parseRulePlacement = (
  draft: CrushDraft,
  args: RuleArgs,
): E.Either<CommandReply, RulePlacement> => {
  const { root: rootName = '', type: typeName = '', class: className = '', mode: requestedMode = '' } = args
  const noRoomReply = refuseMoreRules(draft)
  if (noRoomReply !== undefined) return E.left(noRoomReply)
  const root = draft.idOfName(rootName)
  if (root === undefined) return E.left(failed(ERRNO.ENOENT, `root item ${rootName} does not exist`))
  const type = typeName === '' ? 0 : [...draft.typeNames].find(([, candidate]) => candidate === typeName)?.[0]
  if (type === undefined) return E.left(failed(ERRNO.EINVAL, `unknown type ${typeName}`))
  const takeItem = className === '' ? E.right(root) : shadowOf(draft, root, rootName, className)
  if (E.isLeft(takeItem)) return takeItem
  const mode = requestedMode === '' ? 'firstn' : requestedMode
  return mode === 'firstn' || mode === 'indep'
    ? E.right({ root: takeItem.right, failureDomain: type, mode })
    : E.left(failed(ERRNO.EINVAL, `unknown mode ${mode}`))
}

const shadowOf = (
  draft: CrushDraft,
  root: number,
  rootName: string,
  className: string,
): E.Either<CommandReply, number> => {
  const id = classIdOfName(draft, className)
  if (id === undefined) return E.left(failed(ERRNO.EINVAL, `device class ${className} does not exist`))
  const shadow = draft.classBuckets.get(root)?.get(id)
  return shadow === undefined
    ? E.left(failed(ERRNO.EINVAL, `root ${rootName} has no devices with class ${className}`))
    : E.right(shadow)
}
