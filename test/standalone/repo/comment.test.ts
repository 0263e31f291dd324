/** Tests that the files and TLA+ operators that comments cite exist, so that a rename cannot leave a stale reference. */
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { projectFiles } from '#tools/harness/project-files.ts'

const files = projectFiles()

/** Each match of `pattern` in a comment of the product or its checkers. */
const inComments = (pattern: RegExp): readonly { path: string; match: RegExpExecArray }[] => {
  const found = files
    .filter((path) => /^(?:src|conformance)\/.*\.ts$/.test(path))
    .flatMap((path) =>
      (readFileSync(path, 'utf8').match(/\/\*\*[\s\S]*?\*\/|\/\/ .*/g) ?? []).flatMap((comment) =>
        [...comment.matchAll(pattern)].map((match) => ({ path, match })),
      ),
    )
  assert.ok(found.length > 0, `no comment matches ${pattern.source}`)
  return found
}

describe('comments', () => {
  it('cite only source files that exist', () => {
    const stale = inComments(/(?<![\w-])(?:\.\.?\/)*\w[\w/.-]*\.ts\b/g)
      .filter(({ path, match: [cited] }) =>
        cited.startsWith('.')
          ? !files.includes(join(dirname(path), cited))
          : !files.some((file) => `/${file}`.endsWith(`/${cited}`)),
      )
      .map(({ path, match }) => `${path}: ${match[0]}`)
    assert.deepEqual(stale, [])
  })

  it('cite only operators that their specification has', () => {
    const stale = inComments(/`(\w+)` (?:in|of) (spec\/\w+\.tla)/g)
      .filter(
        ({ match: [, name = '', spec = ''] }) => !readFileSync(spec, 'utf8').split(/\W+/).includes(name),
      )
      .map(({ path, match }) => `${path}: ${match[0]}`)
    assert.deepEqual(stale, [])
  })
})
