/** Keeps the last entries that a check has read, and creates the page that shows the one that has failed. */
import { mkdtempSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import * as E from 'fp-ts/lib/Either.js'
import { writePage } from '../../src/cli/write-report.ts'
import type { Check } from '../../src/report/verdict.ts'
import { type Entry, isStep } from '../trace/entry.ts'

/** At least this many of each monitor, which is more than a window of TLC has. */
const ENTRIES_KEPT = 12_000

export class FailurePage {
  private readonly recent = new Map<string, Entry[]>()

  add(entry: Entry): void {
    const entries = this.recent.get(entry.node) ?? []
    entries.push(entry)
    this.recent.set(entry.node, entries.length > 1.25 * ENTRIES_KEPT ? entries.slice(-ENTRIES_KEPT) : entries)
  }

  /** Returns the link, or why there is none. The page has only steps, so an effect is shown at the step before it. */
  write(
    failed: Entry,
    reason: string,
    title: string,
    out = join(mkdtempSync(join(tmpdir(), 'monclave-report-')), 'report.html'),
  ): string {
    const { node } = failed
    const own = this.recent.get(node) ?? []
    const line = Math.max(0, own.slice(0, own.indexOf(failed) + 1).filter(isStep).length - 1)
    const step = own.filter(isStep)[line]
    if (step === undefined || !own.includes(failed)) return 'no page: no step is near this line'
    const monitors = [...this.recent.keys()].filter((name) => this.recent.get(name)?.some(isStep)).sort()
    const perNode = monitors.map((name) => this.recent.get(name)?.filter(isStep) ?? [])
    const rejected = [{ node, line, reason, successors: [] }]
    const check: Check = {
      machine: step.machine,
      verdict: 'violates',
      takenCount: 0,
      fieldCount: 0,
      rejected,
    }
    const page = writePage({ monitors, perNode }, { title, verdict: { lines: {}, checks: [check] } }, out)
    return E.isLeft(page)
      ? `no page: ${page.left}`
      : `${pathToFileURL(resolve(out)).href}#${page.right.lines.indexOf(step) + 1}`
  }
}
