import assert from 'node:assert/strict'
import { readFileSync, writeFileSync } from 'node:fs'
import { format, resolveConfig } from 'prettier'
import { buildFullProgram } from '#conformance/cli/program.ts'
import { accessPage } from '#tools/docs/access-page.ts'
import { divergencePage, EFFECTS, NOTES } from '#tools/docs/divergence-page.ts'
import { figureLines, figuresChart, figuresPage, heatMap, timelineChart } from '#tools/docs/figures-page.ts'
import { findingsPage } from '#tools/docs/findings-page.ts'
import { withParts } from '#tools/docs/markdown.ts'
import { metricsTable } from '#tools/docs/metrics.ts'
import { modelList, models } from '#tools/docs/models.ts'
import { ownOptions } from '#tools/docs/own-options.ts'
import { frames, grammars, limits, memory, messages } from '#tools/docs/protocol-parts.ts'
import { subcommandsPage } from '#tools/docs/subcommands-page.ts'
import { worksTable } from '#tools/docs/works.ts'
import { projectFiles } from '#tools/harness/project-files.ts'
import PACKAGE from '../../../../package.json' with { type: 'json' }

/** Pages of which only parts are generated. */
const PARTS: Readonly<Record<string, Readonly<Record<string, () => string>>>> = {
  'README.md': { figures: figureLines },
  'docs/reference/options.md': { options: ownOptions },
  'docs/reference/protocol.md': { grammars, frames, messages, limits, memory },
  'docs/reference/metrics.md': { metrics: metricsTable },
  'docs/reference/features.md': { works: worksTable },
  'spec/models.md': { counts: models, models: modelList },
}

const withFreshParts = (path: string, parts: Readonly<Record<string, () => string>>): string =>
  withParts(
    readFileSync(path, 'utf8'),
    Object.fromEntries(Object.entries(parts).map(([name, part]) => [name, part()])),
  )

const PAGES: Readonly<Record<string, () => string>> = {
  'docs/reference/access.md': accessPage,
  'docs/reference/divergence.md': divergencePage,
  'docs/reference/figures.md': figuresPage,
  'docs/reference/figures.svg': figuresChart,
  'docs/reference/findings.md': findingsPage,
  'docs/reference/pause.svg': timelineChart,
  'docs/reference/sweep.svg': heatMap,
  'docs/reference/subcommands.md': () => subcommandsPage(buildFullProgram(() => undefined)),
  ...Object.fromEntries(
    Object.entries(PARTS).map(([path, parts]) => [path, () => withFreshParts(path, parts)]),
  ),
}

for (const [path, page] of Object.entries(PAGES))
  describe(path, () => {
    it('is up to date with the source; `make pages` updates it', async () => {
      const text = path.endsWith('.svg')
        ? page()
        : await format(page(), { ...(await resolveConfig(path)), filepath: path })
      if (process.env['REWRITE'] === '1') writeFileSync(path, text)
      assert.equal(readFileSync(path, 'utf8'), text)
    })
  })

describe('the manual', () => {
  it('names the version of package.json', () => {
    for (const path of ['README.md', 'docs/deploying.md', 'docs/upgrading.md'])
      assert.ok(readFileSync(path, 'utf8').includes(PACKAGE.version), path)
  })
})

describe("the manual's list of health checks", () => {
  const OF_CEPH =
    /^MON_(CLOCK_SKEW|COLOCATED|DISK_BIG|DISK_CRIT|DISK_LOW|DOWN|LOCATION_NOT_SET|MSGR2_NOT_ENABLED|NETSPLIT)$/

  it("lists each health check about monitors that the services raise, except Ceph's own", () => {
    const raised = projectFiles()
      .filter((path) => path.startsWith('src/service/'))
      .flatMap((path) => readFileSync(path, 'utf8').match(/(?<=')MON_[A-Z\d_]+(?=')/g) ?? [])
      .filter((check) => !OF_CEPH.test(check))
    const listed = ['troubleshooting', 'disasters'].flatMap(
      (page) => readFileSync(`docs/${page}.md`, 'utf8').match(/(?<=^\| `)MON_\w+(?=` +\|)/gm) ?? [],
    )
    assert.deepEqual([...listed].sort(), [...new Set(raised)].sort())
  })
})

describe('the notes about differences from Ceph', () => {
  it('are complete sentences', () => {
    for (const { file, text } of NOTES) assert.match(text, /^\S.{10,}\.$/s, `${file}: ${text}`)
  })

  it(`state their effect in parentheses: 'Differs (refuses): …', or ${[...EFFECTS.keys()].join(', ')}`, () => {
    const unclassed = NOTES.filter(({ effect }) => !EFFECTS.has(effect))
    assert.deepEqual(
      unclassed.map(({ file, text }) => `src/${file}: ${text}`),
      [],
    )
  })
})
