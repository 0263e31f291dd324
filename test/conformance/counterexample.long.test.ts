/** The counterexample of each must-fail model, on the production code. Needs no Java. */
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import * as E from 'fp-ts/lib/Either.js'
import { ADAPTERS } from '../../conformance/counterexample/adapter.ts'
import { readCounterexamples, sourceOf } from '../../conformance/counterexample/file.ts'
import { readManifest } from '../../spec/manifest.ts'

const manifest = await readManifest()
assert.ok(E.isRight(manifest))

const ONCE = 'test/monitor/once.test.ts'
const CONTRACT = 'test/contract/request.test.ts'
const LEFT = 'test/monitor/left-quorum.test.ts'

/** For specifications without an adapter: the test that plays the same scenario, and a part of its title. */
const SCENARIOS: Readonly<Record<string, readonly [file: string, title: string]>> = {
  'MonRequest-mutant-OwnTermOnly': [ONCE, 'by its peon after an election'],
  'MonRequest-mutant-PeonsForget': [ONCE, 'by its client to another monitor'],
  'MonRequest-mutant-PendingIgnored': [ONCE, 'while its value is being proposed'],
  'MonRequest-mutant-NamedLater': [ONCE, 'is answered as it was the first time'],
  'MonRequest-mutant-ShortMemory': [CONTRACT, 'commits and a restart'],
  'MonRequest-mutant-ConflictIgnored': [CONTRACT, 'do not bring a removed key back'],
  'MonRequest-mutant-ReplyWithoutCommit': [CONTRACT, 'does not run after a reply that changed nothing'],
  'MonRecover-mutant-LeftEarlier': [LEFT, '(LeftEarlier)'],
  'MonRecover-mutant-NotUpToDate': [LEFT, '(NotUpToDate)'],
  'MonRecover-mutant-AcceptedDropped': [LEFT, '(AcceptedDropped)'],
  'MonRecover-mutant-OthersReturn': ['test/backup/recover.test.ts', '(OthersReturn)'],
}

describe('the counterexample', function () {
  this.timeout(120_000)

  for (const model of manifest.right.filter(({ expect }) => expect !== 'ok')) {
    const adapter = ADAPTERS[model.module]
    if (adapter === undefined)
      it(`of ${model.name} has a scenario test`, () => {
        const [file, title] =
          SCENARIOS[model.name] ?? assert.fail('it has neither an adapter nor a line in SCENARIOS')
        assert.ok(readFileSync(file, 'utf8').includes(title), `${file} has no test "${title}"`)
      })
    else
      it(`of ${model.name} is replayed`, async () => {
        const counterexample = readCounterexamples(model.module)[model.name]
        assert.ok(
          counterexample?.source === (await sourceOf(model)),
          'it is missing or stale: run make generate',
        )
        adapter.replay(counterexample, model)
      })
  }
})
