/** No comparison of graphs overlooks a part of its specification. Needs Java and the model checker's jar. */
import assert from 'node:assert/strict'
import { cp, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import * as E from 'fp-ts/lib/Either.js'
import { beaconSpecText } from '#conformance/graph/beacon/graph.ts'
import { specText as electionText } from '#conformance/graph/election/text.ts'
import { readSpecText } from '#conformance/graph/lease/read-world.ts'
import { leaseSpecText } from '#conformance/graph/lease/text.ts'
import { specText as membershipText } from '#conformance/graph/membership/text.ts'
import { nvmeofSpecText } from '#conformance/graph/nvmeof/text.ts'
import { paxosGraph, paxosModel } from '#conformance/graph/paxos/graph.ts'
import { paxosSpecText } from '#conformance/graph/paxos/text.ts'
import { specStateText } from '#conformance/graph/plain.ts'
import { preVoteSpecText } from '#conformance/graph/pre-vote/state.ts'
import { quorumSpecText } from '#conformance/graph/quorum/text.ts'
import { recoverSpecText } from '#conformance/graph/recover/world.ts'
import { specGraph } from '#conformance/graph/spec-graph.ts'
import { isHidden, mapRecords, NotCompared, type SpecText, specTextOf } from '#conformance/graph/spec-text.ts'
import { tla2toolsJar } from '#conformance/tlc/fetch-tla2tools.ts'
import { SPEC } from '#conformance/tlc/manifest.ts'
import { asInt, parseState, type TlaState, type TlaValue } from '#conformance/tlc/tla-value.ts'
import { runTlc } from '#conformance/tlc/tlc.ts'

const COMPARISONS: Readonly<Record<string, readonly [SpecText, constants?: Record<string, string>]>> = {
  MCMonElection: [electionText],
  MCMonPaxos: [paxosSpecText],
  MCMonQuorum: [quorumSpecText, { Strict: 'TRUE', Script: '{}' }],
  MCMonLease: [leaseSpecText],
  MCMonRead: [readSpecText],
  MCMonMembership: [membershipText(2)],
  MCMonPreVote: [preVoteSpecText],
  MCMonSync: [specStateText],
  MCMonRequest: [specStateText],
  MCMonRecover: [recoverSpecText],
  MCMonNvmeof: [nvmeofSpecText],
  MCMonBeacon: [beaconSpecText],
  MCMonOsd: [specStateText],
}

const ONE: TlaValue = { _tag: 'Int', value: 1 }

describe('the comparison of graphs', function () {
  this.timeout(0) // Bounded by states or steps, however busy the machine is.
  let directory: string

  before(async function () {
    if (E.isLeft(await tla2toolsJar())) this.skip()
  })
  beforeEach(async () => {
    directory = await mkdtemp(join(tmpdir(), 'monclave-spec-text-'))
  })
  afterEach(() => rm(directory, { recursive: true, force: true }))

  /** The states of some random behaviours. */
  const sampleOf = async (module: string, constants = {}): Promise<readonly TlaState[]> => {
    const run = await runTlc({
      module: join(SPEC, `${module}.tla`),
      ...{ constants, invariants: [], workerCount: 1, isSmall: true },
      countsActions: false,
      simulation: { seed: 1, depth: 80, files: { prefix: join(directory, 'behaviour'), count: 10 } },
    })
    assert.equal(E.isRight(run) && run.right.verdict._tag, 'Ok', JSON.stringify(run))
    const texts = await Promise.all(
      (await readdir(directory)).map((file) => readFile(join(directory, file), 'utf8')),
    )
    return texts.flatMap((text) =>
      text
        .replace(/^=+\s*$/m, '')
        .split(/^STATE_\d+ == $/m)
        .slice(1)
        .map(parseState),
    )
  }

  it('is tested here for each specification that is compared', async () => {
    const root = join(SPEC, '../conformance/graph')
    const files = (await readdir(root, { recursive: true })).filter((file) => file.endsWith('.ts'))
    const texts = await Promise.all(files.map((file) => readFile(join(root, file), 'utf8')))
    const modules = texts.flatMap((text) => [...text.matchAll(/module: '(\w+)'/g)].map(([, name]) => name))
    assert.deepEqual(new Set(modules), new Set(Object.keys(COMPARISONS)))
  })

  for (const [module, [textOf, constants]] of Object.entries(COMPARISONS))
    it(`notices a new variable of ${module}, a new field in any of its records, and any other number or truth value`, async () => {
      const notices = (state: TlaState, changed: TlaState): boolean => {
        try {
          return textOf(changed) !== textOf(state)
        } catch (error) {
          assert.ok(error instanceof NotCompared, String(error))
          return true
        }
      }
      const noticed = new Map<string, boolean>()
      for (const state of await sampleOf(module, constants)) {
        textOf(state)
        const change = (
          path: string,
          at: string,
          name: string,
          valueOf: (old?: TlaValue) => TlaValue | undefined,
        ): void => {
          if (noticed.get(path) === true || isHidden(textOf.hidden, path)) return
          const changed = mapRecords(state, (fields, prefix) => {
            const value = prefix === at ? valueOf(fields.get(name)) : undefined
            return value === undefined ? fields : fields.set(name, value)
          })
          noticed.set(path, notices(state, changed))
        }
        mapRecords(state, (fields, prefix) => {
          change(`${prefix}added`, prefix, 'added', () => ONE)
          for (const [name, { _tag }] of fields)
            if (_tag === 'Int' || _tag === 'Bool')
              change(prefix + name, prefix, name, (old) =>
                old?._tag === 'Int'
                  ? { ...old, value: old.value + 1 }
                  : old?._tag === 'Bool'
                    ? { ...old, value: !old.value }
                    : old,
              )
          return fields
        })
      }
      assert.ok(noticed.size > 5, [...noticed.keys()].join())
      assert.deepEqual(
        [...noticed].filter(([, isNoticed]) => !isNoticed),
        [],
      )
    })

  it('refuses a field that only the messages of the specification have', async () => {
    await cp(SPEC, directory, { recursive: true })
    for (const [file, before, field] of [
      ['MonPaxos.tla', '[kind |-> "message",', 'hops |-> 0'],
      ['MCMonPaxos.tla', '[kind : {"message"},', 'hops : Nat'],
    ] as const)
      await writeFile(
        join(directory, file),
        (await readFile(join(SPEC, file), 'utf8')).replace(before, `$& ${field},`),
      )
    const graph = await paxosGraph(paxosModel('one', 3, {}), directory)
    assert.match(E.isLeft(graph) ? graph.left : 'equal', /has (?:net|outbox)\.hops, which is not compared/)
  })

  /** `x` counts to 2, and `y` becomes 1 at some time. The text reads both, but shows only `x`. */
  const counter = async (guard: string, hidden = {}): Promise<string | number> => {
    const next = `\\/ x < 2 /\\ ${guard} /\\ x' = x + 1 /\\ y' = y\n        \\/ x' = x /\\ y' = 1`
    const lines = [
      '---- MODULE Counter ----',
      'EXTENDS Integers',
      'VARIABLES x, y',
      'TypeOK == x \\in 0 .. 2',
    ]
    await writeFile(
      join(directory, 'Counter.tla'),
      [...lines, 'Init == x = 0 /\\ y = 0', `Next == ${next}`, '===='].join('\n'),
    )
    await writeFile(join(directory, 'Counter.cfg'), 'INIT Init\nNEXT Next\n')
    const textOf = specTextOf(hidden, (state) => `${asInt(state.get('x')) + 0 * asInt(state.get('y'))}`)
    const graph = await specGraph(
      { module: 'Counter', constants: {}, textOf, textFiles: [], isSmall: true },
      directory,
    )
    return E.isLeft(graph) ? graph.left : graph.right.size
  }

  it('merges states only if their difference is hidden, and has no influence on their steps', async () => {
    assert.equal(await counter('TRUE', { y: 'no step reads it' }), 3)
    // The cache now has a graph of this module.
    assert.match(String(await counter('TRUE')), /have the same text.*\n {2}y: 0 → 1\n/)
    assert.match(
      String(await counter('y = 0', { y: 'no step reads it' })),
      /have different steps.*\n {2}y: 0 → 1\n/,
    )
  })
})
