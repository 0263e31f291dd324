/** The kinds of commands in a burst. None of them endangers data, and after its `undo` the cluster must recover by itself. */
import type { CommandArguments } from '#toolkit/library/client.ts'
import type { Random } from '../harness/random.ts'
import type { CephRelease } from '../harness/real/ceph-release.ts'
import { DAEMONS, FILE_POOL, INITIAL_PGS, type Layout, OSDS, SCALED_POOL } from './layout.ts'
import type { OsdDump } from './observe.ts'
import { TABLE_KIND } from './table-commands.ts'

export type Command = readonly [prefix: string, args: CommandArguments]

export interface Target {
  readonly layout: Layout
  /** The OSD that has the fault of the round. */
  readonly osd: number
}

export interface Aim extends Target {
  readonly random: Random
  readonly release: CephRelease
  readonly dump: OsdDump
  /** A PG that is changing, and the name of its pool. */
  readonly pgid: string
  readonly pool: string
}

export interface CommandKind {
  readonly name: string
  readonly draw: (aim: Aim) => Command
  /** They change nothing that is already right, so they cannot release a daemon that waits for a new interval. */
  readonly undo?: (target: Target) => readonly Command[]
  /** The daemons that these commands mark down or stop. */
  readonly victims?: (target: Target) => readonly string[]
  /** Whether its clients never pause, which spends the budget of epochs. */
  readonly isFlood?: true
  /** Whether any error is a right reply, except that of a handler which has failed. */
  readonly mayBeInvalid?: true
}

const FLAGS = ['noup', 'nodown', 'noin', 'noout', 'norecover', 'nobackfill', 'norebalance', 'pause']
/** Every OSD is fuller than this. */
const LOW_RATIO = 0.0001
const RATIOS = { 'osd set-nearfull-ratio': 0.85, 'osd set-backfillfull-ratio': 0.9 }

const poolSet = (pool: string, name: string, value: number | boolean): Command => [
  'osd pool set',
  { pool, var: name, val: String(value) },
]
const maxMds = (ranks: number): Command => [
  'fs set',
  { fs_name: 'files', var: 'max_mds', val: String(ranks) },
]
const someOsds = (random: Random, count: number) => random.shuffled(OSDS).slice(0, count).map(String)
const ids = (osd: number) => ({ ids: [String(osd)] })
const oneOf = (random: Random, ...commands: readonly Command[]): Command => random.pick(commands)

export const COMMAND_KINDS: readonly CommandKind[] = [
  {
    name: 'pg-temp',
    draw: ({ random, pgid }) => oneOf(random, ['osd pg-temp', { pgid }], ['pg repeer', { pgid }]),
  },
  {
    name: 'upmaps',
    draw: ({ random, pgid }) =>
      oneOf(
        random,
        ['osd pg-upmap-items', { pgid, id: someOsds(random, 2) }],
        ['osd pg-upmap', { pgid, id: someOsds(random, 3) }],
        [random.pick(['osd rm-pg-upmap-items', 'osd rm-pg-upmap']), { pgid }],
      ),
  },
  {
    name: 'sizes',
    draw: ({ random, layout }) => poolSet(layout.pools[0], 'size', 3 + random.below(2)),
    undo: ({ layout }) => [poolSet(layout.pools[0], 'size', layout.sites.length > 0 ? 4 : 3)],
  },
  {
    name: 'pg-num',
    draw: ({ random, pool }) =>
      random.chance(0.2)
        ? poolSet(SCALED_POOL, 'bulk', random.chance(0.5))
        : poolSet(pool === SCALED_POOL ? FILE_POOL : pool, 'pg_num', INITIAL_PGS + random.below(3)),
  },
  {
    name: 'snapshots',
    draw: ({ random }) => [
      random.pick(['osd pool mksnap', 'osd pool rmsnap']),
      { pool: SCALED_POOL, snap: `s${random.below(3)}` },
    ],
  },
  {
    name: 'flags',
    draw: ({ random }) => [random.pick(['osd set', 'osd unset']), { key: random.pick(FLAGS) }],
    undo: () => FLAGS.map((key) => ['osd unset', { key }]),
  },
  {
    name: 'down',
    draw: ({ random, osd }) =>
      oneOf(
        random,
        ['osd down', ids(osd)],
        [random.pick(['osd set-group', 'osd unset-group']), { flags: 'noup', who: [`osd.${osd}`] }],
      ),
    undo: ({ osd }) => [['osd unset-group', { flags: 'noup', who: [`osd.${osd}`] }]],
    victims: ({ osd }) => [`osd.${osd}`],
  },
  {
    name: 'weights',
    draw: ({ random, osd }) =>
      oneOf(
        random,
        [random.pick(['osd out', 'osd in']), ids(osd)],
        ['osd reweight', { id: osd, weight: 0.5 }],
        ['osd primary-affinity', { id: osd, weight: random.pick([0.1, 0.9]) }],
      ),
    undo: ({ osd }) => [['osd reweightn', { weights: JSON.stringify({ [osd]: String(0x1_00_00) }) }]],
  },
  {
    name: 'ratios',
    draw: ({ random }) => {
      const [prefix, usual] = random.pick(Object.entries(RATIOS))
      return [prefix, { ratio: random.pick([usual, LOW_RATIO]) }]
    },
    undo: () => Object.entries(RATIOS).map(([prefix, ratio]) => [prefix, { ratio }]),
  },
  {
    name: 'ranks',
    draw: ({ random }) => maxMds(1 + random.below(2)),
    undo: () => [maxMds(1)],
    victims: () => DAEMONS.filter((name) => name.startsWith('mds.')),
  },
  {
    name: 'blocklist',
    draw: ({ random }) => [
      'osd blocklist',
      { blocklistop: random.pick(['add', 'rm']), addr: `192.0.2.200:0/${1 + random.below(8)}` },
    ],
    isFlood: true,
  },
  TABLE_KIND,
]
