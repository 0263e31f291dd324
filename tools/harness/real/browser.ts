/** Headless Chromium, for tests of web pages. */
import { spawnSync } from 'node:child_process'
import { chromium, type Browser } from 'playwright-core'

/** Debian's programs, the smaller one first. */
const PROGRAMS = ['chromium-headless-shell', 'chromium'] as const

const program = PROGRAMS.find((name) => spawnSync(name, ['--version']).status === 0)

export const haveBrowser = (): boolean => program !== undefined

export const startBrowser = (): Promise<Browser> => {
  const path = spawnSync('which', [program ?? ''], { encoding: 'utf8' }).stdout.trim()
  // CI runs as root, for which Chromium has no sandbox.
  return chromium.launch({ executablePath: path, args: ['--no-sandbox'] })
}
