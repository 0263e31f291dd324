/**
 * One cluster, and when each fact about it has begun and ended. It adds these steps:
 *
 * - `wait`: polls the facts for `seconds`, unless `isObserved` is false, and with `isRepeating`, the previous step is repeated between the polls
 * - `resident start`: osd.0 stays connected from now on (resident.ts)
 * - `resident alive`: it asks for up_thru
 * - `resident restore`: its key and capabilities of the start are imported again
 */
import assert from 'node:assert/strict'
import { setTimeout as sleep } from 'node:timers/promises'
import { expectDefined } from '#base/assert.ts'
import { Session } from '../session.ts'
import type { Side } from '../side.ts'
import type { FsDump, MgrDump, OsdDump, Step } from '../step.ts'
import { Resident } from './resident.ts'

/** A fact has begun or ended between two polls. Times are in ms, on a clock that both clusters share. */
export interface Change {
  readonly afterMs: number
  readonly beforeMs: number
}

const POLL_MS = 200

export class Observed {
  /** Fact → its beginnings and ends, alternately. */
  readonly changes = new Map<string, Change[]>()
  private readonly side: Side
  private facts = new Set<string>()
  private polledMs = performance.now()
  private resident: Resident | undefined
  private keyring = ''
  private previous: Step | undefined

  constructor(side: Side) {
    this.side = side
  }

  async run(step: Step): Promise<void> {
    if (step.prefix === 'wait') await this.wait(step)
    else if (step.prefix === 'resident start') await this.startResident()
    else if (step.prefix === 'resident alive')
      expectDefined(this.resident, 'a resident').wantUpThru((await this.side.json<OsdDump>('osd dump')).epoch)
    else
      await this.must(
        step.prefix === 'resident restore' ? { prefix: 'auth import', input: this.keyring } : step,
      )
    this.previous = step
  }

  async poll(): Promise<void> {
    const beganMs = performance.now()
    const facts = new Set(await this.readFacts())
    const change = { afterMs: this.polledMs, beforeMs: performance.now() }
    for (const fact of new Set([...facts, ...this.facts]))
      if (facts.has(fact) !== this.facts.has(fact))
        this.changes.set(fact, [...(this.changes.get(fact) ?? []), change])
    this.facts = facts
    this.polledMs = beganMs
  }

  async stop(): Promise<void> {
    await this.resident?.close()
    await this.side.stop()
  }

  private async must(step: Step): Promise<string> {
    const { code, text, data } = await this.side.run(step)
    assert.equal(code, 0, `${JSON.stringify(step)}: ${text}`)
    return data.toString()
  }

  private async wait({ seconds, isObserved = true, isRepeating = false }: Step): Promise<void> {
    for (const endMs = performance.now() + 1000 * Number(seconds); performance.now() < endMs;) {
      await this.resident?.reconnectIfClosed()
      if (isRepeating === true) await this.must(expectDefined(this.previous, 'a step to repeat'))
      if (isObserved === true) await this.poll()
      await sleep(POLL_MS)
    }
  }

  private async startResident(): Promise<void> {
    this.keyring = await this.must({ prefix: 'auth get', entity: 'osd.0', format: 'plain' })
    const { monitor, identity } = await this.side.sessionOf('osd.0')
    this.resident = new Resident(new Session(monitor, identity))
  }

  private async readFacts(): Promise<readonly string[]> {
    const { side, resident } = this
    const [osdmap, fsmap, mgrmap, health] = await Promise.all([
      side.json<OsdDump & { blocklist: object; osds: readonly { up_thru: number; in: number }[] }>(
        'osd dump',
      ),
      side.json<FsDump>('fs dump'),
      side.json<MgrDump>('mgr dump'),
      side.json<{ mutes: readonly { code: string }[] }>('health'),
    ])
    const ranks = fsmap.filesystems.flatMap(({ mdsmap }) => Object.values(mdsmap.info))
    const upThru = osdmap.osds[0]?.up_thru ?? 0
    return [
      ...osdmap.osds.flatMap(({ osd, up }) => (up === 1 ? [`osd.${osd} is up`] : [])),
      ...osdmap.osds.flatMap(({ osd, state }) =>
        state.includes('autoout') ? [`osd.${osd} is marked out`] : [],
      ),
      ...Object.keys(osdmap.blocklist).map((addr) => `${addr.replace(/\/.*/, '')} is blocklisted`),
      ...ranks.flatMap((info) => [
        `mds.${info.name} has a rank`,
        ...('laggy_since' in info ? [`mds.${info.name} is laggy`] : []),
      ]),
      ...(mgrmap.active_name === '' ? [] : [`mgr.${mgrmap.active_name} is active`]),
      ...health.mutes.map(({ code }) => `${code} is muted`),
      ...[...(resident?.known ?? [])]
        .filter((what) => /debug|resident/.test(what))
        .map((what) => `osd.0 has the ${what}`),
      ...(upThru >= (resident?.wantedUpThru ?? Infinity) ? ['osd.0 has its up_thru'] : []),
      ...(upThru > 0 && (resident?.osdmapEpoch ?? 0) > upThru ? ['osd.0 knows its up_thru'] : []),
    ]
  }
}
