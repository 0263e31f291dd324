/**
 * `make generate`: writes the statecharts' transitions and diagrams, and the counterexamples whose models have changed.
 * With the name of a statechart as argument, it writes only the transitions of that one.
 * After changing an adapter's `specText` or `parameters`, first delete its file in spec/counterexample/.
 */
import { existsSync } from 'node:fs'
import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import * as E from 'fp-ts/lib/Either.js'
import { readManifest } from '#conformance/tlc/manifest.ts'
import { showTlcProgress } from '#conformance/tlc/progress.ts'
import { ADAPTERS } from '../counterexample/adapter.ts'
import { counterexamplePath, readCounterexamples, sourceHashOf } from '../counterexample/file.ts'
import { CHART_NAMES, generateChartFiles, ROOT } from './chart.ts'
import { buildCounterexample, findTrace } from './counterexample.ts'

const writeCharts = async (only?: string): Promise<void> => {
  for (const [path, text] of await generateChartFiles(only)) {
    const file = join(ROOT, path)
    if (existsSync(file) && (await readFile(file, 'utf8')) === text) continue
    await writeFile(file, text)
    console.log(`changed: ${path}`)
  }
}

const writeCounterexamples = async (): Promise<void> => {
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
}

showTlcProgress()
const [only] = process.argv.slice(2)
if (only === undefined) {
  console.log(
    'the statecharts: TLC needs about a minute after a change of MonElection, MonPaxos or MonPreVote',
  )
  await writeCharts()
  await writeCounterexamples()
} else if (CHART_NAMES.includes(only)) await writeCharts(only)
else {
  console.error(`There is no statechart '${only}'. ONLY takes one of ${CHART_NAMES.join(', ')}.`)
  process.exitCode = 1
}
