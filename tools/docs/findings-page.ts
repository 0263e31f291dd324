/** Generates docs/findings.md from the comments with which the scripts in test/findings/ begin. */
import assert from 'node:assert/strict'
import { existsSync, readdirSync, readFileSync } from 'node:fs'

const DIRECTORY = 'test/findings'

interface Finding {
  readonly script: string
  readonly title: string
  readonly text: string
  /** The model in which TLC finds it. */
  readonly model: string | undefined
  /** The file in which Monclave does otherwise. */
  readonly ours: string | undefined
  readonly releases: readonly number[]
}

const findingIn = (script: string): Finding => {
  const comment = /^#!.*\n((?:#.*\n)+)/.exec(readFileSync(script, 'utf8'))?.[1] ?? ''
  const [title, text, fields] = comment.replaceAll(/^# ?/gm, '').split('\n\n')
  assert.ok(
    title !== undefined && text !== undefined && fields !== undefined,
    `${script} has no title, text and fields`,
  )
  const [model, ours, seen = ''] = ['Model', 'Monclave', 'Seen in'].map(
    (name) => new RegExp(`^${name}: (.*)`, 'm').exec(fields)?.[1],
  )
  assert.match(seen, /^\d+( \d+)*$/, `${script} names no releases`)
  assert.ok(ours === undefined || existsSync(ours), `${script}: there is no ${ours ?? ''}`)
  const models = readFileSync('spec/README.md', 'utf8')
  assert.ok(
    model === undefined || models.includes(`\`${model}\``),
    `${script}: there is no model ${model ?? ''}`,
  )
  return { script, title, text, model, ours, releases: seen.split(' ').map(Number) }
}

/** Those of a model first. */
export const FINDINGS: readonly Finding[] = readdirSync(DIRECTORY)
  .filter((name) => name.endsWith('.sh'))
  .sort()
  .map((name) => findingIn(`${DIRECTORY}/${name}`))
  .sort((a, b) => Number(a.model === undefined) - Number(b.model === undefined))

const link = (path: string): string => `[${path}](../${path})`

const section = ({ script, title, text, model, ours, releases }: Finding): string =>
  [
    `## ${title}`,
    '',
    text,
    '',
    `- Script: ${link(script)}; releases ${releases.join(', ')}`,
    ...(model === undefined ? [] : [`- Model: \`make spec MODEL=${model}\``]),
    `- Monclave: ${ours === undefined ? 'the same' : `differs, in ${link(ours)}`}`,
  ].join('\n')

export const findingsPage = (): string => `# Findings in Ceph's monitor

<!-- Made by \`make pages\` from the scripts in ${DIRECTORY}/. -->

What Monclave's models, and its comparisons with Ceph, have found in released versions of \`ceph-mon\`. Each of the ${FINDINGS.length} findings has a
script that shows it with Ceph's own programs alone. It starts monitors in a temporary directory, takes up to a minute, and needs no
privileges:

\`\`\`console
$ ${DIRECTORY}/two-leaders.sh
mon.a: win_election epoch 2 quorum 0,2
mon.b: win_election epoch 2 quorum 1,2
shown
\`\`\`

\`make check-cluster\` runs every script with every available release, and fails if one behaves otherwise than this page says. Most
findings are small, and Ceph's developers may know or intend some of them. [divergence.md](divergence.md) lists all differences.

${FINDINGS.map(section).join('\n\n')}
`
