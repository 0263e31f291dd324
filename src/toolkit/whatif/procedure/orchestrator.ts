/**
 * cephadm's commands that add, replace and remove OSDs and hosts.
 *
 * `orch osd rm` only begins to drain an OSD, and returns. So the steps after it are judged while the data moves. The removal ends at
 * the next `wait`, at a command that needs it, or after the last step. It may really end earlier, but that moves no PG: the OSD
 * has the weight 0 by then.
 *
 * Source: ceph src/pybind/mgr/cephadm/services/osd.py OSD.start_draining, OSDRemovalQueue.process_removal_queue; module.py drain_host,
 * remove_host.
 */
import * as E from 'fp-ts/lib/Either.js'
import { ERRNO } from '#ceph/errno.ts'
import { WEIGHT_ONE } from '#ceph/map/crush/crush-map.ts'
import { parentOf } from '#ceph/map/crush/location.ts'
import { osdExists, osdIsDestroyed, osdIsUp } from '#ceph/map/osd-map/osd-map.ts'
import { failed } from '#service/command/reply.ts'
import { type CommandJson, mapOf } from '../copy.ts'
import { crushWeightOf } from '../fullness.ts'
import { osdsOfHost, type Removal, type Target, targetOf, withoutDaemons } from '../power.ts'
import {
  type Action,
  type ActionContext,
  cannotTell,
  caveat,
  changePower,
  commands,
  disable,
  sequence,
  step,
  switchOsds,
  untilSafeToDestroy,
} from './action.ts'
import { bucketOfHost, createOsd, DESCRIBE_OSDS, eraseDevice } from './disks.ts'

const wipe = (id: number, keepsId = false): CommandJson => ({
  prefix: keepsId ? 'osd destroy-actual' : 'osd purge-actual',
  id,
  yes_i_really_mean_it: true,
})

/** Sets the weights that drain the OSDs, or restores them. */
const setWeights = (removals: readonly Removal[], drains: boolean): Action =>
  sequence(({ copy }) => [
    commands(
      removals.flatMap(({ osd, keepsId, weight }): readonly CommandJson[] => {
        if (keepsId) return [{ prefix: drains ? 'osd out' : 'osd in', ids: [String(osd)] }]
        return parentOf(mapOf(copy).crush, osd) === undefined
          ? []
          : [{ prefix: 'osd crush reweight', name: `osd.${osd}`, weight: drains ? 0 : weight / WEIGHT_ONE }]
      }),
    ),
  ])

const beginRemovals = (osds: readonly number[], keepsId: boolean): Action =>
  sequence(({ copy, power }) => {
    const map = mapOf(copy)
    const added = [...new Set(osds)]
      .filter((osd) => !osdIsDestroyed(map, osd) && !power.removals.some((one) => one.osd === osd))
      .map((osd) => ({ osd, keepsId, weight: crushWeightOf(map, osd) }))
    return [setWeights(added, true), changePower(({ removals }) => ({ removals: [...removals, ...added] }))]
  })

const stopRemovals = (osds: readonly number[]): Action =>
  sequence(({ power: { removals } }) => {
    const stopped = removals.filter(({ osd }) => osds.includes(osd))
    if (stopped.length < new Set(osds).size)
      return [
        cannotTell(
          'the weight that an OSD had before its removal is unknown',
          'write `osd crush reweight` or `in` instead',
        ),
      ]
    return [
      setWeights(stopped, false),
      changePower(() => ({ removals: removals.filter((one) => !stopped.includes(one)) })),
      caveat('Assumed: a removal is stopped before it has finished.'),
    ]
  })

/** Removes the OSDs whose draining has finished. */
export const removeDrained: Action = sequence(({ power, isEmpty }) => {
  const drained = power.removals.filter(({ osd }) => isEmpty(osd))
  return drained.length === 0
    ? []
    : [
        switchOsds(
          'down',
          drained.map(({ osd }) => osd),
        ),
        commands(drained.map(({ osd, keepsId }) => wipe(osd, keepsId))),
      ]
})

/** Waits for the removals that `isNeeded` selects. */
export const finishRemovals = (isNeeded: (removal: Removal) => boolean = () => true): Action =>
  sequence(({ power }) => {
    const osds = power.removals.filter(isNeeded).map(({ osd }) => osd)
    return osds.length === 0 ? [] : [...untilSafeToDestroy(osds), removeDrained]
  })

/** cephadm may know names that the maps lack, so a runbook goes on after such a name. */
const unknownName =
  (why: string): Action =>
  ({ isInRunbook }) =>
    isInRunbook ? E.right([cannotTell(why, 'correct the name, or remove the line')]) : E.left(why)

const forOsds = (ids: string, act: (osds: readonly number[]) => readonly Action[]): Action =>
  sequence(({ copy }) => {
    const osds = ids.trim().replaceAll('osd.', '').split(' ').map(Number)
    const missing = osds.find((osd) => !osdExists(mapOf(copy), osd))
    return missing === undefined ? act(osds) : [unknownName(`there is no osd.${missing}`)]
  })

const forHost = (host: string, act: (target: Target, context: ActionContext) => readonly Action[]): Action =>
  sequence((context) => {
    const target = targetOf(context.power, mapOf(context.copy), [host])
    return E.isRight(target) && target.right.areas[0]?.isHost === true
      ? act(target.right, context)
      : [unknownName(`there is no host ${host}`)]
  })

const removeDaemons = (target: Target): Action =>
  sequence(({ copy }) => [
    changePower((power) => withoutDaemons(power, mapOf(copy), target)),
    caveat('Assumed: the monitors and MDSs of a drained or removed host stop, and are not replaced.'),
  ])

const removeHost = (host: string, flags: readonly string[]): Action =>
  forHost(host, (target, context) => {
    const { osds } = target
    const refuse =
      (why: string): Action =>
      ({ copy }) =>
        E.right({ copy, reply: failed(ERRNO.EINVAL, why) })
    const removeBucket = commands([{ prefix: 'osd crush rm', name: bucketOfHost(mapOf(context.copy), host) }])
    const rest = flags.includes('rm-crush-entry') ? [removeBucket] : []
    if (flags.includes('offline'))
      return flags.includes('force')
        ? [step('down', host), removeDaemons(target), commands(osds.map((osd) => wipe(osd))), removeBucket]
        : [refuse('--offline needs --force')]
    // The daemons go on running, without cephadm.
    if (flags.includes('force')) return rest
    return [
      finishRemovals(({ osd }) => osds.includes(osd)),
      sequence(({ copy, power }) => {
        // `finishRemovals` has said why these do not end.
        if (power.removals.some(({ osd }) => osds.includes(osd))) return []
        return osds.some((osd) => osdIsUp(mapOf(copy), osd))
          ? [refuse(`${host} still runs OSDs; \`orch host drain ${host}\` removes them`)]
          : rest
      }),
    ]
  })

/** A new OSD takes the id of a destroyed one of its host. Source: cephadm/services/osd.py OsdIdClaims. */
const addOsd = (host: string): Action =>
  sequence(({ copy, power }) => {
    const osds = osdsOfHost(power, mapOf(copy), host) ?? []
    const isReplaced = ({ osd, keepsId }: Removal): boolean => keepsId && osds.includes(osd)
    return [
      ...(power.removals.some(isReplaced)
        ? [caveat('Assumed: a disk is replaced only when its OSD has been destroyed.')]
        : []),
      finishRemovals(isReplaced),
      sequence((later) => [
        createOsd({ host, id: osds.find((osd) => osdIsDestroyed(mapOf(later.copy), osd)), starts: true }),
      ]),
    ]
  })

/** The words after `orch` without the flags, the flags that are modelled, and the action for the groups of the pattern. */
type Rule = readonly [
  line: RegExp,
  flags: readonly string[],
  act: (groups: readonly string[], flags: readonly string[]) => Action,
]

const RULES: readonly Rule[] = [
  // With --force, cephadm still waits for `safe-to-destroy`. --no-destroy is about the logical volumes.
  [
    /^osd rm((?: \d+)+)$/,
    ['replace', 'force', 'zap', 'no-destroy'],
    ([ids = ''], flags) => forOsds(ids, (osds) => [beginRemovals(osds, flags.includes('replace'))]),
  ],
  [/^osd rm stop((?: \d+)+)$/, [], ([ids = '']) => forOsds(ids, (osds) => [stopRemovals(osds)])],
  [
    /^daemon rm((?: osd\.\d+)+)$/,
    ['force'],
    ([ids = '']) => forOsds(ids, (osds) => [switchOsds('down', osds), disable(osds)]),
  ],
  [
    /^daemon restart (osd\.\d+)$/,
    ['force'],
    ([id = '']) => forOsds(id, (osds) => [switchOsds('down', osds), switchOsds('up', osds)]),
  ],
  [
    /^daemon add osd ([^\s:]+):(\/[^\s=]+)$/,
    [],
    ([host = '', devices = '']) => sequence(() => devices.split(',').map(() => addOsd(host))),
  ],
  [
    /^(?:daemon add|apply) osd(?: |$)/,
    ['all-available-devices'],
    () => cannotTell('it is unknown which OSDs cephadm creates', DESCRIBE_OSDS),
  ],
  [
    /^device zap (\S+) \S+$/,
    ['force'],
    ([host = '']) => sequence(({ copy, power }) => [eraseDevice(osdsOfHost(power, mapOf(copy), host))]),
  ],
  [
    /^host add (\S+)/,
    ['labels', 'addr', 'maintenance'],
    ([host = '']) =>
      caveat(`Not predicted: the daemons that cephadm's service specifications put on ${host}.`),
  ],
  [
    /^host drain (\S+)$/,
    ['force', 'keep-conf-keyring', 'zap-osd-devices'],
    ([host = '']) => forHost(host, (target) => [removeDaemons(target), beginRemovals(target.osds, false)]),
  ],
  [
    /^host rm (\S+)$/,
    ['force', 'offline', 'rm-crush-entry'],
    ([host = ''], flags) => removeHost(host, flags),
  ],
]

/** The action for the words after `orch`; undefined for a command or flag that is not modelled here. */
export const orchestratorAction = (words: readonly string[]): Action | undefined => {
  const line = words.filter((word) => !word.startsWith('--')).join(' ')
  const flags = words
    .filter((word) => word.startsWith('--'))
    .map((word) =>
      word
        .slice(2)
        .replace(/=true$|(?<=^labels|^addr)=.*/, '')
        .replaceAll('_', '-'),
    )
  for (const [pattern, known, act] of RULES) {
    const groups = pattern.exec(line)?.slice(1)
    if (groups !== undefined && flags.every((flag) => known.includes(flag))) return act(groups, flags)
  }
  return undefined
}
