/** Sends each step to our monitors and to Ceph's, and compares the replies and the resulting state. */
import assert from 'node:assert/strict'
import { setTimeout as sleep } from 'node:timers/promises'
import { optionNameOf, optionsForRelease } from '../../src/config/option.ts'
import type { CephRelease } from '../harness/real/ceph-release.ts'
import type { MonitorProgram } from '../harness/real/quorum-cluster.ts'
import { circumstances, isUnlinked } from './circumstance.ts'
import { mismatches, parsed } from './compare.ts'
import { logLines, masked, messageText, outputText, textMismatch } from './compare-text.ts'
import { commandsOf } from './generate.ts'
import { DIFFERENCES, REFUSALS } from './intended.ts'
import { NO_REPLY, type Reply } from './session.ts'
import { commandText, SETTINGS, Side, TOLD } from './side.ts'
import { CLIENTS, type CrushDump, type FsDump, type Model, type OsdDump, type Step } from './step.ts'

export interface Setting {
  readonly ceph: CephRelease
  /** The first of ten ports. */
  readonly port: number
  /** Three monitors in stretch mode, instead of one. */
  readonly isStretched: boolean
  /** The monitors tick after each write, instead of never. */
  readonly hasTicks?: boolean
  /** Also compares texts, other formats and the cluster log, and adds the steps of wide-step.ts. */
  readonly isWide?: boolean
  /** Ends a random sequence early. */
  readonly signal?: AbortSignal
}

export interface Difference {
  /** Equal for differences that probably have one cause. */
  readonly kind: string
  readonly detail: string
}

export interface Outcome {
  readonly code: number
  readonly differences: readonly Difference[]
  /** The files with the notes of intended differences. */
  readonly intended: readonly string[]
  /** The clusters have different states, so later steps would say nothing. */
  readonly hasDiverged: boolean
}

/** The commands that show what a write may have changed; the first match counts. */
const VIEWS: readonly (readonly [RegExp, readonly string[]])[] = [
  [
    /^mon restart/,
    ['mon dump', 'osd dump', 'osd crush dump', 'fs dump', 'mgr dump', 'auth ls', 'config dump', 'health'],
  ],
  [/^(auth|fs authorize)/, ['auth ls']],
  [/^config-key/, ['config-key ls']],
  [/^config/, ['config dump']],
  [/^mgr-report/, ['osd dump', 'df', 'status']],
  [/^mgr/, ['mgr dump', 'osd dump']],
  [/^health/, ['health']],
  [/^(fs|mds|beacon)/, ['fs dump', 'osd dump', 'health']],
  [/^mon/, ['mon dump', 'osd dump', 'health']],
  [
    /^(osd (crush|setcrush|new|create|rm$|purge|destroy|pool (create|rm|delete))|pool-op)/,
    ['osd crush dump', 'osd dump', 'health'],
  ],
  [/^/, ['osd dump', 'health']],
]
/** Each output is also compared in these formats; the first is that of `ceph` without `--format`. */
const FORMATS = ['', 'json-pretty', 'xml', 'xml-pretty']
const WIDE_SETTINGS = [
  'mon client log interval = 0.5',
  'clog to monitors = true',
  'mon cluster log to file = true',
  'mon cluster log file level = info',
  'mon cluster log level = info',
  'mon cluster log to graylog = true',
]
const NO_QUORUM = 'no full quorum'
/** Source: ceph src/mon/HealthMonitor.cc HealthMonitor::tick. */
const CHECKED_AT_TICKS = 'NONEXISTENT_MON_CRUSH_LOC_STRETCH_MODE'
const BINARY = /get(crush)?map$/
/** A commit can cause another, such as the promotion of a standby. */
const SETTLE_MS = [10, 100, 1000]
/** A little more than the shortest mon_tick_interval that Ceph has. */
const TICK_MS = 1100
const shown = (value: unknown): string =>
  value === undefined ? 'nothing' : JSON.stringify(value).slice(0, 600)

const noteOf = (step: Step, { kind, detail }: Difference): string | undefined =>
  DIFFERENCES.find(({ pattern }) => pattern.test(`${kind}: ${detail} ${JSON.stringify(step)}`))?.file

/** The end of a step's text in the audit log. */
const audited = ({ as: _as, input: _input, format: _format, ...fields }: Step): string =>
  masked(commandText(fields).slice(1))

/** Output that is computed from the maps, and does not influence later steps. */
const isDerived = ({ kind }: Difference): boolean => /: (health|df|status) \.|read_balance/.test(kind)

const isDegradedOnlyInCeph = ({ kind, detail }: Difference): boolean =>
  kind.endsWith('.degraded_stretch_mode') && detail === 'ours 0, Ceph 1'

const hasFollowerInstead = (found: readonly Difference[]): boolean =>
  found.some(({ kind }) => kind.endsWith('.failed')) &&
  found.some(({ detail }) => /^ours nothing, .*standby-replay/.test(detail))

export class Pair {
  /** The steps so far that may have changed something. */
  readonly writes: Step[] = []
  private readonly ours: Side
  private readonly real: Side
  private readonly hasTicks: boolean
  private readonly isWide: boolean
  private stepCount = 0
  /** As in the audit log: the commands that Ceph did not get, or that have ended with different codes. */
  private readonly unequal = new Set<string>()
  private readonly reads: ReadonlySet<string>
  private readonly views = new Map<string, unknown>()
  private readonly compared = new Map<string, { ours: Buffer; real: Buffer; found: readonly Difference[] }>()
  private before = this.model

  constructor({ port, ceph, isStretched, hasTicks = false, isWide = false }: Setting) {
    const known = optionsForRelease(Number.parseInt(ceph.version, 10))
    const settings = [
      ...SETTINGS.filter((line) => !isWide || !/^(clog to|mon (cluster|client) log)/.test(line)),
      ...(isWide ? WIDE_SETTINGS : []),
      `mon tick interval = ${hasTicks ? 1 : 100_000}`,
    ].filter((line) => known.has(optionNameOf(line.replace(/=.*/, ''))))
    const side = (first: number, program: MonitorProgram): Side =>
      new Side(first, ceph, isStretched ? [program, program, program] : [program], settings)
    this.hasTicks = hasTicks
    this.isWide = isWide
    this.real = side(port + 5, ceph.programs)
    this.ours = side(port, 'ours')
    this.reads = new Set(
      commandsOf(this.ours.release).flatMap(({ prefix, isWrite }) => (isWrite ? [] : prefix)),
    )
  }

  get model(): Model {
    return {
      osdmap: this.views.get('osd dump') as OsdDump,
      crush: this.views.get('osd crush dump') as CrushDump,
      fsmap: this.views.get('fs dump') as FsDump,
    }
  }

  async start(): Promise<void> {
    await Promise.all([this.ours.ready(), this.real.ready()])
    const steps = [
      // See service/config/first-options.ts.
      { prefix: 'config set', who: 'mon', name: 'auth_allow_insecure_global_id_reclaim', value: 'false' },
      // The types of bootstrap keys differ; see service/auth/first-keys.ts.
      ...['mds', 'mgr', 'osd', 'rbd', 'rbd-mirror', 'rgw'].map((name) => ({
        prefix: 'auth rm',
        entity: `client.bootstrap-${name}`,
      })),
      ...Object.entries(CLIENTS).map(([entity, cap]) => ({ prefix: 'auth add', entity, caps: ['mon', cap] })),
    ]
    await Promise.all(steps.flatMap((step) => [this.ours.run(step), this.real.run(step)]))
    for (const view of ['osd dump', 'osd crush dump', 'fs dump'])
      this.views.set(view, await this.ours.json(view))
    this.before = this.model
    // The monitors' first messages may have come before the sinks were listening.
    for (const side of [this.ours, this.real]) side.graylog.forms.clear()
  }

  logs(): string {
    return this.ours.logs() + this.real.logs()
  }

  async stop(): Promise<void> {
    await Promise.all([this.ours.stop(), this.real.stop()])
  }

  /** The lines that only one cluster log has, and the forms of Graylog's messages that only one cluster has sent. */
  async compareLogs(): Promise<readonly Difference[]> {
    const files = await Promise.all([this.ours.clusterLog(), this.real.clusterLog()])
    const [ours, real] = [logLines(files[0]), logLines(files[1])]
    const only = (
      side: string,
      lines: ReadonlySet<string>,
      other: ReadonlySet<string>,
    ): readonly Difference[] =>
      [...lines]
        .filter((line) => !other.has(line) && ![...this.unequal].some((text) => line.includes(text)))
        .map((line) =>
          this.described({
            kind: `log of ${side}: ${line.replace(/\{.*\}|\d+|entity='.*?'/g, '*')}`,
            detail: line,
          }),
        )
    const [sent, expected] = [this.ours.graylog.forms, this.real.graylog.forms]
    assert.notEqual(expected.size, 0, 'Ceph has sent nothing to Graylog')
    return [
      ...only('ours', ours, real),
      ...only('Ceph', real, ours),
      ...only('ours for Graylog', sent, expected),
      ...only('Ceph for Graylog', expected, sent),
    ].filter((each) => noteOf({ prefix: '' }, each) === undefined)
  }

  async run(given: Step): Promise<Outcome> {
    this.before = this.model
    // A monitor that is killed loses the lines that are not in its log file yet.
    if (this.isWide && given.prefix === 'mon restart')
      await Promise.all([this.ours.clusterLog(), this.real.clusterLog()])
    const isRead = this.reads.has(given.prefix) || (TOLD.test(given.prefix) && given.prefix.endsWith(' get'))
    // A write can be sent only once, so writes take turns with the formats.
    const formats = ['', 'json', '', 'xml']
    const step: Step =
      this.isWide && !isRead ? { format: formats[this.stepCount++ % formats.length] ?? '', ...given } : given
    const early = isRead ? this.real.run(step) : undefined
    const ours = await this.ours.run(step)
    const { code } = ours
    const refusal =
      code < 0
        ? REFUSALS.find(({ pattern }) => pattern.test(`${step.prefix}: ${ours.text} ${JSON.stringify(step)}`))
        : undefined
    if (refusal !== undefined) {
      this.unequal.add(audited(step))
      // Our side has created the key of the step's client, so Ceph needs it too.
      if (step.as !== undefined) await this.real.sessionOf(step.as)
      return { code, differences: [], intended: [refusal.file], hasDiverged: false }
    }
    const real = await (early ?? this.real.run(step))
    const isLost = code === NO_REPLY || real.code === NO_REPLY
    const isWrite = !isRead && (code >= 0 || real.code >= 0)
    if (isWrite) this.writes.push(step)
    const state = isWrite && !isLost && !TOLD.test(step.prefix) ? await this.compareState(step) : []
    const plain = this.compareReplies(step, ours, real)
    const replies =
      this.isWide && plain.length === 0 ? await this.compareTexts(step, ours, real, isRead) : plain
    // Different codes explain different states.
    const isExplained = code < 0 !== real.code < 0
    if (code !== real.code) this.unequal.add(audited(step))
    // The reply of `fs authorize` prints the new capabilities, which are compared as a part of the state.
    const repeatsState = step.prefix === 'fs authorize' && code === real.code && state.length > 0
    const all = [...(repeatsState ? [] : replies), ...(isExplained ? [] : state)].map((each) =>
      this.described(each),
    )
    // No dump shows the class that Ceph keeps for an unlinked OSD with the highest id.
    const isHidden =
      isWrite &&
      !isLost &&
      (step.prefix.startsWith('osd purge')
        ? isUnlinked(this.before.crush, step['id'])
        : isExplained && step.prefix.startsWith('osd crush'))
    const isCrush = isHidden || state.some(({ kind }) => kind.includes(': osd crush dump'))
    const isEqual = (!isCrush && state.every(isDerived)) || (await this.realign(step, isCrush))
    return {
      code,
      differences: all.filter((each) => noteOf(step, each) === undefined).slice(0, this.isWide ? 3 : 1),
      intended: all.flatMap((each) => noteOf(step, each) ?? []),
      hasDiverged: isLost || !isEqual,
    }
  }

  private described({ kind, detail }: Difference): Difference {
    const isCephDegraded = this.compared.get('osd dump')?.found.some(isDegradedOnlyInCeph) === true
    const omission =
      isCephDegraded && this.real.hasOmittedMonitor() ? ', after Ceph gave up a running site' : ''
    const follower = hasFollowerInstead(this.compared.get('fs dump')?.found ?? [])
      ? ', with a follower instead of a replacement'
      : ''
    return {
      kind,
      detail: `${detail}${omission}${follower}${circumstances(this.model, this.before, this.writes)}, release ${this.ours.release}`,
    }
  }

  private compareOutput(what: string, ours: unknown, real: unknown): readonly Difference[] {
    return mismatches(ours, real)
      .filter(({ path }) => this.hasTicks || !path.includes(CHECKED_AT_TICKS))
      .map((m) => ({ kind: `${what} ${m.path}`, detail: `ours ${shown(m.ours)}, Ceph ${shown(m.real)}` }))
  }

  private compareReplies({ prefix, format = 'json' }: Step, ours: Reply, real: Reply): readonly Difference[] {
    if (real.code === NO_REPLY)
      return [
        {
          kind: `${prefix}: no reply from Ceph`,
          detail: `${this.real.abortLine() ?? real.text}; ours ${ours.code} ${ours.text}`,
        },
      ]
    if (ours.code !== real.code)
      return [
        {
          kind: `${prefix}: code ${ours.code}, Ceph ${real.code}`,
          detail: `ours ${shown(ours.text)}, Ceph ${shown(real.text)}`,
        },
      ]
    return ours.code < 0 || BINARY.test(prefix) || format !== 'json' || TOLD.test(prefix)
      ? []
      : this.compareOutput(prefix, parsed(ours.data), parsed(real.data))
  }

  /** For replies that compareReplies finds equal. A read is repeated in the other formats. */
  private async compareTexts(
    step: Step,
    ours: Reply,
    real: Reply,
    isRead: boolean,
  ): Promise<readonly Difference[]> {
    const differing = (format: string, a: Reply, b: Reply): readonly Difference[] => {
      const parts = [
        ['code', String(a.code), String(b.code)],
        [a.code < 0 ? 'error text' : 'text', messageText(a), messageText(b)],
        ...(BINARY.test(step.prefix)
          ? []
          : [[`${format || 'plain'} output`, outputText(step, a), outputText(step, b)]]),
      ]
      return parts.flatMap(([part = '', x = '', y = '']) => {
        const detail = textMismatch(x, y)
        return detail === undefined ? [] : [{ kind: `${step.prefix}: ${part}`, detail }]
      })
    }
    const found = [...differing(step.format ?? 'json', ours, real)]
    for (const format of isRead && ours.code >= 0 ? FORMATS : []) {
      const [a, b] = await Promise.all([
        this.ours.run({ ...step, format }),
        this.real.run({ ...step, format }),
      ])
      found.push(...differing(format, a, b))
    }
    // The indented form repeats a difference of the compact one.
    const kinds = found.map(({ kind }) => kind.replace('-pretty', ''))
    return found.filter((_, at) => kinds.indexOf(kinds[at] ?? '') === at)
  }

  /** Lets a sequence continue after a difference of the CRUSH maps or of one key or option. True if the clusters are equal again. */
  private async realign(step: Step, isCrush: boolean): Promise<boolean> {
    const isOption = step.prefix === 'config set'
    if (!isCrush && !isOption && step['entity'] === undefined) return false
    if (isOption) await this.ours.shareOption(step, this.real)
    const { data } = await this.ours.run({ prefix: 'osd getcrushmap' })
    const repair = (side: Side): Promise<Reply> =>
      isCrush
        ? side.run({ prefix: 'osd setcrushmap' }, data)
        : side.run(
            isOption
              ? { prefix: 'config rm', who: step['who'], name: step['name'] }
              : { prefix: 'auth rm', entity: step['entity'] },
          )
    await Promise.all([this.ours, this.real].map(repair))
    return (await this.compareViews(step)).every(isDerived)
  }

  private async compareState(step: Step): Promise<readonly Difference[]> {
    if (this.hasTicks) await sleep(TICK_MS)
    let found = await this.compareViews(step)
    const maySettle =
      this.hasTicks || /^(fs|mds|mon|mgr|beacon|boot|osd-report|health|osd force)/.test(step.prefix)
    for (const ms of maySettle ? SETTLE_MS : []) {
      if (found.every((each) => noteOf(step, this.described(each)) !== undefined)) break
      if (found.some(({ kind }) => kind.includes(NO_QUORUM))) break
      await sleep(ms)
      found = await this.compareViews(step)
    }
    return found
  }

  /** Of several maps that differ only the first counts: the others depend on it. */
  private async compareViews({ prefix }: Step): Promise<readonly Difference[]> {
    // Before each comparison: Ceph 16 replies before the election that a new monmap causes.
    for (const side of /^(mon |osd force_healthy)/.test(prefix) ? [this.ours, this.real] : [])
      if (!(await side.hasQuorum()))
        return [
          {
            kind: `after ${prefix}: ${NO_QUORUM} of ${side === this.ours ? 'ours' : 'Ceph'}`,
            detail: side.abortLine() ?? 'no abort',
          },
        ]
    const views = VIEWS.find(([pattern]) => pattern.test(prefix))?.[1] ?? []
    const found = (await Promise.all(views.map((view) => this.compareView(view)))).map((some) =>
      some.map(({ kind, detail }) => ({ kind: `after ${prefix}: ${kind}`, detail })),
    )
    return found.find((some) => !some.every(isDerived)) ?? found.flat()
  }

  private async compareView(prefix: string): Promise<readonly Difference[]> {
    const step = /^(health|df)$/.test(prefix) ? { prefix, detail: 'detail' } : { prefix }
    const [ours, real] = await Promise.all([this.ours.run(step), this.real.run(step)])
    if (ours.code !== 0 || real.code !== 0) return this.compareReplies(step, ours, real)
    const last = this.compared.get(prefix)
    if (last?.ours.equals(ours.data) === true && last.real.equals(real.data)) return last.found
    const view = parsed(ours.data)
    this.views.set(prefix, view)
    const found = ours.data.equals(real.data) ? [] : this.compareOutput(prefix, view, parsed(real.data))
    this.compared.set(prefix, { ours: ours.data, real: real.data, found })
    return found
  }
}
