/**
 * The table of names is correct: each action in it is in the specification or in the code, or is marked as being in neither.
 */
import { deepEqual, ok } from 'node:assert/strict'
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { ELECTION_ACTIONS } from '#conformance/graph/election/adapter.ts'
import { actionsOf } from '#conformance/graph/generate/chart.ts'
import { PAXOS_ACTIONS } from '#conformance/graph/paxos/adapter.ts'
import { electionMachine } from '#consensus/election/machine.ts'
import { paxosMachine } from '#consensus/paxos/machine.ts'

const ROOT = join(import.meta.dirname, '../../..')
const read = (...path: readonly string[]): string => readFileSync(join(ROOT, ...path), 'utf8')

/** The first column of the table of actions below a heading. */
const actionsBelow = (heading: string): readonly string[] => {
  const section = read('spec', 'names.md').split(`## ${heading}\n`)[1]?.split('\n\n| variable')[0] ?? ''
  return [...section.matchAll(/^\| `(\w+)`/gm)].map(([, name]) => name ?? '')
}

const tagsOf = (directory: 'election' | 'paxos'): readonly string[] =>
  ({ election: electionMachine, paxos: paxosMachine })[directory].events

const missing = (names: readonly string[], from: readonly string[]): readonly string[] =>
  names.filter((name) => !from.includes(name)).sort()

describe('names', () => {
  it('of election actions in spec/names.md match the specification, the code and the traces', () => {
    const named = actionsBelow('The election')
    ok(named.length > 10)
    deepEqual(missing(actionsOf('MonElection.tla'), named), [])
    deepEqual(missing(tagsOf('election'), named), [])
    deepEqual(missing(ELECTION_ACTIONS, named), [])
    deepEqual(missing(named, [...actionsOf('MonElection.tla'), ...tagsOf('election')]), ['LoseMessage'])
  })

  it('of Paxos actions in spec/names.md match the specification, the code and the traces', () => {
    const named = actionsBelow('Paxos')
    ok(named.length > 20)
    deepEqual(missing(actionsOf('MonPaxos.tla'), named), [])
    deepEqual(missing(tagsOf('paxos'), named), [])
    deepEqual(missing(PAXOS_ACTIONS, named), [])
    deepEqual(missing(named, [...actionsOf('MonPaxos.tla'), ...tagsOf('paxos')]), [
      'StoreDropped',
      'StoreReplaced',
    ])
  })

  it('of pre-vote actions in spec/names.md match the specification', () => {
    deepEqual(actionsBelow('The pre-vote'), actionsOf('MonPreVote.tla'))
  })

  it('of invariants and properties in the configurations are defined in the specification', () => {
    for (const file of readdirSync(join(ROOT, 'spec')).filter((name) => name.endsWith('.cfg'))) {
      const own = read('spec', file.replace(/cfg$/, 'tla'))
      const extended = /^EXTENDS .*$/m.exec(own)?.[0].match(/\w*Mon\w+/g) ?? []
      const module = [own, ...extended.map((name) => read('spec', `${name}.tla`))].join('\n')
      const named = (read('spec', file).split(/^INVARIANTS$/m)[1] ?? '').match(/^ {2}\w+$/gm) ?? []
      ok(named.length > 0, file)
      // Otherwise TLC, when an editor starts it, reports the end of a bounded behaviour as a deadlock.
      if (file.startsWith('MC')) ok(read('spec', file).includes('\nCHECK_DEADLOCK FALSE\n'), file)
      for (const name of named)
        ok(new RegExp(`^${name.trim()} ==`, 'm').test(module), `${file}: ${name.trim()}`)
    }
  })
})
