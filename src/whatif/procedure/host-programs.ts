/**
 * The programs that an operator without cephadm runs on the host of an OSD.
 *
 * Source: ceph doc/rados/operations/add-or-rm-osds.rst, bluestore-migration.rst.
 */
import * as E from 'fp-ts/lib/Either.js'
import { osdExists, osdIsUp } from '../../map/osd-map/osd-map.ts'
import { mapOf } from '../copy.ts'
import { isNew, osdsOfHost, targetOf } from '../power.ts'
import { withDown, withUp } from '../step.ts'
import { type Action, cannotTell, caveat, disable, sequence, step, switchOsds } from './action.ts'
import { createOsd, DESCRIBE_OSDS, eraseDevice, eraseOsds } from './disks.ts'

const NOTHING = sequence(() => [])
const UNKNOWN_HOST = cannotTell(
  'it is unknown on which host a command runs',
  'write `ssh HOST` before it, with a host of `osd tree`',
)

/** The unit of one daemon, as Ceph's packages and as cephadm name it. */
const DAEMON_UNIT = /^ceph-(?:[\da-f-]{36}@)?(osd|mon|mds)[@.](?!target$)(\S+?)(?:\.service)?$/

const switchUnit = (verb: 'down' | 'up', unit: string, host: string | undefined): Action | undefined => {
  const [, type, id = ''] = DAEMON_UNIT.exec(unit) ?? []
  if (type === 'osd' && verb === 'down' && /^\d+$/.test(id))
    // The unit of a purged OSD still exists.
    return sequence(({ copy, power }) =>
      osdExists(power.first, Number(id)) && !osdExists(mapOf(copy), Number(id))
        ? []
        : [step(verb, `osd.${id}`)],
    )
  if (type !== undefined) return step(verb, `${type}.${id}`)
  if (unit !== 'ceph.target' && unit !== 'ceph-osd.target') return undefined
  return ({ copy, power }) => {
    const found = targetOf(power, mapOf(copy), host === undefined ? [] : [host])
    if (E.isLeft(found)) return E.right([UNKNOWN_HOST])
    const target =
      unit === 'ceph.target' ? found.right : { ...found.right, daemons: [], areas: [], neighbours: [] }
    return E.right(
      verb === 'up' ? withUp(copy, power, target) : { ...withDown(copy, power, target), end: 'process' },
    )
  }
}

const VERBS: ReadonlyMap<string, readonly ('down' | 'up')[]> = new Map([
  ['stop', ['down']],
  ['kill', ['down']],
  ['start', ['up']],
  ['enable --now', ['up']],
  ['restart', ['down', 'up']],
  ['enable', []],
  ['status', []],
] as const)

const disableUnits = (units: readonly string[], stops: boolean): Action | undefined => {
  const osds = units.map((unit) => Number(/^ceph-osd@(\d+)(?:\.service)?$/.exec(unit)?.[1]))
  if (osds.some(Number.isNaN)) return undefined
  return sequence(({ copy }) => [
    switchOsds(
      'down',
      osds.filter((osd) => stops && osdIsUp(mapOf(copy), osd)),
    ),
    disable(osds),
  ])
}

const systemctl = (args: readonly string[], host: string | undefined): Action | undefined => {
  const [command = '', ...units] = args.filter((arg) => arg !== '--now')
  if (command === 'disable') return disableUnits(units, args.includes('--now'))
  const verbs = VERBS.get(args.includes('--now') ? `${command} --now` : command)
  const actions = verbs?.flatMap((verb) => units.map((unit) => switchUnit(verb, unit, host)))
  return actions?.every((action) => action !== undefined) === true ? sequence(() => actions) : undefined
}

const eraseOn = (host: string | undefined): Action =>
  sequence(({ copy, power }) => [eraseDevice(osdsOfHost(power, mapOf(copy), host))])

const cephVolume = (line: string, host: string | undefined): Action | undefined => {
  if (/^(?:inventory|(?:lvm|raw) list)\b/.test(line)) return NOTHING
  const command = /^lvm (\w+)/.exec(line)?.[1]
  const idText = /(?: --osd-id[ =]|^lvm activate (?:--bluestore )?)(\d+)(?: |$)/.exec(line)?.[1]
  const id = idText === undefined ? undefined : Number(idText)
  if (command === 'create' || command === 'prepare') {
    const deviceClass = / --crush-device-class[ =](\S+)/.exec(line)?.[1]
    return createOsd({
      host,
      id,
      deviceClass,
      starts: command === 'create' && !line.includes('--no-systemd'),
    })
  }
  if (command === 'batch') return cannotTell('it is unknown which OSDs ceph-volume creates', DESCRIBE_OSDS)
  if (command === 'zap') return id === undefined ? eraseOn(host) : eraseOsds([id])
  if (command !== 'activate' || line.includes('--no-systemd')) return undefined
  if (id !== undefined) return switchOsds('up', [id])
  return line.includes(' --all') ? switchUnit('up', 'ceph-osd.target', host) : undefined
}

/** For a command that prepares or removes the directory of an OSD. */
const changeDirectory = (id: string | undefined): Action | undefined =>
  id === undefined
    ? undefined
    : sequence(({ copy, power, isEmpty }) => {
        const [map, osd] = [mapOf(copy), Number(id)]
        return isNew(power.first, map, osd) && !osdIsUp(map, osd) && isEmpty(osd) ? [] : [eraseOsds([osd])]
      })

const actionOf = (
  [program = '', ...args]: readonly string[],
  host: string | undefined,
): Action | undefined => {
  const line = args.join(' ')
  if (program === 'systemctl') return systemctl(args, host)
  if (program === 'ceph-volume') return cephVolume(line, host)
  if (program === 'mkdir' || program === 'ssh-copy-id') return NOTHING
  if (program.startsWith('mkfs')) return eraseOn(host)
  if (program === 'ceph-osd')
    return args.includes('--mkfs') ? changeDirectory(/(?:^| )-i (\d+)/.exec(line)?.[1]) : undefined
  if (program.endsWith('mount')) return changeDirectory(/\/osd\/ceph-(\d+)\/?$/.exec(line)?.[1])
  return caveat(`Not predicted: the effect of \`${program} ${line}\`.`)
}

const HOST_PROGRAM =
  /^(?:systemctl|ceph-volume|ceph-osd|mkdir|mkfs(?:\.\w+)?|u?mount|ssh-copy-id|cd|vim?|nano)$/

export const isHostProgram = (program: string): boolean => HOST_PROGRAM.test(program)

/** `host` is the machine on which the program runs, if that is known. */
export const hostAction = (words: readonly string[], host: string | undefined): Action =>
  actionOf(words, host) ??
  cannotTell(
    `\`${words.slice(0, 3).join(' ')}\` cannot be rehearsed`,
    'replace it by its effect, such as `down osd.3`, or remove it',
  )
