import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import * as E from 'fp-ts/lib/Either.js'
import { readManifest } from '#conformance/tlc/manifest.ts'
import { readAcceptance } from '#spec/proof/accepted.ts'
import { findRefutingModel, hashesOf, PROOFS, readSources, findUnproved } from '#spec/proof/sources.ts'
import { unanimousSolver } from '#spec/proof/tlapm.ts'

const sources = readSources()

describe('the proofs', () => {
  it('are unchanged, as are their specifications, since `make prove` last accepted them', () => {
    assert.ok(['MonLease.tla', 'MonRead.tla', 'MonPaxos.tla'].every((path) => sources.has(path)))
    for (const [name, { modules }] of Object.entries(PROOFS))
      assert.deepEqual(
        hashesOf(readSources(modules)),
        readAcceptance(name)?.hashes,
        `a proof or its specification has changed: run make prove PROOF=${name}, and commit spec/proof/accepted.json`,
      )
  })

  it('state the properties that TLC checks, word for word', () => {
    for (const [name, proof, model] of [
      ['NoStaleRead', 'proof/LeaseProof.tla', 'spec/MCMonLease.tla'],
      ['NoStaleReply', 'proof/ReadProof.tla', 'spec/MCMonRead.tla'],
      ...['IsPrefix', 'OneValue', 'Holds', 'CommittedIsOnDisks', 'ChosenGrows'].map(
        (name) => [name, 'proof/PaxosSafety.tla', 'spec/MCMonPaxos.tla'] as const,
      ),
    ] as const) {
      const definition = new RegExp(`^${name}(\\(.*\\))? ==.*\n(.+\n)*`, 'm')
      const checked = definition.exec(readFileSync(model, 'utf8')) ?? assert.fail(`${model} lacks ${name}`)
      assert.equal(definition.exec(sources.get(proof) ?? '')?.[0], checked[0])
    }
  })

  it('have no module that `make prove` leaves out', () => {
    const checked = readSources(Object.values(PROOFS).flatMap(({ modules }) => modules))
    assert.deepEqual([...checked.keys()].sort(), [...sources.keys()].sort())
  })

  it('assume nothing beyond their stated assumptions', () => {
    assert.deepEqual([...sources.values()].flatMap(findUnproved), [])
  })

  it('are refused with an omitted step, an axiom or another assumption', () => {
    for (const [text, found] of [
      ['LEMMA L == FALSE PROOF OMITTED', ['OMITTED']],
      ['AXIOM A == FALSE', ['AXIOM']],
      ['THEOREM FALSE (*{ suppress }*) OBVIOUS', ['(*{ suppress }*)']],
      ['ASSUMPTION FALSE', ['ASSUMPTION']],
      ['ASSUME Handy == FALSE', ['the assumption Handy']],
      ['ASSUME FALSE\nLEMMA L == ASSUME NEW x PROVE x = x OBVIOUS', ['an assumption without a name']],
      ['(* OMITTED *) LEMMA L == ASSUME NEW x PROVE x = x OBVIOUS \\* AXIOM', []],
    ] as const)
      assert.deepEqual(findUnproved(text), found, text)
  })
})

describe('`make prove`', () => {
  it('has for each bug a model that violates a property of the theorem', async () => {
    const manifest = await readManifest()
    assert.ok(E.isRight(manifest))
    const modelOf = (modules: readonly string[], id: string) =>
      findRefutingModel(manifest.right, readSources(modules), id)?.name
    for (const { modules, bugs } of Object.values(PROOFS))
      for (const id of bugs) assert.ok(modelOf(modules, id) !== undefined, id)
    assert.equal(modelOf(['LeaseProof'], 'NoWait'), 'MonLease-mutant-NoWait')
    // The first violates only a property that is not proved, and the second is a bug of another specification.
    for (const id of ['LeaseKeptAtBegin', 'NoWait']) assert.equal(modelOf(['PaxosProof'], id), undefined)
  })

  it('counts a step as proved only if each solver proves it', () => {
    const solve = (...commands: string[]) =>
      spawnSync('sh', ['-c', unanimousSolver(commands)], { encoding: 'utf8' }).stdout
    assert.equal(solve('echo unsat', 'echo unsat'), 'unsat\n')
    for (const other of ['echo sat', 'echo unknown', 'echo no unsat core', 'false'])
      assert.deepEqual([solve('echo unsat', other), solve(other, 'echo unsat')], ['', ''], other)
  })
})
