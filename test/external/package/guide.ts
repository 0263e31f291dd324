/** The examples of the manual, and the user who runs them. */
import assert from 'node:assert/strict'
import { execFile, execFileSync, spawnSync } from 'node:child_process'
import { chmodSync, mkdtempSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { promisify } from 'node:util'
import { examplesIn } from '#tools/docs/examples.ts'

export const run = promisify(execFile)

/** As npm is run by a user without the checkout: its variables are not those of an npm that runs this test. */
export const env = Object.fromEntries(Object.entries(process.env).filter(([name]) => !/^npm_/i.test(name)))

/** The examples of a page, in order. */
export const examplesOf = (page: string, language = 'js'): readonly string[] =>
  examplesIn(page).flatMap((example) => (example.language === language ? [example.text] : []))

export const guideExample = (heading: string, language = 'sh', index = 0): string => {
  const found = ['docs/testing.md', 'docs/recipes.md']
    .flatMap(examplesIn)
    .filter((one) => one.heading === heading && one.language === language)[index]
  assert.ok(found !== undefined, `the guide has no such example under '${heading}'`)
  return found.text
}

/** The variables by which npm and pip reach their registries from this machine. */
const NETWORK = /^(?:PIP_|NODE_EXTRA_CA_CERTS$|(?:https?|no)_proxy$)/i

/** Runs shell commands in an empty home beside `project`, and without root if that user can run this Node.js. */
export const runAsNewUser = async (project: string, commands: string): Promise<string> => {
  const home = mkdtempSync(join(dirname(project), 'home-'))
  chmodSync(dirname(project), 0o755)
  const nobody = { uid: 65_534, gid: 65_534 }
  const isOther = process.getuid?.() === 0 && spawnSync(process.execPath, ['-v'], nobody).status === 0
  if (isOther) execFileSync('chown', ['-R', `${nobody.uid}:${nobody.gid}`, home, project])
  const PATH = `${dirname(process.execPath)}:/usr/bin:/bin`
  const network = Object.fromEntries(Object.entries(env).filter(([name]) => NETWORK.test(name)))
  const user = isOther
    ? { ...nobody, env: { ...network, PATH, HOME: home, PYTHONDONTWRITEBYTECODE: '1' } }
    : { env }
  return (await run('sh', ['-e', '-c', commands], { cwd: project, ...user })).stdout
}
