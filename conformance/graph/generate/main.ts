/**
 * `make generate`: writes the statecharts' transitions and diagrams, and the counterexamples whose models have changed.
 * After changing an adapter's `specText` or `parameters`, first delete its file in spec/counterexample/.
 */
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import * as E from 'fp-ts/lib/Either.js'
import { readManifest } from '../../tlc/manifest.ts'
import { ADAPTERS } from '../counterexample/adapter.ts'
import { counterexamplePath, readCounterexamples, sourceHashOf } from '../counterexample/file.ts'
import { generateChartFiles, ROOT } from './chart.ts'
import { buildCounterexample, findTrace } from './counterexample.ts'

console.log('the statecharts: TLC needs about a minute after a change of MonElection, MonPaxos or MonPreVote')
for (const [path, text] of await generateChartFiles()) await writeFile(join(ROOT, path), text)

const manifest = await readManifest()
if (E.isLeft(manifest)) throw new Error(manifest.left)
for (const [module, adapter] of Object.entries(ADAPTERS)) {
  const old = readCounterexamples(module)
  const models = manifest.right.filter((model) => model.module === module && model.expect !== 'ok')
  const lines: string[] = []
  for (const model of models) {
    let counterexample = old[model.name]
    if (counterexample?.source !== (await sourceHashOf(model))) {
      console.log(`counterexample ${lines.length + 1}/${models.length}: ${model.name}`)
      counterexample = await buildCounterexample(model, adapter, await findTrace(model))
    }
    lines.push(`  "${model.name}": ${JSON.stringify(counterexample)}`)
  }
  await writeFile(counterexamplePath(module), `{\n${lines.join(',\n')}\n}\n`)
}
