/** Sends each step to our monitors and to Ceph's, and compares the replies and the resulting state. */
import { setTimeout as sleep } from 'node:timers/promises'
import { optionNameOf } from '#ceph/config/conf-file.ts'
import { optionsForRelease } from '#ceph/config/option.ts'
import type { CephRelease } from '../harness/real/ceph-release.ts'
import type { MonitorProgram } from '../harness/real/quorum-cluster.ts'
import { circumstances, isUnlinked, remappings } from './circumstance.ts'
import { type Difference, mismatches, parsed, shown } from './compare.ts'
import { ReceivedComparison } from './compare-received.ts'
import { masked } from './compare-text.ts'
import { BINARY, compareLogs, compareTexts, WIDE_SETTINGS } from './compare-wide.ts'
import { commandsOf } from './generate.ts'
import { DIFFERENCES, REFUSALS } from './intended.ts'
import { compareOrder, MANAGER_START } from './order.ts'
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
    /^(mon restart|timeout)/,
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
/** Ceph copies the pool into its pending osdmap before it has checked these. Source: ceph src/mon/OSDMonitor.cc get_new_pool. */
const STAGES_POOL = /^(osd pool (\S*snap|set-quota)|mon (en|dis)able_stretch_mode)$/
const NO_QUORUM = 'no full quorum'
/** Source: ceph src/mon/HealthMonitor.cc HealthMonitor::tick. */
const CHECKED_AT_TICKS = 'NONEXISTENT_MON_CRUSH_LOC_STRETCH_MODE'
/** A commit can cause another, such as the promotion of a standby. */
const SETTLE_MS = [2, 10, 100, 1000, 3000]
/** The longest of these for a difference that will not be reported. */
const EXPECTED_SETTLE_MS = 100
/** Steps that give a tick nothing to do, so none is awaited. */
const NEEDS_NO_TICK = /^(auth|boot|timeout|osd-report|config-key|osd (crush|new|erasure|pool (create|set$)))/
/** A little more than the shortest mon_tick_interval that Ceph has. */
const TICK_MS = 1100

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
  /** The steps so far that both clusters got, without reads. The numbers of steps in differences count these. */
  readonly sent: Step[] = []
  /** Those that have succeeded. */
  private readonly writes: Step[] = []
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
  private readonly subscribers = new ReceivedComparison()
  /** Our osdmap epoch after the last command of STAGES_POOL that created none. */
  private stagedAt = 0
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
    // Ours first: if its build is broken, no monitor is left running.
    this.ours = side(port, 'ours')
    this.real = side(port + 5, ceph.programs)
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
    // Not accepted, so the first write reports what differs from the start.
    await Promise.all([this.ours.received(0, false), this.real.received(0, false)])
    // The monitors' first messages may have come before the sinks were listening.
    for (const side of [this.ours, this.real]) side.graylog.forms.clear()
  }

  logs(): string {
    return this.ours.logs() + this.real.logs()
  }

  async stop(): Promise<void> {
    await Promise.all([this.ours.stop(), this.real.stop()])
  }

  async compareLogs(): Promise<readonly Difference[]> {
    return (await compareLogs(this.ours, this.real))
      .filter(({ detail }) => ![...this.unequal].some((text) => detail.includes(text)))
      .map((each) => this.described(each))
      .filter((each) => noteOf({ prefix: '' }, each) === undefined)
  }

  async run(given: Step): Promise<Outcome> {
    this.before = this.model
    await Promise.all([this.ours.endTimeout(), this.real.endTimeout()])
    // A monitor that is killed loses the lines that are not in its log file yet.
    if (this.isWide && given.prefix === 'mon restart')
      await Promise.all([this.ours.clusterLog(), this.real.clusterLog()])
    // Of the messages before this step, only those of the first manager have not been compared yet.
    const earlierOrder = this.compareOrder().filter(({ detail }) => detail.endsWith(MANAGER_START))
    const isRead = this.reads.has(given.prefix) || (TOLD.test(given.prefix) && given.prefix.endsWith(' get'))
    // A write can be sent only once, so writes take turns with the formats.
    const formats = ['', 'json', '', 'xml']
    const step: Step =
      this.isWide && !isRead ? { format: formats[this.stepCount++ % formats.length] ?? '', ...given } : given
    const early = isRead || step.prefix === 'timeout' ? this.real.run(step) : undefined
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
    if (!isRead) this.sent.push(step)
    if (isWrite) this.writes.push(step)
    const state = isWrite && !isLost && !TOLD.test(step.prefix) ? await this.compareState(step) : []
    const { epoch } = this.model.osdmap
    if (STAGES_POOL.test(step.prefix) && epoch === this.before.osdmap.epoch) this.stagedAt = epoch
    const plain = this.compareReplies(step, ours, real)
    const replies =
      this.isWide && plain.length === 0
        ? await compareTexts([this.ours, this.real], step, ours, real, isRead)
        : plain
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
    if (isCrush) this.subscribers.ignoreCreations(this.model.osdmap.pools.map(({ pool }) => pool))
    const isRepaired = isExplained || isCrush || !state.every(isDerived)
    const isCompared = !isRead && isEqual && !isLost
    const contents = isCompared
      ? await this.compareSubscribers(step, [ours.epoch, real.epoch], isRepaired)
      : []
    const order = this.compareOrder().filter(() => isCompared && !isRepaired)
    const received = [...contents, ...earlierOrder, ...order]
    const isUnlisted = (each: Difference): boolean => noteOf(step, each) === undefined
    return {
      code,
      differences: [...all.filter(isUnlisted).slice(0, this.isWide ? 3 : 1), ...received.filter(isUnlisted)],
      intended: [...all, ...received].flatMap((each) => noteOf(step, each) ?? []),
      hasDiverged: isLost || !isEqual,
    }
  }

  /**
   * The new differences between the subscribers, and between the osdmap epochs that the replies tell a client to wait for.
   * `isReported`: the step has a difference already, of which these are consequences.
   */
  private async compareSubscribers(
    step: Step,
    [oursEpoch, realEpoch]: readonly Reply['epoch'][],
    isReported = false,
  ): Promise<readonly Difference[]> {
    // The digest repeats `health`, and a monitor sends it on a timer. So it is requested, and only after some steps.
    const hasDigest =
      /^(mgr|mon|health|timeout)/.test(step.prefix) && this.compared.get('health')?.found.length === 0
    const at = this.sent.length
    for (let attempt = 0; ; attempt++) {
      const found = this.subscribers
        .compare(
          ...(await Promise.all([
            this.ours.received(at, hasDigest, oursEpoch),
            this.real.received(at, hasDigest, realEpoch),
          ])),
        )
        .filter(({ kind }) => this.hasTicks || !kind.includes(CHECKED_AT_TICKS))
      const described = found.map(({ kind, detail }) =>
        this.described({ kind: `after ${step.prefix}: ${kind}`, detail }),
      )
      const ms = SETTLE_MS[attempt]
      const isExpected = isReported || described.every((each) => noteOf(step, each) !== undefined)
      if (found.length === 0 || ms === undefined || (isExpected && ms > EXPECTED_SETTLE_MS)) {
        this.subscribers.accept()
        return isReported ? [] : described
      }
      await sleep(ms)
    }
  }

  private compareOrder(): readonly Difference[] {
    return compareOrder(this.ours.takeArrivals(), this.real.takeArrivals())
  }

  private described({ kind, detail }: Difference): Difference {
    const isCephDegraded = this.compared.get('osd dump')?.found.some(isDegradedOnlyInCeph) === true
    const omission =
      isCephDegraded && this.real.hasOmittedMonitor() ? ', after Ceph gave up a running site' : ''
    const follower = hasFollowerInstead(this.compared.get('fs dump')?.found ?? [])
      ? ', with a follower instead of a replacement'
      : ''
    const remapped = kind.includes('osd_pg_creates') ? remappings(this.writes) : ''
    const staged = this.stagedAt === this.before.osdmap.epoch ? ', with a pool pending in Ceph' : ''
    return {
      kind,
      detail: `${detail}${omission}${follower}${staged}${remapped}${circumstances(this.model, this.before, this.writes)}, release ${this.ours.release}`,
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
    if (this.hasTicks && !NEEDS_NO_TICK.test(step.prefix)) await sleep(TICK_MS)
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
