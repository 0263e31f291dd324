/**
 * Sends the lines of `lines/` to our monitor and a real one, in the same order. Error codes, texts and data must be the
 * same in every format, except for what always differs between two clusters. The state after each group of lines must be
 * the same too.
 */
import assert from 'node:assert/strict'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { monCommands } from '#monitor/client/command/registry.ts'
import { tellCommands } from '#monitor/operator/tell/commands.ts'
import { parseSignature } from '#service/command/command-signature.ts'
import { type QuorumCluster, startQuorum, waitForQuorum } from '#tools/harness/real/quorum-cluster.ts'
import { normalised, shapeOf } from '../support/normalise.ts'
import { firstPort } from '../support/ports.ts'
import { haveCeph } from '../support/real-mon.ts'
import { LINE_GROUPS, type Line } from './line-list.ts'
import { type LineReply, type LineFormat, type LinesClient, startLinesClient } from './lines-client.ts'

const OURS_PORT = firstPort(import.meta.filename)
const REAL_PORT = OURS_PORT + 10
const SETTINGS = [
  // Both monitors commit each change at once.
  'paxos propose interval = 0.001',
  'paxos min wait = 0.001',
  // No monitor warns about a missing manager during the test.
  'mon mgr mkfs grace = 86400',
  // Nor of the machine's disk, which is full three times for us and once for Ceph.
  'mon data avail warn = 1',
  'mon data avail crit = 0',
  '[client]',
  'admin socket =',
  'rados mon op timeout = 20',
  // Ceph's client sometimes takes a keepalive that is acknowledged at once for one that is 136 years late. It then connects
  // again and sends its command twice.
  'mon client ping timeout = 0',
]

const FORMATS: readonly LineFormat[] = ['plain', 'json', 'xml']

/** The state that a group of lines may have changed. */
const STATE = [
  'osd dump',
  'osd crush dump',
  'osd getcrushmap',
  'fs dump',
  'mon dump',
  'auth ls',
  'config dump',
  'config-key dump',
  'mgr dump',
  'health detail',
].map((text): Line => ({ text }))

const SHOWN_BEFORE = 80
const SHOWN_AFTER = 240

/** The first difference between two texts, with some text around it. */
const partingOf = (expected: string, actual: string): string => {
  let at = 0
  while (at < expected.length && expected[at] === actual[at]) at++
  const part = (text: string): string =>
    JSON.stringify(text.slice(Math.max(0, at - SHOWN_BEFORE), at + SHOWN_AFTER))
  return `    Ceph ${part(expected)}\n    ours ${part(actual)}`
}

const differenceOf = (expected: LineReply, actual: LineReply): string | undefined => {
  const [code, text, data] = expected
  if (code === null) return `    is not sent: ${text}`
  if (code !== actual[0]) return `    Ceph ${code} ${text}\n    ours ${actual[0]} ${actual[1]}`
  if (text !== actual[1]) return partingOf(text, actual[1])
  return data === actual[2] ? undefined : partingOf(data, actual[2])
}

const formatsOf = ({ shape }: Line): readonly LineFormat[] => (shape === undefined ? FORMATS : ['json'])

/** The unexpected differences, and the expected differences that do not exist any more. */
const findingsOf = (
  line: Line,
  real: readonly LineReply[],
  ours: readonly LineReply[],
): readonly string[] => {
  const { text, differs } = line
  const differences = real.flatMap((expected, i) => {
    const difference = differenceOf(expected, ours[i] ?? [null, 'no reply', ''])
    return difference === undefined ? [] : `  ceph ${text} (${formatsOf(line)[i] ?? ''})\n${difference}`
  })
  if (differs === undefined) return differences
  return differences.length > 0 ? [] : [`  ceph ${text}\n    does not differ any more: ${differs}`]
}

/** Commands that no line has. A line has the words of a command, or its JSON. */
const missing = (commands: readonly { readonly signature: string }[], before: string): readonly string[] =>
  commands
    .map(({ signature }) => parseSignature(signature).prefix)
    .filter((prefix) =>
      LINE_GROUPS.every(({ lines }) =>
        lines.every(
          ({ text }) =>
            !`${text} `.startsWith(`${before}${prefix} `) && !text.startsWith(`{"prefix": "${prefix}"`),
        ),
      ),
    )

describe('the list of command lines', () => {
  it('contains every command of Ceph', () => {
    assert.deepEqual(missing(monCommands(RELEASE.pacific), ''), ['mon set-min-release'])
  })

  it('contains every `tell` command, except those that stop the monitor or make it leave the quorum, or that Ceph lacks', () => {
    assert.deepEqual(missing(tellCommands(RELEASE.pacific), 'tell mon.a '), [
      'assert',
      'backup',
      'backup_cleanup',
      'quorum exit',
    ])
  })
})

describe('replies to command lines, compared with those of Ceph', () => {
  let clusters: readonly [real: QuorumCluster, ours: QuorumCluster]
  let client: LinesClient

  before(async function () {
    if (!haveCeph()) this.skip()
    clusters = [startQuorum(REAL_PORT, ['real'], SETTINGS), startQuorum(OURS_PORT, ['ours'], SETTINGS)]
    const [real] = clusters
    await Promise.all(clusters.map((cluster) => waitForQuorum(cluster)))
    // Our monitor has this setting from the start, as a cluster that Ceph's deployment tool has created.
    real.ok(['config', 'set', 'mon', 'auth_allow_insecure_global_id_reclaim', 'false'])
    client = startLinesClient(clusters.map(({ conf }) => conf))
  })

  after(() => {
    client.stop()
    for (const cluster of clusters) cluster.stop()
  })

  const findings = async (lines: readonly Line[]): Promise<readonly string[]> => {
    const replies = await client.ask(lines.map((line) => [line.text, formatsOf(line)]))
    const [real = [], ours = []] = replies.map((ofCluster, i) =>
      ofCluster.map((ofLine, j) =>
        ofLine.map(([code, text, data]): LineReply => {
          if (code !== null && lines[j]?.code !== undefined) return [code, '', '']
          const { directory } = clusters[i === 0 ? 0 : 1]
          const plain = normalised(data, directory)
          return [code, normalised(text, directory), lines[j]?.shape === undefined ? plain : shapeOf(plain)]
        }),
      ),
    )
    return lines.flatMap((line, i) => findingsOf(line, real[i] ?? [], ours[i] ?? []))
  }

  for (const { title, lines } of LINE_GROUPS)
    it(title, async () => {
      const found = await findings([...lines, ...STATE])
      assert.ok(found.length === 0, `${found.length} differences\n${found.join('\n')}`)
    })
})
