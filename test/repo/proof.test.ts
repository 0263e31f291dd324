import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import {
  ACCEPTED_FILE,
  hashesOf,
  findLemma,
  PROOFS,
  readSources,
  findUnproved,
  withBug,
} from '../../spec/proof/sources.ts'

const sources = readSources()

describe('the proofs', () => {
  it('are unchanged, as are their specifications, since `make prove` last accepted them', () => {
    assert.ok(['MonLease.tla', 'MonRead.tla', 'MonPaxos.tla'].every((path) => sources.has(path)))
    assert.deepEqual(
      hashesOf(sources),
      JSON.parse(readFileSync(ACCEPTED_FILE, 'utf8')),
      'a proof or its specification has changed: run make prove, and commit spec/proof/accepted.json',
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
      ['ASSUMPTION FALSE', ['ASSUMPTION']],
      ['ASSUME Handy == FALSE', ['the assumption Handy']],
      ['ASSUME FALSE\nLEMMA L == ASSUME NEW x PROVE x = x OBVIOUS', ['an assumption without a name']],
      ['(* OMITTED *) LEMMA L == ASSUME NEW x PROVE x = x OBVIOUS \\* AXIOM', []],
    ] as const)
      assert.deepEqual(findUnproved(text), found, text)
  })

  it('have the bugs and lemmas that `make prove` names', () => {
    for (const { id, lemma } of Object.values(PROOFS).flatMap(({ bugs }) => bugs)) {
      assert.ok([...sources.values()].join('').includes(`Mutant("${id}")`), id)
      assert.ok(findLemma(sources, lemma) !== undefined, lemma)
      assert.notDeepEqual(withBug(sources, id), sources)
    }
  })
})
