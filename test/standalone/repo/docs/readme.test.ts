/** What the README quotes from the source, and the warning through which operators reach their pages. */
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { GRAPH_CHECKS } from '#conformance/check/graphs.ts'
import { TRACE_CHECKS } from '#conformance/check/trace.ts'
import { examplesIn } from '#tools/docs/examples.ts'

const linesOf = (text: string): readonly string[] => text.trim().split(/\s*\n\s*/)

const quoted = (language: string): readonly string[] =>
  linesOf(examplesIn('README.md').find((example) => example.language === language)?.text ?? 'no example')

describe('the README', () => {
  for (const [language, path] of Object.entries({
    tla: 'spec/MonPaxos.tla',
    ts: 'src/consensus/paxos/commit.ts',
  }))
    it(`quotes ${path} as it is`, () => {
      assert.ok(linesOf(readFileSync(path, 'utf8')).join('\n').includes(quoted(language).join('\n')))
    })

  it('shows only rows that `make check` has', () => {
    const titles = [...GRAPH_CHECKS, ...TRACE_CHECKS].flatMap(({ group, title }) => [group.heading, title])
    for (const line of quoted('text')) assert.ok(titles.includes(line.replace(/ {2}.*/, '')), line)
  })

  it('counts the findings in Ceph', () => {
    const findings = readFileSync('docs/reference/findings.md', 'utf8').match(/^## /gm) ?? []
    assert.ok(readFileSync('README.md', 'utf8').includes(`[${findings.length} faults in Ceph]`))
  })
})

describe('the pages for operators', () => {
  for (const path of ['README.md', 'docs/README.md'])
    it(`follow a warning in ${path}`, () => {
      assert.match(
        readFileSync(path, 'utf8'),
        /^## Operate it\n\n\**No production cluster runs Monclave yet/m,
      )
    })
})
