/**
 * The programs that an operator without cephadm runs on the host of an OSD.
 *
 * Source: ceph doc/rados/operations/add-or-rm-osds.rst, bluestore-migration.rst.
 */
import * as E from 'fp-ts/lib/Either.js'
import { osdExists, osdIsUp } from '#ceph/map/osd-map/osd-map.ts'
import { mapOf } from '../copy.ts'
import { daemonsOfType, isNew, osdsOfHost, targetOf } from '../power.ts'
import { withDown, withUp } from '../step.ts'
import { type Action, cannotTell, caveat, disable, sequence, step, switchOsds } from './action.ts'
import { createOsd, DESCRIBE_OSDS, eraseDevice, eraseOsds } from './disks.ts'

const NOTHING = sequence(() => [])
const UNKNOWN_HOST = cannotTell(
  'it is unknown on which host a command runs',
  'write `ssh HOST` before it, with a host of `osd tree`',
)

/** The daemons of a unit on its host: those of one type, or of all if that is undefined; one, or all if `id` is undefined. */
interface Unit {
  readonly type: string | undefined
  readonly id: string | undefined
}

/** The units of Ceph's packages, and cephadm's, which have the cluster's fsid. Source: ceph systemd/; src/cephadm/cephadmlib/systemd_unit.py. */
const UNITS = [
  /^ceph(?:-[\da-f-]{36})?\.target$/,
  /^ceph-[\da-f-]{36}@(?<type>[a-z][\w-]*)\.(?<id>\S+)$/,
  /^ceph-(?<type>osd|mon|mds|mgr|radosgw|rbd-mirror|fuse|immutable-object-cache|exporter|volume|crash)(?:\.target|[@.](?<id>\S+))$/,
  /^(?<type>cephfs-mirror)(?:\.target|@(?<id>\S+))$/,
  /^(?<type>ceph-crash|ceph-exporter|rbdmap)$/,
]
/** The types of daemons that a prediction follows. */
const MODELLED = ['osd', 'mon', 'mds']

const parseUnit = (name: string): Unit | undefined => {
  const match = UNITS.map((pattern) => pattern.exec(name.replace(/\.service$/, ''))).find(
    (one) => one !== null,
  )
  const { type, id } = match?.groups ?? {}
  return match ? { type, id: id === '*' ? undefined : id } : undefined
}

const switchDaemon = (verb: 'down' | 'up', type: string, id: string): Action =>
  sequence(({ copy, power }) => {
    // The unit of a purged OSD still exists.
    const isPurged =
      type === 'osd' && osdExists(power.first, Number(id)) && !osdExists(mapOf(copy), Number(id))
    return isPurged && verb === 'down' ? [] : [step(verb, `${type}.${id}`)]
  })

/** The types of daemons that serve no client's data. */
const WITHOUT_CLIENTS =
  /^(?:mgr|(?:ceph-)?(?:crash|exporter)|(?:rbd|cephfs)-mirror|node-exporter|prometheus|alertmanager|grafana)$/

const stopOther = (unit: string): Action =>
  WITHOUT_CLIENTS.test(parseUnit(unit)?.type ?? '')
    ? caveat(`Assumed: no client needs ${unit} to read or write.`)
    : cannotTell(
        `the clients of ${unit} may lose access`,
        'check that other instances serve them, and remove the line',
      )

const switchUnit = (verb: 'down' | 'up', name: string, host: string | undefined): Action | undefined => {
  const unit = parseUnit(name)
  if (unit === undefined) return undefined
  const { type, id } = unit
  if (type === 'volume') {
    // It runs once, to start the OSD in its name.
    const osd = /^[a-z]+-(\d+)-/.exec(id ?? '')?.[1]
    return osd === undefined ? undefined : verb === 'up' ? switchDaemon(verb, 'osd', osd) : NOTHING
  }
  if (type !== undefined && !MODELLED.includes(type)) return verb === 'down' ? stopOther(name) : NOTHING
  if (type !== undefined && id !== undefined) return switchDaemon(verb, type, id)
  return ({ copy, power }) => {
    const found = targetOf(power, mapOf(copy), host === undefined ? [] : [host])
    if (E.isLeft(found)) return E.right([UNKNOWN_HOST])
    const target = type === undefined ? found.right : daemonsOfType(found.right, type)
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
  ['is-active', []],
  ['reset-failed', []],
  ['daemon-reload', []],
] as const)

const disableUnits = (names: readonly string[], stops: boolean): Action | undefined => {
  const others = names.filter((name) => ![...MODELLED, 'volume'].includes(parseUnit(name)?.type ?? 'osd'))
  const units = names.filter((name) => !others.includes(name)).map(parseUnit)
  const osds = units.map((unit) => (unit?.type === 'osd' ? Number(unit.id) : NaN))
  if (osds.some(Number.isNaN)) return undefined
  return sequence(({ copy }) => [
    switchOsds(
      'down',
      osds.filter((osd) => stops && osdIsUp(mapOf(copy), osd)),
    ),
    disable(osds),
    ...others.map(stopOther),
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

/** smartctl has options that change a disk or keep it busy. */
const WITHOUT_EFFECT =
  /^(?:(?:mkdir|ssh-copy-id|cd|lsblk)(?: .*)?|smartctl(?: -[aAHix]+| --(?:x?all|health|info))+ \/\S+)$/

const actionOf = (
  [program = '', ...args]: readonly string[],
  host: string | undefined,
): Action | undefined => {
  const line = args.join(' ')
  if (program === 'systemctl') return systemctl(args, host)
  if (program === 'ceph-volume') return cephVolume(line, host)
  if (WITHOUT_EFFECT.test(`${program} ${line}`.trim())) return NOTHING
  if (program.startsWith('mkfs')) return eraseOn(host)
  if (program === 'ceph-osd')
    return args.includes('--mkfs') ? changeDirectory(/(?:^| )-i (\d+)/.exec(line)?.[1]) : undefined
  if (program.endsWith('mount')) return changeDirectory(/\/osd\/ceph-(\d+)\/?$/.exec(line)?.[1])
  return undefined
}

const HOST_PROGRAM =
  /^(?:systemctl|ceph-volume|ceph-osd|mkdir|mkfs(?:\.\w+)?|u?mount|ssh-copy-id|cd|vim?|nano|lsblk|smartctl|pveceph)$/

export const isHostProgram = (program: string): boolean => HOST_PROGRAM.test(program)

/** `host` is the machine on which the program runs, if that is known. */
export const hostAction = (words: readonly string[], host: string | undefined): Action =>
  actionOf(words, host) ??
  cannotTell(
    `\`${words.slice(0, 3).join(' ')}\` cannot be rehearsed`,
    'replace it by its effect, such as `down osd.3`, or remove it',
  )
