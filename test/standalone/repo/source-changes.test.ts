/** The tables of Ceph's changes in tools/differential cite tests and notes. A citation must not outlive what it cites. */
import assert from 'node:assert/strict'
import { existsSync, readdirSync, readFileSync } from 'node:fs'

const DIRECTORY = 'tools/differential/source-changes'

/** Returns the rows below the comments and the names of the columns. */
const rowsOf = (path: string): readonly (readonly string[])[] =>
  readFileSync(path, 'utf8')
    .split('\n')
    .filter((line) => line !== '' && !line.startsWith('#'))
    .slice(1)
    .map((line) => line.split('\t'))

const contains = (path: string, text: string): boolean =>
  existsSync(path) && readFileSync(path, 'utf8').includes(text)

const hasEvidence = ([, , verdict, evidence = '']: readonly string[]): boolean => {
  if (verdict === 'differs') return evidence.startsWith('src/') && contains(evidence, 'Differs (')
  if (verdict === 'does not apply') return evidence !== ''
  const [, path = '', title = ''] = /^(test\/\S+): (.+)$/.exec(evidence) ?? []
  return verdict === 'tested' && contains(path, title)
}

describe('the changes of Ceph since 16.2.7', () => {
  for (const name of readdirSync(DIRECTORY))
    it(`in ${name} each cite an existing test, a note on a difference, or a reason`, () => {
      const rows = rowsOf(`${DIRECTORY}/${name}`)
      assert.ok(rows.length > 0)
      assert.deepEqual(
        rows.filter((row) => !hasEvidence(row)),
        [],
      )
    })

  it('in the release notes cite existing files', () => {
    const files = rowsOf('tools/differential/change-log.tsv').map(([, , , file = '']) => file)
    assert.deepEqual(
      files.filter((file) => file !== '-' && !existsSync(`src/${file}`)),
      [],
    )
  })
})
