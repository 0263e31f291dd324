/** A mutant that uses a name which no longer exists makes tests fail for that reason, and would count as detected. */
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { resolve } from 'node:path'
import ts from 'typescript'
import { KINDS } from '#tools/mutant/kinds.ts'
import { PROMISES, WHOLE_CHECK } from '#tools/mutant/promise.ts'
import tsconfig from '../../../tsconfig.json' with { type: 'json' }

describe('the bugs of `make mutants`', () => {
  it('pass the type check', () => {
    // Each mutated file gets a path of its own beside the original, so that one compilation checks all.
    const sources = new Map(
      [...KINDS, ...PROMISES, WHOLE_CHECK]
        .flatMap(({ mutants }) => mutants)
        .map(({ name, file, from, to }) => [
          resolve('src', `${file}.${name}.ts`),
          readFileSync(`src/${file}`, 'utf8').replaceAll(from, () => to),
        ]),
    )
    const { options } = ts.convertCompilerOptionsFromJson(tsconfig.compilerOptions, '.')
    const host = ts.createCompilerHost(options)
    host.readFile = (path) => sources.get(path) ?? ts.sys.readFile(path)
    const program = ts.createProgram([...sources.keys()], options, host)
    const errors = [...sources.keys()].flatMap((path) => {
      const source = program.getSourceFile(path) ?? assert.fail(`${path} was not compiled`)
      return [...program.getSyntacticDiagnostics(source), ...program.getSemanticDiagnostics(source)]
    })
    assert.ok(errors.length === 0, ts.formatDiagnostics(errors, host))
  })
})
