/**
 * Module hooks that compile TypeScript; register-typescript.mjs installs them. tsx is not used here because it always enables
 * esbuild's `keepNames`, which calls Object.defineProperty for each named closure that is created, and so slows down simulated monitors.
 *
 * A monitor has hundreds of modules, and each process would compile them again. So the results are kept in .cache/typescript, under the
 * hash of all that they depend on.
 */
import { createHash, randomUUID } from 'node:crypto'
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { basename, join } from 'node:path'
import { fileURLToPath, URL } from 'node:url'

const CACHE = join(import.meta.dirname, '../../.cache/typescript')
const require = createRequire(import.meta.url)
const { version } = require('esbuild/package.json')

const compile = async (path) => {
  const text = readFileSync(path)
  const options = {
    loader: 'ts',
    target: `node${process.versions.node}`,
    tsconfigRaw: { compilerOptions: { verbatimModuleSyntax: true } },
    sourcefile: basename(path),
    sourcemap: 'inline',
    sourcesContent: false,
  }
  const hash = createHash('sha256').update(version).update(JSON.stringify(options)).update(text)
  const cached = join(CACHE, hash.digest('hex'))
  if (existsSync(cached)) return readFileSync(cached, 'utf8')
  const { code } = await require('esbuild').transform(text, options)
  // Another process may read or write the same file.
  const temporary = `${cached}.${randomUUID()}`
  mkdirSync(CACHE, { recursive: true })
  writeFileSync(temporary, code)
  renameSync(temporary, cached)
  return code
}

/** By URL. Most modules are imported many times, and Node.js would look for the file each time. */
const resolved = new Map()

export const resolve = async (specifier, context, nextResolve) => {
  if (!/^\.\.?\/.*\.ts$/.test(specifier)) return nextResolve(specifier, context)
  const { href } = new URL(specifier, context.parentURL)
  if (!resolved.has(href)) resolved.set(href, await nextResolve(specifier, context))
  return { ...resolved.get(href), shortCircuit: true }
}

export const load = async (url, context, nextLoad) =>
  new URL(url).pathname.endsWith('.ts')
    ? { format: 'module', source: await compile(fileURLToPath(url)), shortCircuit: true }
    : nextLoad(url, context)
