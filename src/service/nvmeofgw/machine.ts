/**
 * The statechart of one gateway's role in one ANA group. Its transitions are generated from spec/MonNvmeof.tla; this file adds the timers.
 *
 * | mode              | serves | meaning                                                                        |
 * | ----------------- | ------ | ------------------------------------------------------------------------------ |
 * | standby           | no     |                                                                                |
 * | waitBlocklist     | yes    | it takes over, and has yet to report the osdmap that fences the failed gateway |
 * | active            | yes    |                                                                                |
 * | waitFailback      | no     | it gives the ANA group back                                                    |
 * | ownerWaitFailback | no     | it gets the ANA group when the other gateway has stopped serving it            |
 */
import { setup } from 'xstate'
import { drive, machineTypes } from '#base/drive.ts'
import type { Role, RoleMode } from '#ceph/map/nvmeof-gw-map/gw-map.ts'
import { NVMEOF_TRANSITIONS, type NvmeofAction } from './transitions.ts'

/** Source: ceph src/mon/NVMeofGwMap.cc set_failover_gw_for_ANA_group, find_failback_gw. */
const BLOCKLIST_SECONDS = 30
const FAILBACK_SECONDS = 3

const generated = (mode: RoleMode) => ({ on: NVMEOF_TRANSITIONS[mode] })
const timed = (seconds: number) =>
  ({ entry: { type: 'StartTimer', params: { seconds } }, exit: 'StopTimer' }) as const

const roleMachine = setup({
  types: machineTypes<{ events: { readonly type: NvmeofAction }; context: object }>(),
  actions: {
    StartTimer: (_, _params: { readonly seconds: number }) => undefined,
    StopTimer: () => undefined,
  },
}).createMachine({
  id: 'role',
  context: {},
  initial: 'standby',
  states: {
    standby: generated('standby'),
    waitBlocklist: { ...generated('waitBlocklist'), ...timed(BLOCKLIST_SECONDS) },
    active: generated('active'),
    waitFailback: { ...generated('waitFailback'), ...timed(FAILBACK_SECONDS) },
    ownerWaitFailback: generated('ownerWaitFailback'),
  } satisfies Record<keyof typeof NVMEOF_TRANSITIONS, object>,
})

const driver = drive(roleMachine)

/** The role after an event at the time of day `nowMs`; `role` itself if its mode does not expect the event. */
export const stepRole = (role: Role, type: NvmeofAction, nowMs: number): Role => {
  if (!(type in NVMEOF_TRANSITIONS[role.mode])) return role
  const [{ value }, effects] = driver.next(roleMachine.resolveState({ value: role.mode, context: {} }), {
    type,
  })
  let { timer } = role
  for (const effect of effects)
    timer =
      effect.type === 'StartTimer'
        ? { isRunning: true, ...effect.params, endMs: Math.floor(nowMs) + 1000 * effect.params.seconds }
        : timer && { ...timer, isRunning: false }
  return { ...role, mode: value, timer }
}
