/** Stories in text files: commands and their results. README.md beside this file says how to read and write them. */
import assert from 'node:assert/strict'
import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { StoryCluster } from './cluster.ts'
import { runCommand } from './command.ts'
import { syncStory } from './sync.ts'

const DIRECTORY = 'test/story'

/** The story with the actual results of its commands. */
const told = (story: string, isOfSync: boolean): string => {
  const cluster = new StoryCluster()
  const run = isOfSync ? syncStory() : (line: string) => runCommand(cluster, line)
  const paragraphs = story.trimEnd().split('\n\n')
  const rewritten = paragraphs.map((paragraph) => {
    const [head = '', expected] = paragraph.split(/^----$/m)
    if (expected === undefined) return paragraph
    const commands = head.split('\n').filter((line) => line !== '' && !line.startsWith('#'))
    return `${head}----\n${commands.map(run).at(-1)}`
  })
  return `${rewritten.join('\n\n')}\n`
}

describe('the story', () => {
  for (const name of readdirSync(DIRECTORY).filter((file) => file.endsWith('.txt')))
    it(`${name} has the actual results of its commands; REWRITE=1 rewrites it`, () => {
      const path = join(DIRECTORY, name)
      const page = told(readFileSync(path, 'utf8'), name.endsWith('.sync.txt'))
      if (process.env['REWRITE'] === '1') writeFileSync(path, page)
      assert.equal(readFileSync(path, 'utf8'), page)
    })
})
