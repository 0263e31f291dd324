/** Ports for the tests: the test files run in parallel, and each has its own ports. */
import assert from 'node:assert/strict'
import { readdirSync } from 'node:fs'
import { resolve } from 'node:path'

/** Below the ports that the kernel assigns to clients. */
const FIRST = 20_000
const PORTS_PER_FILE = 100

/** The first of the hundred ports that belong to the test file named. */
export const firstPort = (file: string): number => {
  const files = ['ceph', 'privileged']
    .map((name) => resolve(import.meta.dirname, '../..', name))
    .flatMap((root) =>
      readdirSync(root, { recursive: true, encoding: 'utf8' }).map((name) => resolve(root, name)),
    )
    .filter((path) => path.endsWith('.test.ts'))
  const index = files.sort().indexOf(file)
  assert.ok(index >= 0, `${file} has no ports: it is not a test of test/ceph or test/privileged`)
  return FIRST + PORTS_PER_FILE * index
}
