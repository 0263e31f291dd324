/**
 * The table of what works in docs/reference/features.md: numbers from the tables that the monitor itself uses, and for
 * each line the tests that show it.
 */
import { basename } from 'node:path'
import { RELEASE } from '#ceph/codec/type/release.ts'
import options from '#ceph/config/options.json' with { type: 'json' }
import { monCommands } from '#monitor/client/command/registry.ts'
import { tellCommands } from '#monitor/operator/tell/commands.ts'
import { table } from './markdown.ts'

/** The number of Ceph's commands; `mon set-min-release` is Monclave's own. */
const commandCount = (release: number): number =>
  monCommands(release).filter(({ signature }) => !signature.startsWith('mon set-min-release ')).length

interface Work {
  readonly part: string
  readonly works: string
  /** Test files or directories of tests. */
  readonly shownBy: readonly string[]
}

const works = (): readonly Work[] => [
  {
    part: 'quorum',
    works: 'all three election strategies, fail-over, membership changes, store syncs',
    shownBy: [
      'test/ceph/monitor/client/failover.test.ts',
      'test/ceph/monitor/quorum/membership.test.ts',
      'test/ceph/monitor/quorum/chaos.test.ts',
      'test/privileged/net/network.test.ts',
    ],
  },
  {
    part: 'with Ceph’s `ceph-mon`',
    works:
      'one quorum with each [tested release](../releases.md), as peon or leader; interchangeable data directories',
    shownBy: ['test/ceph/monitor/quorum/mixed-quorum.test.ts', 'test/ceph/cluster/newer-quorum.test.ts'],
  },
  {
    part: 'clients',
    works: 'the stock `ceph`, librados and all daemons, over msgr v2.1 and v1, with cephx',
    shownBy: [
      'test/ceph/service/auth/cephx.test.ts',
      'test/ceph/cluster/releases.test.ts',
      'test/ceph/cluster/legacy.test.ts',
    ],
  },
  {
    part: 'kernel clients',
    works: 'rbd and CephFS of Linux 6.1, with `ms_mode` legacy, crc and secure',
    shownBy: ['test/privileged/cluster/kernel.test.ts'],
  },
  {
    part: 'commands',
    works:
      `all ${commandCount(RELEASE.pacific)} of 16.2.15, all ${commandCount(RELEASE.tentacle)} of 20.2.4, ` +
      `and ${tellCommands(RELEASE.pacific).length} \`ceph tell\` commands in release 16`,
    shownBy: ['test/ceph/cluster/lines.test.ts', 'test/standalone/service/command-table.test.ts'],
  },
  {
    part: 'options',
    works: `all ${options.length.toLocaleString('en')} of 16.2.15: \`ceph.conf\`, the configuration database, run-time changes; some [have no effect](options.md)`,
    shownBy: ['test/ceph/toolkit/cli/ceph-mon.test.ts'],
  },
  {
    part: 'pools and OSDs',
    works: 'replicated and erasure-coded pools, CRUSH, cache tiers, upmap, stretch mode; `rbd`, `radosgw`',
    shownBy: [
      'test/ceph/cluster/data.test.ts',
      'test/ceph/ceph/map/placement.test.ts',
      'test/ceph/cluster/stretch.test.ts',
    ],
  },
  {
    part: 'managers',
    works: 'fail-over, modules with their options and commands, health, `df`, progress',
    shownBy: ['test/ceph/cluster/manager.test.ts'],
  },
  {
    part: 'file systems',
    works: 'several, with multiple ranks, standby-replay and fail-over',
    shownBy: ['test/ceph/cluster/metadata-server.test.ts'],
  },
  {
    part: 'disasters',
    works: 'backups, vault, pool trash; losing most or all monitors; changing all addresses',
    shownBy: [
      'test/ceph/cluster/backup-page.test.ts',
      'test/ceph/cluster/recover.test.ts',
      'test/privileged/cluster/move.test.ts',
      'test/ceph/cluster/trim-and-trash.test.ts',
    ],
  },
  {
    part: 'upgrades',
    works: 'from Ceph’s monitors of 16.2.15 to those of 20.2.4, while the cluster runs',
    shownBy: ['test/ceph/cluster/upgrade.test.ts'],
  },
]

/** Without a link: the package, which has this page too, has no tests. */
const nameOf = (path: string): string => `\`${basename(path, '.test.ts')}\``

export const worksTable = (): string =>
  table(
    ['', 'what works', 'tests'],
    works().map(({ part, works: what, shownBy }) => [part, what, shownBy.map(nameOf).join(', ')]),
  )
