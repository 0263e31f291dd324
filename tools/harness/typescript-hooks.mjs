/**
 * Module hooks that compile TypeScript for mocha; register-typescript.mjs installs them. tsx is not used here because it always enables
 * esbuild's `keepNames`, which calls Object.defineProperty for each named closure that is created, and so slows down simulated monitors.
 */
import { readFileSync } from 'node:fs'
import { fileURLToPath, URL } from 'node:url'
import { transform } from 'esbuild'

export const load = async (url, context, nextLoad) => {
  if (!new URL(url).pathname.endsWith('.ts')) return nextLoad(url, context)
  const sourcefile = fileURLToPath(url)
  const { code } = await transform(readFileSync(sourcefile, 'utf8'), {
    loader: 'ts',
    target: `node${process.versions.node}`,
    tsconfigRaw: { compilerOptions: { verbatimModuleSyntax: true } },
    sourcefile,
    sourcemap: 'inline',
    sourcesContent: false,
  })
  return { format: 'module', source: code, shortCircuit: true }
}
