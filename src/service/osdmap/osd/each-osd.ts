/**
 * `osd in`, `out`, `down`, `stop` and `rm` take a list of OSDs and report the result for each one.
 * Source: ceph src/mon/OSDMonitor.cc OSDMonitor::prepare_command_impl.
 */
import * as E from 'fp-ts/lib/Either.js'
import { withEntries, withEntry } from '#base/ordered.ts'
import { ERRNO, printErrno } from '#ceph/errno.ts'
import type { OsdXinfo } from '#ceph/map/osd-map/osd-info.ts'
import { osdExists, osdIds, osdOf, type OsdMap } from '#ceph/map/osd-map/osd-map.ts'
import { replied, prepared } from '#service/command/reply.ts'
import type {
  Command,
  CommandReply,
  Context,
  Request,
  ServiceEffect,
  ServicePendings,
  UpdateResult,
} from '#service/contract.ts'
import { clusterLog } from '#service/proposal/effects.ts'
import { withInc } from '../pending.ts'
import type { OsdmapPending } from '../state.ts'
import { isEveryOsd, readOsdId } from './osd-id.ts'

/** New values for an OSD in the next epoch. */
interface OsdChange {
  /** The OSD's state bits to toggle, as in the incremental's new_state. */
  readonly flips?: number
  readonly weight?: number
  readonly xinfo?: Partial<OsdXinfo>
}

/** A command's result for one OSD. */
interface OsdOutcome {
  readonly change?: OsdChange
  /** The whole pending state including this OSD's change; used for changes that OsdChange cannot express. */
  readonly pending?: OsdmapPending
  /** The reply's text for this OSD. */
  readonly text: string
  /** Whether `text` is also part of the reply when the command is for all OSDs. */
  readonly isAlwaysReported: boolean
  readonly log?: string
  readonly errno?: number
}

interface OsdStepInput<Args> {
  readonly context: Context
  readonly request: Request
  readonly args: Args
  /** Whether the command has already changed an OSD earlier in the list. */
  readonly followsChange: boolean
}

interface IdArgs {
  readonly ids: readonly string[]
}

/**
 * Creates an update handler that applies `action` to each listed OSD; `wildcardOsds` returns the OSDs that a wildcard such as `any` stands
 * for.
 */
export const forEachOsd =
  <Args extends IdArgs = IdArgs>(
    action: (pending: OsdmapPending, osd: number, input: OsdStepInput<Args>) => OsdOutcome,
    wildcardOsds: (map: OsdMap) => readonly number[] = osdIds,
  ) =>
  (context: Context, pendings: ServicePendings, request: Request, { args }: Command<Args>): UpdateResult => {
    const { map } = context.services.osdmap
    const isAll = isEveryOsd(args.ids)
    const items = isAll ? wildcardOsds(map).map(String) : args.ids
    let pending = pendings.osdmap
    const changes = new Map<number, OsdChange>()
    let hasChanged = false
    let code = 0
    const texts: string[] = []
    const effects: ServiceEffect[] = []
    for (const item of items) {
      const osd = readOsdId(item)
      if (E.isLeft(osd)) {
        texts.push(`${osd.left}invalid osd id-1`)
        code = -ERRNO.EINVAL
        continue
      }
      if (!osdExists(map, osd.right)) {
        texts.push(`osd.${osd.right} does not exist. `)
        continue
      }
      const outcome = action(pending, osd.right, { context, request, args, followsChange: hasChanged })
      if (outcome.isAlwaysReported || !isAll) texts.push(outcome.text)
      if (outcome.errno !== undefined) code = -outcome.errno
      if (outcome.log !== undefined) effects.push(clusterLog('info', outcome.log))
      if (outcome.change !== undefined) changes.set(osd.right, outcome.change)
      pending = outcome.pending ?? pending
      hasChanged ||= outcome.change !== undefined || outcome.pending !== undefined
    }
    pending = withChanges(map, pending, changes)
    const reply = buildReply(code, texts.join(''))
    return hasChanged ? prepared(request, { osdmap: pending }, reply, { effects }) : replied(request, reply)
  }

const buildReply = (code: number, text: string): CommandReply => ({
  code,
  text: text === '' && code < 0 ? printErrno(code) : text,
  data: Buffer.alloc(0),
})

// Applies all changes in one batch. Each Map of the incremental is copied only once, because a command may affect all OSDs.
const withChanges = (
  map: OsdMap,
  pending: OsdmapPending,
  changes: ReadonlyMap<number, OsdChange>,
): OsdmapPending => {
  if (changes.size === 0) return pending
  const { newState, newWeight, newXinfo } = pending.inc
  const stateEntries: [number, number][] = []
  const weightEntries: [number, number][] = []
  const xinfoEntries: [number, OsdXinfo][] = []
  for (const [osd, { flips, weight, xinfo }] of changes) {
    if (flips !== undefined) stateEntries.push([osd, flips])
    if (weight !== undefined) weightEntries.push([osd, weight])
    if (xinfo !== undefined) xinfoEntries.push([osd, { ...osdOf(map, osd).xinfo, ...xinfo }])
  }
  return withInc(pending, {
    newState: withEntries(newState, stateEntries),
    newWeight: withEntries(newWeight, weightEntries),
    newXinfo: withEntries(newXinfo, xinfoEntries),
  })
}

export const withWeight = (pending: OsdmapPending, osd: number, weight: number): OsdmapPending =>
  withInc(pending, { newWeight: withEntry(pending.inc.newWeight, osd, weight) })
