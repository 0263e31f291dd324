/** Detects identifiers that a rename by search and replace has put into sentences. */
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { projectFiles } from '../../../../tools/harness/project-files.ts'

const DECLARED = /\b(?:type|interface|class|const) ((?:[A-Z][a-z]+|[a-z]+)(?:[A-Z][a-z]+)+)\b/g
const PAGES = /^src\/(watch|report)\/.*\.html$|^src\/(report\/page|cli|launch|library)\/.*\.ts$/
/** A string, or the text of an element. */
const TEXT = /'[^'\n]*'|`[^`\n]*`|>[^<>{}=\n]*<\//g

describe('the sentences of the pages and programs', () => {
  it('contain no identifier from the source code', () => {
    const sources = projectFiles().filter((path) => /^src\/.*\.(ts|html)$/.test(path))
    const textOf = (path: string): string =>
      readFileSync(path, 'utf8').replace(/\/\*[^]*?\*\/|(^|\s)\/\/.*/g, '')
    const names = new Set(
      sources.flatMap((path) => [...textOf(path).matchAll(DECLARED)].map(([, name]) => name)),
    )
    const found = sources
      .filter((path) => PAGES.test(path))
      .flatMap(
        (path) =>
          textOf(path)
            .replace(/\$\{[^{}]*\}/g, '…')
            .match(TEXT) ?? [],
      )
      .filter((text) => /\w \w+ \w/.test(text) && !text.includes('${'))
      .filter((text) => text.match(/(?<=^.| )\w+(?=[ ,:]|\.?.$)/g)?.some((word) => names.has(word)))
    assert.deepEqual(found, [])
  })
})
