/** Tests that everything to which the pages refer exists: files, headings within them, and paths in the text. */
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { dirname, join, normalize } from 'node:path'
import { projectFiles } from '#tools/harness/project-files.ts'

const files = projectFiles()
const pages = files.filter((path) => path.endsWith('.md') && !path.startsWith('test/fixture/'))
/** Files, and the directories that they are in. */
const places = new Set(
  files.flatMap((path) => path.split('/').map((_, i, parts) => parts.slice(0, i + 1).join('/'))),
)

const withoutCode = (text: string): string => text.replace(/^```.*?^```$/gms, '').replace(/`[^`\n]*`/g, '')

/** What GitHub makes of a heading: lower case, hyphens for spaces; only letters, digits, `_` and `-` are kept. */
const anchorOf = (title: string): string =>
  title
    .toLowerCase()
    .replace(/[^\p{L}\p{N}_ -]/gu, '')
    .replaceAll(' ', '-')

const anchorsOf = (page: string): ReadonlySet<string> =>
  new Set(
    [
      ...readFileSync(page, 'utf8')
        .replace(/^```.*?^```$/gms, '')
        .matchAll(/^#+ (.*)$/gm),
    ].map(([, title = '']) => anchorOf(title)),
  )

/** Links and pictures of a page that lead into the project. */
const linksOf = (page: string): readonly string[] =>
  [...withoutCode(readFileSync(page, 'utf8')).matchAll(/(?:\]\(|^\[[^\]]+\]: )([^)\s]+)/gm)]
    .flatMap(([, target]) => target ?? [])
    .filter((target) => !/^[a-z]+:/.test(target))

const isThere = (page: string, target: string): boolean => {
  const [path = '', anchor] = target.split('#')
  const file = path === '' ? page : normalize(join(dirname(page), path)).replace(/\/$/, '')
  return places.has(file) && (anchor === undefined || anchorsOf(file).has(anchor))
}

/** Files of the project that a page names without a link. */
const NAMED = /`((?:src|test|tools|spec|conformance|docs|traces|bin|\.ci|\.github)\/[\w@./-]*)`/g

describe('the pages', () => {
  it('are each listed once in docs/README.md', () => {
    assert.deepEqual(
      linksOf('docs/README.md')
        .filter((target) => !target.startsWith('../'))
        .map((target) => `docs/${target}`)
        .sort(),
      pages.filter((page) => page.startsWith('docs/') && page !== 'docs/README.md').sort(),
    )
  })

  it('exist wherever code, messages and scripts name them', () => {
    const dead = files
      .filter((path) => /^(?!test\/fixture\/).*(?:\.(?:[cm]?[jt]s|sh|tla|yml|service)|Makefile)$/.test(path))
      .flatMap((path) =>
        (readFileSync(path, 'utf8').match(/\bdocs\/[\w/-]+\.md/g) ?? [])
          .filter((page) => !places.has(page))
          .map((page) => `${path}: ${page}`),
      )
    assert.deepEqual(dead, [])
  })

  it('name only targets that the Makefile has', () => {
    const targets = new Set(readFileSync('Makefile', 'utf8').match(/^[a-z-]+(?=:)/gm))
    const named = pages.flatMap((page) => readFileSync(page, 'utf8').match(/(?<=`make )[a-z-]+/g) ?? [])
    assert.deepEqual(
      named.filter((target) => !targets.has(target)),
      [],
    )
  })

  it('link only to files and headings that exist', () => {
    const dead = pages.flatMap((page) =>
      linksOf(page)
        .filter((target) => !isThere(page, target))
        .map((target) => `${page}: ${target}`),
    )
    assert.deepEqual(dead, [])
  })

  it('name only files that exist', () => {
    const told = /docs\/new-command\.md$/
    const dead = pages
      .filter((page) => !told.test(page))
      .flatMap((page) =>
        [...readFileSync(page, 'utf8').matchAll(NAMED)]
          .flatMap(([, path]) => path?.replace(/\/$/, '') ?? [])
          .filter((path) => !places.has(path))
          .map((path) => `${page}: ${path}`),
      )
    assert.deepEqual(dead, [])
  })
})
