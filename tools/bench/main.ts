/**
 * `make bench`: runs the benchmark that `--rows` names, with the other arguments. `--rows 'disaster: power'` selects rows of that
 * benchmark. Any other value selects rows of quorum.ts. The comment at the top of each program lists its options.
 */
import { execFileSync, spawnSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { buildSync } from 'esbuild'
import { chooseProgram } from './selection.ts'

/** The steps are measured in bundled code, and with the options that a monitor gives Node.js. */
const bundled = (source: string): readonly string[] => {
  const outfile = '.cache/steps.mjs'
  buildSync({
    entryPoints: [source],
    bundle: true,
    platform: 'node',
    format: 'esm',
    packages: 'external',
    outfile,
  })
  const choice = /^threads=.*?\n\n/ms.exec(readFileSync('bin/ceph-mon', 'utf8'))?.[0] ?? ''
  const env = { ...process.env, node: process.execPath }
  const options = execFileSync('sh', ['-c', `${choice}echo \${options?}`], { encoding: 'utf8', env })
  return [...(options.match(/\S+/g) ?? []), outfile]
}

const [program, args] = chooseProgram(process.argv.slice(2))
const source = join(import.meta.dirname, program)
const command = program === 'steps.ts' ? bundled(source) : [...process.execArgv, source]
process.exitCode = spawnSync(process.execPath, [...command, ...args], { stdio: 'inherit' }).status ?? 1
