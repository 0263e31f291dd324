/** Random changes for the judge: the arguments for `monclave whatif`, and how the same is done to the real cluster. */
import { join } from 'node:path'
import type { Random } from '../harness/random.ts'
import { until } from '../harness/real/daemons.ts'
import { HOSTS, type JudgedCluster, OSDS, POOLS } from './cluster.ts'

export interface Change {
  readonly words: readonly string[]
  readonly make: () => Promise<void> | void
  /** OSDs return with old copies, so the predicted bytes are only an upper bound. */
  readonly reusesData?: boolean
  /** The manager does it in steps, between which data moves. */
  readonly isGradual?: boolean
}

type Kind = (cluster: JudgedCluster, random: Random) => readonly Change[]

const commands = ({ quorum }: JudgedCluster, ...lines: readonly string[]): Change => ({
  words: lines.join(' then ').split(' '),
  make: () => {
    for (const line of lines) quorum.ok(line.split(' '))
  },
})

const osdsOfHost = (host: number): readonly string[] => [String(host), String(host + HOSTS)]

const areUp = ({ json, quorum }: JudgedCluster, osds: readonly string[]): Promise<void> =>
  until(
    `OSDs ${osds.join()} are up`,
    () => osds.every((osd) => json<{ up: number }>('osd', 'info', osd).up === 1),
    () => quorum.ok(['osd', 'tree']),
  )

const hostFailure: Kind = (cluster, random) => {
  const { quorum, daemons } = cluster
  const host = random.below(HOSTS)
  const osds = osdsOfHost(host)
  const stop = async (): Promise<void> => {
    for (const osd of osds) daemons.kill('osd', osd)
    for (const osd of osds) await daemons.ended('osd', osd)
    quorum.ok(['osd', 'down', ...osds])
  }
  const start = async (): Promise<void> => {
    for (const osd of osds) daemons.start('osd', osd)
    await areUp(cluster, osds)
    quorum.ok(['osd', 'in', ...osds])
  }
  return [
    { words: ['down', `host${host}`], make: stop },
    { ...commands(cluster, `osd out ${osds.join(' ')}`), words: ['out', `host${host}`] },
    { words: `up host${host} then in host${host}`.split(' '), make: start, reusesData: true },
  ]
}

const newHost: Kind = (cluster) => {
  const { quorum, daemons, json } = cluster
  const first = json<readonly number[]>('osd', 'ls').length
  if (first > OSDS) return []
  const osds = [String(first), String(first + 1)]
  const make = async (): Promise<void> => {
    const { rack } = json<{ crush_location: { rack: string } }>('osd', 'find', '0').crush_location
    const weights = osdsOfHost(0).map(
      (osd) =>
        json<{ nodes: readonly { name: string; crush_weight: number }[] }>('osd', 'tree').nodes.find(
          ({ name }) => name === `osd.${osd}`,
        )?.crush_weight,
    )
    const deviceClass = quorum.ok(['osd', 'crush', 'get-device-class', '0']).trim()
    quorum.ok(['osd', 'set', 'noup'])
    for (const [i, osd] of osds.entries()) {
      daemons.makeOsd(osd)
      quorum.ok(['osd', 'crush', 'set-device-class', deviceClass, osd])
      const place = ['host=added', `rack=${rack}`, 'root=default']
      quorum.ok(['osd', 'crush', 'add', osd, String(weights[i]), ...place])
      daemons.start('osd', osd)
    }
    quorum.ok(['osd', 'unset', 'noup'])
    await areUp(cluster, osds)
  }
  return [{ words: 'add added like host0'.split(' '), make }]
}

const poolValue = ({ json }: JudgedCluster, pool: string, name: string): unknown =>
  json<Readonly<Record<string, unknown>>>('osd', 'pool', 'get', pool, name)[name]

const weightOf = (random: Random): number => (4 + random.below(12)) / 16

export const KINDS: readonly Kind[] = [
  (cluster, random) => {
    const osds = osdsOfHost(random.below(HOSTS)).join(' ')
    return [commands(cluster, `osd out ${osds}`), commands(cluster, `osd in ${osds}`)]
  },
  (cluster, random) => [
    commands(
      cluster,
      `osd reweight ${random.below(OSDS)} ${weightOf(random)}`,
      `osd crush reweight osd.${random.below(OSDS)} ${2 * weightOf(random)}`,
    ),
  ],
  hostFailure,
  (cluster, random) => {
    const pool = random.pick(POOLS)
    const pgs = Number(poolValue(cluster, pool, 'pg_num'))
    return [pgs + 2 + random.below(6), pgs + 1].map((count) => ({
      ...commands(cluster, `osd pool set ${pool} pg_num ${count}`),
      isGradual: true,
    }))
  },
  (cluster) => [2, 3].map((size) => commands(cluster, `osd pool set replicated size ${size}`)),
  (cluster) => {
    const rule = poolValue(cluster, 'replicated', 'crush_rule') === 'hosts' ? 'osds' : 'hosts'
    return [commands(cluster, `osd pool set replicated crush_rule ${rule}`)]
  },
  (cluster, random) => {
    const pool = cluster.json<{ pool_id: number }>('osd', 'pool', 'get', 'erasure', 'size').pool_id
    const lines = [0, 1, 2].map((seed) => {
      const { up } = cluster.json<{ up: readonly number[] }>('pg', 'map', `${pool}.${seed}`)
      const to = random.pick([...Array(OSDS).keys()].filter((osd) => !up.includes(osd)))
      return `osd pg-upmap-items ${pool}.${seed} ${random.pick(up)} ${to}`
    })
    return [commands(cluster, ...lines)]
  },
  (cluster, random) => {
    const saved = join(cluster.quorum.directory, 'crush')
    cluster.quorum.ok(['osd', 'getcrushmap', '-o', saved])
    const host = random.below(HOSTS)
    return [
      commands(
        cluster,
        `osd crush move host${host} rack=rack${1 - (host >> 1)}`,
        'osd crush tunables hammer',
      ),
      commands(cluster, `osd setcrushmap -i ${saved}`),
    ]
  },
  (cluster, random) => {
    const host = `host${random.below(HOSTS)}`
    return [0, 1].map((weight) => commands(cluster, `osd crush reweight-subtree ${host} ${weight}`))
  },
  newHost,
]
