/** Keeps the last entries that a check has read, and creates the page that shows them with the verdict. */
import { mkdtempSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, join, resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import * as E from 'fp-ts/lib/Either.js'
import { writePage } from '#toolkit/cli/write-report.ts'
import type { Check, Conclusion, Verdict } from '#toolkit/report/verdict.ts'
import { type Entry, isStep } from '../trace/entry.ts'
import type { Refusal } from '../trace/refusal.ts'
import { countText } from './check-result.ts'

/** At least this many of each monitor, which is more than a window of TLC has. */
const ENTRIES_KEPT = 12_000

const temporaryPage = (): string => join(mkdtempSync(join(tmpdir(), 'monclave-report-')), 'report.html')

interface Failure {
  readonly by: Conclusion['by']
  readonly refusals: readonly Refusal[]
  /** That of the whole trace. */
  readonly stepCount: number
}

export class VerdictPage {
  private isCut = false
  private readonly recent = new Map<string, Entry[]>()

  private readonly origins = new WeakMap<Entry, string>()

  /** `origin` is the entry's path and line number. */
  add(entry: Entry, origin: string | undefined): void {
    if (origin !== undefined) this.origins.set(entry, origin)
    const entries = this.recent.get(entry.node) ?? []
    entries.push(entry)
    const isFull = entries.length > 1.25 * ENTRIES_KEPT
    this.isCut ||= isFull
    this.recent.set(entry.node, isFull ? entries.slice(-ENTRIES_KEPT) : entries)
  }

  /** For a trace without a failed line. Returns the link, or why there is none. */
  write(conclusion: Conclusion, title: string, out = temporaryPage()): string {
    const text = conclusion.text + (this.isCut ? '. This page shows only the end of the trace' : '')
    const page = this.writeSteps({ lines: {}, checks: [], conclusion: { ...conclusion, text } }, title, out)
    return E.isLeft(page) ? `no page: ${page.left}` : pathToFileURL(resolve(out)).href
  }

  /** The entries of each monitor, in the order of their names. */
  get perNode(): readonly (readonly Entry[])[] {
    return [...this.recent.keys()].sort().map((name) => this.recent.get(name) ?? [])
  }

  readonly originOf = (entry: Entry): string | undefined => this.origins.get(entry)

  /** Returns the link to the first refusal, or why there is none. The page has only steps, so an effect is shown at the step before it. */
  writeFailure({ by, refusals, stepCount }: Failure, title: string, out = temporaryPage()): string {
    const marks = refusals.flatMap(({ at, reason }) => {
      const own = this.recent.get(at.node) ?? []
      const line = Math.max(0, own.slice(0, own.indexOf(at) + 1).filter(isStep).length - 1)
      const step = own.filter(isStep)[line]
      return step === undefined || !own.includes(at) ? [] : { step, line, reason }
    })
    const step = marks[0]?.step
    if (step === undefined) return 'no page: no step is near this line'
    const check: Check = {
      machine: step.machine,
      verdict: 'violates',
      takenCount: 0,
      fieldCount: 0,
      rejected: marks.map(({ step: { node }, line, reason }) => ({ node, line, reason, successors: [] })),
    }
    const shownCount = this.perNode.flat().filter(isStep).length
    const text = `This page shows only ${countText(shownCount)} of the trace’s ${countText(stepCount)} steps`
    const conclusion =
      shownCount < stepCount ? { conclusion: { by, verdict: 'violates', text } as const } : {}
    const page = this.writeSteps({ lines: {}, checks: [check], ...conclusion }, title, out)
    return E.isLeft(page)
      ? `no page: ${page.left}`
      : `${pathToFileURL(resolve(out)).href}#${page.right.lines.indexOf(step) + 1}`
  }

  private writeSteps(verdict: Verdict, title: string, out: string): ReturnType<typeof writePage> {
    const monitors = [...this.recent.keys()].filter((name) => this.recent.get(name)?.some(isStep)).sort()
    const perNode = monitors.map((name) => this.recent.get(name)?.filter(isStep) ?? [])
    const originOf = (line: Entry): string | undefined => {
      const origin = this.origins.get(line)
      return origin === undefined ? undefined : basename(origin)
    }
    return monitors.length === 0
      ? E.left('the traces have no steps')
      : writePage({ monitors, perNode, originOf }, { title, verdict }, out)
  }
}
