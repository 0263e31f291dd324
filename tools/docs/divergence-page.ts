/** Every note of src/ that begins with `Differs`, on one page: how this monitor differs from Ceph's, and in which file. */
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { wrapped } from './markdown.ts'

/** The headings within a subject, by the word that each note has in brackets, as in `Differs (timing): …`. */
export const EFFECTS = new Map([
  ['refuses', 'Refuses what Ceph accepts, or lacks what Ceph has'],
  ['accepts', 'Accepts what Ceph refuses'],
  ['output', 'Different results and output'],
  ['timing', 'Same result, different timing'],
  ['safe', 'Correct where Ceph crashes, hangs, or loses or damages data'],
])

/** The sections of the page, by paths below src/. What an operator can notice comes first; a note is in the first that matches. */
const SUBJECTS: readonly (readonly [title: string, paths: RegExp])[] = [
  ['Health and status', /^(service\/(health|mgrstat)|monitor\/operator\/status|ceph\/map\/pg-map-digest)\//],
  ['Pools, erasure codes and cache tiers', /^service\/osdmap\/(pool|erasure|tier)\//],
  ['CRUSH', /^(ceph\/map|service\/osdmap)\/crush\//],
  ['Stretch mode', /stretch/],
  ['OSDs, PGs and the osdmap', /^(service\/osdmap|ceph\/map\/osd-map)\//],
  ['File systems', /^(service\/mdsmap|ceph\/map\/fs-map)\//],
  ['Managers and gateways', /^(service\/(mgr|nvmeofgw)|monitor\/client\/mgr-client)\//],
  ['Keys and capabilities', /^(service|ceph)\/auth\//],
  ['Options and config-key', /^(ceph\/config|service\/(config|kv)|monitor\/operator\/option)\//],
  ['Logs', /^(service|monitor\/operator|daemon)\/log\//],
  [
    'Commands in general, tell and the admin socket',
    /^(service\/([^/]+$|command\/|message\/|proposal\/)|monitor\/(client\/command|operator\/tell)\/|toolkit\/client\/|base\/|io\/admin\/)/,
  ],
  [
    'Starting a monitor, its disk and its backups',
    /^(daemon|io\/(rocksdb|os|download)|ceph\/store|toolkit\/(cli|backup)|monitor\/(operator\/backup|commit\/scrub))\//,
  ],
  [
    'The monmap, elections and the quorum',
    /^(service\/monmap|ceph\/map\/mon-map|consensus\/election|monitor\/(quorum|commit\/sync|lease))\//,
  ],
  ['Sessions, requests and the network', /^(io\/net|ceph\/message|monitor\/client\/(session|request))\//],
  ['Paxos and other internals', /./],
]

interface Note {
  /** The path below src/. */
  readonly file: string
  /** The word in brackets, empty if there is none. */
  readonly effect: string
  readonly text: string
}

const START = /^\s*(?:\/\/|\/?\*+) .*?\bDiffers\b(?: \((\w*)\))?:?\s*(.*)$/
const COMMENT = /^\s*(?:\/\/|\*(?!\/)) *(.*)$/
const LABEL = /^[A-Z][a-z]+(?: \(\w+\))?:\s/

/**
 * The note that begins with `first` and continues in `lines`. It ends with its paragraph, or where another label begins.
 */
const textOf = (first: string, lines: readonly string[]): string => {
  const words = [first]
  for (const line of lines) {
    const text = COMMENT.exec(line)?.[1]?.trim() ?? ''
    if (text === '' || LABEL.test(text)) break
    words.push(text)
  }
  const text = words.join(' ').replace(/ Source: .*$| *\*\/$/, '')
  // A name such as pg_temp or ceph-mon keeps its case.
  return /^[a-z]*[_.]\w|^ceph-/.test(text) ? text : text.slice(0, 1).toUpperCase() + text.slice(1)
}

const notesOf = (file: string): readonly Note[] => {
  const lines = readFileSync(join('src', file), 'utf8').split('\n')
  return lines.flatMap((line, at) => {
    const [, effect = '', first] = START.exec(line) ?? []
    return first === undefined ? [] : [{ file, effect, text: textOf(first, lines.slice(at + 1)) }]
  })
}

const files = readdirSync('src', { recursive: true, encoding: 'utf8' })
  .filter((file) => file.endsWith('.ts'))
  .sort()

export const NOTES: readonly Note[] = files.flatMap(notesOf)

const itemOf = ({ file, text }: Note): string =>
  wrapped(`- ${text.replace(/\bthis monitor\b/gi, 'Monclave')} ([${file}](../../src/${file}))`, '  ')

const section = (title: string): string => {
  const notes = NOTES.filter(({ file }) => SUBJECTS.find(([, paths]) => paths.test(file))?.[0] === title)
  const lists = [...EFFECTS].flatMap(([effect, heading]) => {
    const items = notes.filter((note) => note.effect === effect).map(itemOf)
    return items.length === 0 ? [] : [`**${heading}**\n\n${items.join('\n')}`]
  })
  return [`## ${title}`, ...lists].join('\n\n')
}

export const divergencePage = (): string => `# Differences from Ceph's monitor

This page lists the intended differences, by subject and by effect. Others probably remain; please report them. The largest differences
are also explained elsewhere: [leases, failure detection and the pre-vote](../leases.md), [abstention](../guarantees.md#faults-of-a-store), and
[health checks](../troubleshooting.md#health-checks) such as \`MON_LINK_FAULT\`.
[features.md](features.md#differences-within-a-release) covers point releases. \`make pages\` generates this page from
comments in the source.

${SUBJECTS.map(([title]) => section(title)).join('\n\n')}
`
