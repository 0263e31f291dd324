/** What git says about recent changes, and the machine's record of the steps that have passed. */
import { execFileSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { readFileSync, statSync } from 'node:fs'
import * as E from 'fp-ts/lib/Either.js'
import * as t from 'io-ts'
import { cachedPath } from '#io/download/cache-directory.ts'
import { saveInCache } from '#io/download/download.ts'
import type { History } from './order.ts'

/** Commits within this time before the newest one are recent. */
const RECENT_SECONDS = 24 * 3600
const RECORD_FILE = 'ci-passed.json'
/** For each step; several checkouts may share a cache. */
const SOURCES_MAX = 8

const Passes = t.record(t.string, t.type({ atMs: t.number, sources: t.array(t.string) }))

export class Checkout {
  /** A hash of every file that git does not ignore, committed or not. */
  readonly source: string
  private readonly root: string
  private readonly caches: readonly string[]

  constructor(root: string, caches: readonly string[]) {
    this.root = root
    this.caches = caches
    const hash = createHash('sha256')
    for (const path of this.paths('ls-files', '--cached', '--others', '--exclude-standard').sort())
      if (statSync(`${root}/${path}`, { throwIfNoEntry: false })?.isFile() === true)
        hash.update(`\0${path}\0`).update(readFileSync(`${root}/${path}`))
    this.source = hash.digest('hex').slice(0, 16)
  }

  private git(...args: readonly string[]): string {
    return execFileSync('git', args, { cwd: this.root, encoding: 'utf8', maxBuffer: 1 << 28 })
  }

  private paths(verb: string, ...args: readonly string[]): string[] {
    return [...new Set(this.git(verb, '-z', ...args).match(/[^\0\n]+/g))]
  }

  private passes(): t.TypeOf<typeof Passes> {
    const path = cachedPath(this.caches, RECORD_FILE)
    const json: unknown = path === undefined ? {} : JSON.parse(readFileSync(path, 'utf8'))
    if (!Passes.is(json)) throw new Error(`${String(path)} is damaged: delete it`)
    return json
  }

  history(): History {
    const since = Number(this.git('log', '-1', '--format=%ct')) - RECENT_SECONDS
    const passes = this.passes()
    return {
      commitCount: Number(this.git('rev-list', '--count', 'HEAD')),
      changedPaths: [
        ...this.paths('diff', '--name-only', 'HEAD'),
        ...this.paths('ls-files', '--others', '--exclude-standard'),
        ...this.paths('log', `--max-age=${since}`, '--name-only', '--format='),
      ],
      hasPassed: (name) => passes[name]?.sources.includes(this.source) ?? false,
      passedAtMs: (name) => passes[name]?.atMs ?? 0,
    }
  }

  /** A failure cancels an earlier pass on this source. */
  async record(name: string, hasPassed: boolean): Promise<void> {
    const passes = this.passes()
    const others = passes[name]?.sources.filter((source) => source !== this.source) ?? []
    const entry = hasPassed
      ? { atMs: Date.now(), sources: [this.source, ...others].slice(0, SOURCES_MAX) }
      : { atMs: 0, sources: others }
    const bytes = Buffer.from(JSON.stringify({ ...passes, [name]: entry }))
    const saved = await saveInCache(this.caches, RECORD_FILE, bytes)
    if (E.isLeft(saved)) throw new Error(`${RECORD_FILE} cannot be saved: ${saved.left}`)
  }
}
