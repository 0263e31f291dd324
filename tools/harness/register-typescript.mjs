/** For `node --import`: lets a Node.js that cannot strip types import TypeScript files, with their own line numbers in stack traces. */
import { register } from 'node:module'

if (!process.features.typescript) {
  process.setSourceMapsEnabled(true)
  register('./typescript-hooks.mjs', import.meta.url)
}
