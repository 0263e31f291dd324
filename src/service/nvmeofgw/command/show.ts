/** `nvme-gw show <pool> <group>`. The gateways read this output to balance their namespaces. */
import type { JsonRecord } from '#base/json.ts'
import { RELEASE } from '#ceph/codec/type/release.ts'
import {
  BEACON_DIFF,
  type Gateway,
  type GatewayGroup,
  groupKey,
  type GroupName,
  namespacesOf,
  type RoleMode,
} from '#ceph/map/nvmeof-gw-map/gw-map.ts'
import { serviceCommand } from '#service/command/command.ts'
import { prettyOutput } from '#service/command/reply.ts'
import type { Context } from '#service/contract.ts'
import { checkReadable, GROUP, READ } from '../group-command.ts'

const MODE_NAMES: Readonly<Record<RoleMode, string>> = {
  standby: 'STANDBY',
  active: 'ACTIVE',
  ownerWaitFailback: 'OWNER_FAILBACK_PREPARED',
  waitFailback: 'WAIT_FAILBACK_PREPARED',
  waitBlocklist: 'WAIT_BLOCKLIST_CMPL',
}

/** The gateways take turns at rebalancing. */
const REBALANCE_TURN_MS = 60_000

const anaGroupIdOf = ({ ownAnaGroup }: Gateway): number => ownAnaGroup + 1

const gatewayJson = (
  { disasters }: GatewayGroup,
  id: string,
  gateway: Gateway,
  namespaceCount: number,
): JsonRecord => {
  const { location, availability, subsystems, roles } = gateway
  const isOver = disasters.get(location)
  const isRunning = availability === 'available' || availability === 'created'
  return {
    'gw-id': id,
    'anagrp-id': anaGroupIdOf(gateway),
    location,
    ...(isOver !== undefined && { 'disaster state': isOver ? 'Disaster-cleanup' : 'Disaster' }),
    'admin state': gateway.isEnabled ? 'ENABLED' : 'DISABLED',
    'num-namespaces': namespaceCount,
    'performed-full-startup': Number(gateway.hasStarted),
    Availability: availability.toUpperCase(),
    ...(isRunning && { 'num-listeners': subsystems.flatMap(({ listeners }) => listeners).length }),
    'ana states': [...roles].map(([ana, { mode }]) => ` ${ana + 1}: ${MODE_NAMES[mode]} `).join(', '),
  }
}

const groupJson = (group: GatewayGroup, timeOfDayMs: number): JsonRecord => {
  const all = [...group.gateways.values()]
  const remaining = all.filter(({ availability }) => availability !== 'deleting')
  const namespaces = namespacesOf(
    all.findLast(({ availability }) => availability === 'available')?.subsystems ?? [],
  )
  const countOf = (gateway: Gateway): number =>
    namespaces.filter(({ anaGroupId }) => anaGroupId === anaGroupIdOf(gateway)).length
  return {
    rebalance_ana_group: all.map(anaGroupIdOf)[Math.floor(timeOfDayMs / REBALANCE_TURN_MS) % all.length],
    'num gws': all.length,
    'GW-epoch': group.epoch,
    'Anagrp list': ['[', ...remaining.map(anaGroupIdOf), ']'].join(' '),
    'num-namespaces': namespaces.length,
    'Created Gateways:': [...group.gateways].map(([id, gateway]) =>
      gatewayJson(group, id, gateway, countOf(gateway)),
    ),
  }
}

const showJson = ({ services, now }: Context, { pool, group }: GroupName): JsonRecord => {
  const { epoch, groups, features } = services.nvmeofgw.map
  const found = groups.get(groupKey({ pool, group }))
  return {
    epoch,
    pool,
    group,
    beacon_diff_enabled: (features & BEACON_DIFF) !== 0n,
    features: 'LB',
    ...(found ? groupJson(found, now) : { 'num gws': 0 }),
  }
}

export const nvmeGwShow = serviceCommand({
  ...READ,
  signature: `nvme-gw show ${GROUP}`,
  help: ' show nvmeof gateways within (pool, group)',
  query: (context, _request, command) =>
    checkReadable(context) ?? prettyOutput(command, showJson(context, command.args), 'common'),
})

export const nvmeGwShowAll = serviceCommand({
  ...READ,
  since: RELEASE.umbrella,
  signature: 'nvme-gw show-all',
  help: 'show the nvmeof gateways of all pools and groups',
  query: (context, _request, command) => {
    const groups = [...context.services.nvmeofgw.map.groups.values()]
    return (
      checkReadable(context) ??
      prettyOutput(
        command,
        groups.map((group) => showJson(context, group)),
        'gateways',
      )
    )
  },
})
