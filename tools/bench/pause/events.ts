/** The events whose pauses are measured: the rows of the table. */
import { expectDefined } from '#base/assert.ts'
import { type Layout, LOCAL, OSDS, STRETCH } from '#tools/thrash/layout.ts'
import type { Roles } from '#tools/thrash/observe.ts'

export interface Scene extends Roles {
  /** An OSD that is the primary of a PG. */
  readonly osd: number
  readonly trial: number
}

export interface PauseEvent {
  readonly title: string
  readonly layout: Layout
  readonly client: 'objects' | 'files'
  /** After SIGKILL, connections are refused. After SIGSTOP, as after a power failure, peers get no reply. */
  readonly signal: 'SIGKILL' | 'SIGSTOP' | 'SIGTERM'
  /** The groups of processes that fail, one group after the other. */
  readonly victims: (scene: Scene) => readonly (readonly string[])[]
}

const PGS = 8
const OBJECTS = { layout: { ...LOCAL, pools: ['data'], pgs: PGS }, client: 'objects' } as const
const FILES = { ...OBJECTS, client: 'files' } as const
const SITES = { ...OBJECTS, layout: { ...STRETCH, pgs: PGS } }

const osdAndLeader = ({ osd, leader }: Scene) => [[`osd.${osd}`, `mon.${leader}`]]
const mdsAndLeader = ({ activeMds, leader }: Scene) => [[`mds.${activeMds}`, `mon.${leader}`]]
const hosts = () =>
  OSDS.map((osd) => [`osd.${osd}`, ...LOCAL.monitors.slice(osd, osd + 1).map((name) => `mon.${name}`)])
const site = ({ trial }: Scene) => {
  const { monitors, osds } = expectDefined(STRETCH.sites[trial % STRETCH.sites.length], 'a site')
  return [[...osds.map((osd) => `osd.${osd}`), ...monitors.map((name) => `mon.${name}`)]]
}

export const PAUSE_EVENTS: readonly PauseEvent[] = [
  { title: 'an OSD is killed', ...OBJECTS, signal: 'SIGKILL', victims: ({ osd }) => [[`osd.${osd}`]] },
  { title: 'an OSD and the leader are killed', ...OBJECTS, signal: 'SIGKILL', victims: osdAndLeader },
  { title: 'an OSD and the leader hang', ...OBJECTS, signal: 'SIGSTOP', victims: osdAndLeader },
  {
    title: 'the active MDS is killed',
    ...FILES,
    signal: 'SIGKILL',
    victims: ({ activeMds }) => [[`mds.${activeMds}`]],
  },
  { title: 'the active MDS and the leader are killed', ...FILES, signal: 'SIGKILL', victims: mdsAndLeader },
  { title: 'the active MDS and the leader hang', ...FILES, signal: 'SIGSTOP', victims: mdsAndLeader },
  { title: 'a rolling reboot of all hosts', ...OBJECTS, signal: 'SIGTERM', victims: hosts },
  { title: 'stretch mode: a site is killed', ...SITES, signal: 'SIGKILL', victims: site },
  { title: 'stretch mode: a site hangs', ...SITES, signal: 'SIGSTOP', victims: site },
]
