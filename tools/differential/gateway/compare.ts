/**
 * Compares Monclave's service of NVMe-oF gateways with `ceph-mon`. After each step: the reply, the maps that each gateway has received,
 * `nvme-gw show`, the health checks, the blocklist, and the stored map. Of epochs, only their order matters.
 *
 * After a difference, our side takes over Ceph's stored map, and both go on after an election.
 */
import { expectDefined } from '#base/assert.ts'
import { decodeNvmeofGwMap, nvmeofGwMapBytes } from '#ceph/map/nvmeof-gw-map/codec.ts'
import { groupKey, isServing, type NvmeofGwMap } from '#ceph/map/nvmeof-gw-map/gw-map.ts'
import type { CommandReply } from '#service/contract.ts'
import { storedHealth } from '#service/health/gather.ts'
import { type GroupDraft, isAvailable, modeOf } from '#service/nvmeofgw/draft.ts'
import { isInDisaster } from '#service/nvmeofgw/failback.ts'
import { isDown } from '#service/nvmeofgw/fence.ts'
import { decoded } from '#tools/harness/decoded.ts'
import { Random } from '#tools/harness/random.ts'
import type { CephRelease } from '#tools/harness/real/ceph-release.ts'
import { GROUP } from '#tools/harness/service/gateways.ts'
import { CephSide } from './ceph-side.ts'
import { OurSide } from './our-side.ts'
import { BYSTANDER, type StepResult } from './side.ts'
import { drawSteps, type GatewayStep } from './step.ts'

const SHOW = { prefix: 'nvme-gw show', ...GROUP, format: 'json' }
const UNLISTED = 'unlisted differences'
const SHOWN_STEPS = 12
const SHOWN_CHARS = 400
const DIFFERENCES_MAX = 20
const PROGRESS_STEPS = 250

/** `change` only records the beacon by which a subsystem has arrived. */
const textOf = (value: unknown): string =>
  JSON.stringify(value, (name, field: unknown) => {
    if (name === 'epoch' || name === 'change') return undefined
    if (name === 'osdEpoch') return field !== 0
    return typeof field === 'bigint' ? String(field) : field instanceof Map ? [...field] : field
  })

const replyText = (reply: CommandReply | undefined): string =>
  reply ? `${reply.code} ${reply.text} ${reply.data.toString().replace(/(?<=epoch(": ?|>))\d+/g, '')}` : ''

const groupText = ({ groups, ...rest }: NvmeofGwMap): string => textOf([rest, groups.get(groupKey(GROUP))])

const epochOf = ({ data }: CommandReply): number => (JSON.parse(data.toString()) as { epoch: number }).epoch

type Views = Readonly<Record<string, readonly [ours: string, theirs: string]>>

const differenceOf = (views: Views): string | undefined => {
  const [name, texts] = Object.entries(views).find(([, [ours, theirs]]) => ours !== theirs) ?? []
  if (texts === undefined) return undefined
  let at = 0
  while (texts[0][at] === texts[1][at]) at++
  const near = (text: string): string => text.slice(Math.max(0, at - SHOWN_CHARS), at + SHOWN_CHARS)
  return `${name ?? ''}\n  ours:   ${near(texts[0])}\n  Ceph's: ${near(texts[1])}`
}

interface Checks {
  readonly checks: Record<string, { summary: { message: string }; detail: { message: string }[] }>
}

class Comparison {
  readonly steps: GatewayStep[] = []
  /** Ceph's epoch and our map after each step whose stored maps have not been compared yet. */
  private readonly stored: (readonly [epoch: number, ours: NvmeofGwMap])[] = []
  /** Our group before the last step. */
  private before: GroupDraft | undefined
  readonly ours: OurSide
  readonly theirs: CephSide
  private readonly count: (what: string) => void

  constructor(ours: OurSide, theirs: CephSide, count: (what: string) => void) {
    this.ours = ours
    this.theirs = theirs
    this.count = count
  }

  /** Returns the difference, if there is one. */
  async take(step: GatewayStep): Promise<string | undefined> {
    const { ours, theirs } = this
    this.steps.push(step)
    const before = ours.draft
    this.before = before
    const [own, other] = [await ours.take(step), await theirs.take(step)]
    // Ceph commits after each step, and so stores the values that beacons change.
    ours.harness.propose(ours.harness.pending)
    const [show, health, osdmap] = await Promise.all([
      theirs.command(SHOW),
      theirs.command({ prefix: 'health', detail: 'detail', format: 'json' }),
      theirs.command({ prefix: 'osd dump', format: 'json' }),
    ])
    const blocklist = Object.keys((JSON.parse(osdmap.data.toString()) as { blocklist: object }).blocklist)
    const difference = differenceOf({
      reply: [replyText(own.reply), replyText(other.reply)],
      show: [replyText(ours.command(SHOW)), replyText(show)],
      blocklist: [blocklist.filter((addr) => ours.blocklist.includes(addr)).join(), blocklist.join()],
      ...this.mapViews(own, other),
      health: this.healthViews(JSON.parse(health.data.toString()) as Checks),
    })
    this.stored.push([epochOf(show), ours.harness.state.map])
    for (const { id, gateway } of ours.draft.members)
      for (const [ana, { mode }] of before.member(id)?.gateway.roles ?? [])
        if (mode !== modeOf(gateway, ana)) this.count(`${mode} → ${modeOf(gateway, ana)}`)
    return difference
  }

  /** Compares the stored maps, and reports the first difference. `difference` is that of the last step. */
  async judge(difference: string | undefined): Promise<void> {
    const stored = this.stored.splice(0)
    const encodings = await this.theirs.readMaps(stored.map(([epoch]) => epoch))
    for (const [at, [, ours]] of stored.entries()) {
      const bytes = expectDefined(encodings[at], 'a map')
      const theirs = decoded(decodeNvmeofGwMap, bytes)
      const again = nvmeofGwMapBytes(theirs)
      const hasEmptyEntries = again.length < bytes.length
      this.count(hasEmptyEntries ? 'stored maps with empty entries' : 'stored maps encoded to the same bytes')
      const age = stored.length - 1 - at
      const found =
        (age === 0 ? difference : undefined) ??
        differenceOf({
          'stored map': [groupText(ours), groupText(theirs)],
          ...(!hasEmptyEntries && { bytes: [again.toString('hex'), bytes.toString('hex')] }),
        })
      if (found === undefined) continue
      const cause = age === 0 ? this.intendedCause(theirs, found) : undefined
      const steps = this.steps.slice(0, this.steps.length - age)
      this.count(cause === undefined ? UNLISTED : `listed in ${cause}`)
      if (cause === undefined)
        console.log(`DIFFERS at step ${steps.length}: ${found}\n  after ${textOf(steps.slice(-SHOWN_STEPS))}`)
      return this.realign(decoded(decodeNvmeofGwMap, encodings.at(-1) ?? bytes))
    }
  }

  private async realign(map: NvmeofGwMap): Promise<void> {
    const { ours, theirs } = this
    await theirs.command({ prefix: 'osd blocklist clear' })
    ours.adopt(map, epochOf(await theirs.command({ prefix: 'osd stat', format: 'json' })), theirs)
    for (const side of [ours, theirs]) await side.take({ _tag: 'NewLeader' })
  }

  /** The file that lists why the monitors have come to different states; undefined if none does. */
  private intendedCause({ groups }: NvmeofGwMap, difference: string): string | undefined {
    const { draft } = this.ours
    const theirs = groups.get(groupKey(GROUP))?.gateways
    for (const member of draft.members) {
      if (
        isAvailable(member) &&
        isInDisaster(draft, member) &&
        theirs?.get(member.id)?.subsystems.length === 0
      )
        return 'failover.ts: Ceph has fenced an available gateway'
      for (const [ana, { mode, osdEpoch }] of theirs?.get(member.id)?.roles ?? []) {
        if (mode === 'waitBlocklist' && osdEpoch === 0)
          return 'fence.ts: Ceph has blocklisted in a later commit'
        const mayWrite = draft.members.some(
          (other) => other !== member && !isDown(other) && other.contact.unreleased.includes(ana),
        )
        if (isServing(mode) && mayWrite) return 'fence.ts: Ceph has not waited for a running gateway'
      }
      const old = this.before?.member(member.id)?.contact
      if (old?.isWatched === false && old.failedMs !== member.contact.failedMs)
        return 'fence.ts: a withdrawn gateway has fallen silent'
    }
    const step = this.steps.at(-1)
    if (step?._tag !== 'Beacon') return undefined
    const { contact } = draft.member(`gw${step.n}`) ?? {}
    const deadlineMs = draft.context.steadyMs - draft.context.options.ms('mon_nvmeofgw_beacon_grace')
    if (
      !contact &&
      draft.members.some((other) => other.contact.isWatched && other.contact.watch.atMs < deadlineMs)
    )
      return 'timeout.ts: the beacon of an unknown gateway'
    const awaitsNewMap =
      this.before?.member(`gw${step.n}`)?.contact.isOutOfOrder === true &&
      contact?.isOutOfOrder === false &&
      contact.releaseEpoch === draft.nextEpoch - 1
    return awaitsNewMap && difference.startsWith('maps')
      ? 'fence.ts: an additional map after a gap'
      : undefined
  }

  private mapViews(own: StepResult, other: StepResult): Views {
    return Object.fromEntries(
      [...own.maps].map(([n, maps]) => [`maps of gw${n}`, [textOf(maps), textOf(other.maps.get(n))]]),
    )
  }

  private healthViews({ checks }: Checks): Views[string] {
    const ours = [...storedHealth(this.ours.harness.context.store, 'nvmeofgw')].map(
      ([code, { summary, detail }]) => [code, summary, ...detail],
    )
    const theirs = Object.entries(checks).filter(([code]) => code.startsWith('NVMEOF_'))
    return [
      textOf(ours),
      textOf(
        theirs.map(([code, { summary, detail }]) => [
          code,
          ...[summary, ...detail].map(({ message }) => message),
        ]),
      ),
    ]
  }
}

interface Run {
  readonly ceph: CephRelease
  readonly port: number
  readonly seed: number
  /** In total, and at most for each seed. */
  readonly steps: number
  readonly length: number
  readonly signal?: AbortSignal
}

const compareSeed = async (
  { ceph, port, seed, length, signal }: Run,
  count: (what: string) => void,
): Promise<void> => {
  const random = new Random(seed)
  const options = {
    mon_nvmeofgw_beacons_till_ack: random.pick(['15', '2']),
    mon_nvmeofgw_failback_delay: random.pick(['0', '0', '0', '4']),
    mon_nvmeofgw_delete_grace: '12',
  }
  const comparison = new Comparison(new OurSide(options), new CephSide(ceph, port, options), count)
  const { ours, theirs, steps } = comparison
  try {
    await theirs.ready()
    for (const side of [ours, theirs]) await side.command({ prefix: 'nvme-gw create', ...BYSTANDER })
    for (const step of drawSteps(random, ours.gateways)) {
      count('steps')
      const difference = await comparison.take(step)
      const isLast = steps.length >= length || signal?.aborted === true
      const isMilestone = isLast || steps.length % PROGRESS_STEPS === 0
      if (difference !== undefined || isMilestone) await comparison.judge(difference)
      if (isMilestone) console.log(`gateways, seed ${seed}: ${steps.length} steps`)
      if (isLast) break
    }
  } catch (error) {
    count(UNLISTED)
    console.log(`FAILED at step ${steps.length} of seed ${seed}, ${textOf(steps.at(-1))}: ${String(error)}`)
    console.log(/Caught signal(.*\n){12}/.exec(theirs.log)?.[0] ?? '')
  } finally {
    await theirs.stop()
  }
}

/** Prints progress, differences and counts. Returns whether there was no unlisted difference. */
export const compareGateways = async (run: Run): Promise<boolean> => {
  const counts = new Map<string, number>()
  const count = (what: string): void => void counts.set(what, 1 + (counts.get(what) ?? 0))
  for (let { seed } = run; (counts.get('steps') ?? 0) < run.steps && run.signal?.aborted !== true; seed++) {
    await compareSeed({ ...run, seed }, count)
    if ((counts.get(UNLISTED) ?? 0) >= DIFFERENCES_MAX) break
  }
  for (const [what, times] of [...counts].sort()) console.log(`${String(times).padStart(6)} ${what}`)
  return !counts.has(UNLISTED)
}
