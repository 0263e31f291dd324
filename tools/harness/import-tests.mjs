/**
 * Makes mocha load test files with `import` only. Loaded by .mocharc.json.
 *
 * Mocha tries `require` first, and `import` if that fails. Its report of a file that cannot be loaded has no file name in parallel mode.
 * Source: mocha lib/nodejs/esm-utils.cjs requireModule; lib/runner.js _uncaught, which reads the error's `file`.
 */
import { createRequire } from 'node:module'
import { pathToFileURL } from 'node:url'

const loader = createRequire(import.meta.url)('mocha/lib/nodejs/esm-utils.cjs')

loader.requireOrImport = (file) =>
  import(pathToFileURL(file).href).catch((cause) => {
    throw Object.assign(new Error(`${file} cannot be loaded: ${cause.stack ?? cause}`), { file })
  })
