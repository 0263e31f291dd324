/** Draws the trials of verdicts.ts: a state of the cluster, and steps from routine work, from known hazards or from the command table. */
import { monCommands } from '#monitor/client/command/registry.ts'
import { type Parameter, parseSignature } from '#service/command/command-signature.ts'
import type { Random } from '../harness/random.ts'
import { HOSTS, OSDS, POOLS } from './cluster.ts'

export interface Draw {
  readonly random: Random
  readonly release: number
  readonly pgids: readonly string[]
}

const namesOf = ({ random, pgids }: Draw) => {
  const [host = '', host2 = ''] = random.shuffled([...Array(HOSTS).keys()]).map((id) => `host${id}`)
  const [osd = '', osd2 = '', osd3 = ''] = random.shuffled([...Array(OSDS).keys()]).map((id) => `osd.${id}`)
  return {
    host,
    host2,
    osd,
    osd2,
    osd3,
    rack: `rack${random.below(2)}`,
    pool: random.pick(POOLS),
    pg: random.pick(pgids),
    weight: random.pick(['0', '0.3', '0.8']),
  }
}

/** The steps that lead to an unhealthy cluster. Clients write between them. */
export const drawTrouble = (draw: Draw): string => {
  const { host, osd } = namesOf(draw)
  return draw.random.pick([
    `down ${osd}`,
    `down ${host}`,
    `down ${host} then osd set norecover then up ${host}`,
    `osd set nobackfill then osd set norecover then out ${host}`,
    `osd set norecover then down ${osd} then out ${osd}`,
  ])
}

export const drawMove = (draw: Draw): string => {
  const { host, osd, osd2, rack } = namesOf(draw)
  return draw.random.pick([
    `osd crush reweight ${osd} 0.3 then osd crush reweight ${osd2} 2`,
    `osd reweight ${osd} 0.3`,
    `osd crush reweight-subtree ${host} 3 then osd crush move ${host} rack=${rack}`,
    'osd crush tunables hammer',
  ])
}

export const drawRoutine = (draw: Draw): string => {
  const { host, osd, osd2, pool, weight } = namesOf(draw)
  return draw.random.pick([
    `down ${osd}`,
    `down ${host}`,
    `osd set noout then down ${host} then up ${host}`,
    `down ${osd} then out ${osd}`,
    `out ${host}`,
    `out ${osd} ${osd2}`,
    `osd crush reweight-subtree ${host} ${weight}`,
    `osd pool set ${pool} pg_num ${draw.random.pick([6, 12])}`,
    `osd pool set replicated size ${draw.random.pick([2, 4])}`,
    `osd pool set replicated crush_rule ${draw.random.pick(['osds', 'racks'])}`,
    drawMove(draw),
  ])
}

const reboot = (host: string): string => `down ${host} then up ${host}`

/** Rolling reboots and removals, and the same with a mistake. */
export const drawRunbook = (draw: Draw): string => {
  const { host, host2, osd } = namesOf(draw)
  const rolling = `${reboot(host)} then wait then ${reboot(host2)} then wait`
  const purge = `down ${osd} then osd purge ${osd} --force`
  const removal = `out ${osd} then wait then ${purge}`
  return draw.random.pick([
    `osd set noout then ${rolling} then osd unset noout`,
    `osd set noout then osd set norebalance then ${rolling}`,
    `osd set norecover then ${rolling}`,
    `osd pool set replicated size 2 then osd pool set replicated min_size 2 then wait then ${rolling}`,
    `down ${osd} then wait then ${reboot(host)}`,
    `down ${host} then out ${host} then wait then down ${host2}`,
    removal,
    `${removal} then wait then ${reboot(host)}`,
    `osd crush reweight ${osd} 0 then wait then ${purge}`,
    `osd pool set replicated size 1 --yes-i-really-mean-it then wait then ${removal}`,
    `osd set nobackfill then osd set norecover then ${removal}`,
    `out ${host} then wait then in ${host} then down ${host2}`,
  ])
}

/** A host that has missed writes and has returned, which outdated statistics do not show. */
export const drawReturn = (draw: Draw): string => {
  const { host } = namesOf(draw)
  return `down ${host} then osd set norecover then up ${host}`
}

export const drawStop = (draw: Draw): string => `down ${namesOf(draw).host}`

export const drawHazard = (draw: Draw): string => {
  const { host, host2, osd, osd2, osd3, rack, pool, pg } = namesOf(draw)
  return draw.random.pick([
    `down ${rack}`,
    `down ${osd} ${osd2} ${osd3}`,
    `down ${host} ${host2} then up ${host} ${host2}`,
    `osd set nodown then down ${host}`,
    `osd set noup then osd down 0 1 4 5`,
    `osd pool set replicated min_size 3 then down ${host}`,
    `osd pool set replicated size 1 --yes-i-really-mean-it then down ${host}`,
    `osd pool set replicated size 1 --yes-i-really-mean-it then down ${osd} then osd purge ${osd} --force`,
    'osd pool set replicated crush_rule rooms',
    'osd crush rm-device-class all',
    'osd crush unlink rack0 then osd crush move rack1 root=other',
    `osd pool set-quota ${pool} ${draw.random.pick(['max_objects', 'max_bytes'])} 10`,
    'osd set-nearfull-ratio 0.00001 then osd set-backfillfull-ratio 0.00002 then osd set-full-ratio 0.00003',
    'osd pause',
    `osd pool rename ${pool} other`,
    `osd pool rm ${pool} ${pool} --yes-i-really-really-mean-it`,
    `osd primary-temp ${pg} ${osd}`,
  ])
}

const drawArgument = (draw: Draw, parameter: Parameter): string => {
  const { host, osd, osd2, rack, pool, pg, weight } = namesOf(draw)
  const [name = '', type = ''] = [parameter.get('name'), parameter.get('type')]
  if (type === 'CephBool')
    return name.startsWith('yes_') && !name.includes('faking') ? `--${name.replaceAll('_', '-')}` : ''
  if (parameter.get('req') === 'false' && !parameter.has('n') && draw.random.chance(0.8)) return ''
  const values: Readonly<Record<string, readonly string[] | undefined>> = {
    CephChoices: parameter.get('strings')?.split('|'),
    CephPoolname: [pool],
    CephPgid: [pg],
    CephOsdName: [parameter.has('n') ? `${osd} ${osd2}` : osd],
    CephFloat: [weight],
    CephInt: ['1', '2', '8'],
    CephUUID: ['9120b76e-31a3-47a8-a66e-f6e5ebc852b5'],
    CephEntityAddr: ['127.0.0.1:0/7'],
    ids: [osd, `${osd} ${osd2}`],
    who: [osd, host],
    flags: ['noout', 'nodown', 'noup,noin'],
    args: [`host=${host}`, `rack=${rack}`, 'root=other'],
    class: ['hdd', 'ssd'],
    type: ['host', 'rack'],
    root: ['default'],
    val: ['0', '1', '2', '4', 'true', 'osds', '1000000'],
    version: ['jewel', 'luminous'],
    weights: ['{"1":"20000"}'],
    profile: ['k=3'],
    crush_rule: ['hosts', 'racks'],
    peering_crush_bucket_barrier: ['rack'],
  }
  return draw.random.pick(values[type] ?? values[name] ?? [host, osd, rack, 'other', 'hosts', 'hdd'])
}

/** Any command that changes the osdmap; the monitor may refuse it. `osd pool set` counts ten times, for its many settings. */
export const drawCommand = (draw: Draw): string => {
  const signatures = monCommands(draw.release)
    .filter(({ service, perms }) => service === 'osdmap' && perms.includes('w'))
    .map(({ signature }) => parseSignature(signature))
    .flatMap((signature) =>
      Array.from({ length: signature.prefix === 'osd pool set' ? 10 : 1 }, () => signature),
    )
  return draw.random
    .pick(signatures)
    .parts.map((part) => (typeof part === 'string' ? part : drawArgument(draw, part)))
    .filter((word) => word !== '')
    .join(' ')
}
