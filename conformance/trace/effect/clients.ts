/**
 * Translates requests, replies and the commits of clients' writes into lines of spec/TraceMonProcess.tla. What earlier lines have shown of
 * the same write or service is looked up here, so that TLC's state need not hold it.
 */
import { ERRNO } from '#ceph/errno.ts'
import { Recent, type Wait } from '../entry.ts'
import { type History, VERSIONS_KEPT } from '../history.ts'
import {
  type Fields,
  fieldsOf,
  items,
  type SpecFields,
  type SpecLine,
  tlaRecord,
  tlaSet,
  tlaString,
} from '../tla.ts'
import type { EffectLine } from './read.ts'

/** As many as a monitor's cache of replies holds. */
const REQUESTS_KEPT = 100_000

/** The earliest and the latest time, in milliseconds, at which something may have happened. */
export type Interval = readonly [number, number]

interface Write {
  isRequested?: boolean
  result?: number
  reply?: number | undefined
}

interface Request {
  readonly at: Interval
  /** The newest version that its own monitor had shown, which needs no clock. */
  readonly shown: number
}

const showsState = ({ result }: EffectLine): boolean => result === 0 || result === -ERRNO.ENOENT
const optional = (value: unknown): string => tlaSet(value === undefined ? [] : [value])
const historyOf = ({ result, reply }: Write): string =>
  tlaRecord({ result: optional(result), reply: optional(reply) })
const requestKey = ({ node, id, isWrite, service }: EffectLine): string =>
  JSON.stringify([node, id, isWrite, service])
const contentText = ({ writes, versions }: Fields): string => JSON.stringify([writes, versions])

export class ClientLines {
  /** The reads that are stale if the clocks are off in one direction, and not in the other, or whose request is missing. */
  undecidedCount = 0
  private readonly history: History
  private readonly writes = new Recent<string, Write>(REQUESTS_KEPT)
  private readonly requests = new Recent<string, Request>(REQUESTS_KEPT)
  /** By version and value: its writes and the versions of its services. */
  private readonly contents = new Recent<string, Fields>(VERSIONS_KEPT)
  /** For each service, in ascending order: the versions that replies have shown, and when first. */
  private readonly shown = new Map<string, { readonly version: number; at: Interval }[]>()
  private readonly shownByMonitor = new Map<string, number>()
  /** The versions of the services as of a Paxos version. */
  private services: { readonly asOf: number; readonly versions: Fields } = { asOf: -1, versions: {} }
  private hasMissedCommits = false
  private invoked = new Set<string>()
  private executed = new Set<string>()

  constructor(history: History) {
    this.history = history
  }

  /** Notes a stored value, and returns its name. Equal checksums with different contents are different values. */
  stored(value: Fields): string {
    const name = String(value['value'])
    const first = this.contents.offer(`${Number(value['version'])} ${name}`, value)
    return contentText(first) === contentText(value) ? name : `${name}, with other contents`
  }

  storeShown({ numbers, versions, abstains }: EffectLine): void {
    const asOf = numbers?.['lastCommitted'] ?? 0
    if (versions !== undefined && abstains !== true && asOf > this.services.asOf)
      this.services = { asOf, versions: fieldsOf(versions) }
  }

  /** A commit comes after the requests of its writes. */
  waitOfCommit(version: number, value: string): Wait | undefined {
    const writes = items(this.contents.get(`${version} ${value}`)?.['writes']).map(fieldsOf)
    return version <= this.history.newest ||
      writes.every(({ id }) => this.writes.get(String(id))?.isRequested)
      ? undefined
      : { mayBeMissing: this.history.isPartial, position: version - 0.1 }
  }

  /** A reply comes after the commit of its write, if there is one. */
  waitOfReply(line: EffectLine): Wait | undefined {
    if (line.isWrite !== true || this.writes.get(String(line['id']))?.result !== undefined) return undefined
    const mayBeMissing = this.hasMissedCommits || !showsState(line)
    return { mayBeMissing, position: mayBeMissing ? this.history.newest + 1.8 : -1 }
  }

  /** The lines of the writes that take effect when the versions up to `last` are committed. */
  commit(last: number): readonly SpecLine[] {
    const { history } = this
    const lines: SpecLine[] = []
    for (let version = Math.max(history.newest, last - VERSIONS_KEPT) + 1; version <= last; version++) {
      const content = this.contents.get(`${version} ${history.values.get(version) ?? ''}`)
      this.hasMissedCommits ||= content === undefined
      if (content?.['versions'] !== undefined && version === this.services.asOf + 1)
        this.services = {
          asOf: version,
          versions: { ...this.services.versions, ...fieldsOf(content['versions']) },
        }
      for (const { id, result } of items(content?.['writes']).map(fieldsOf))
        lines.push(...this.execute(String(id), Number(result)))
    }
    history.newest = Math.max(history.newest, last)
    return lines
  }

  private invoke(id: string): readonly SpecLine[] {
    if (this.invoked.has(id)) return []
    this.invoked.add(id)
    return [['Invoke', { id: tlaString(id) }]]
  }

  private execute(id: string, result: number): readonly SpecLine[] {
    const write = this.writes.offer(id, {})
    const fields = { id: tlaString(id), history: historyOf(write) }
    write.result = result
    this.executed.add(id)
    return [
      ...(write.isRequested === true || this.history.isPartial ? this.invoke(id) : []),
      ['Execute', fields],
    ]
  }

  request(line: EffectLine, at: Interval): readonly SpecLine[] {
    const shown = this.shownByMonitor.get(`${line.node} ${String(line['service'])}`) ?? 0
    this.requests.set(requestKey(line), { at, shown })
    if (line.isWrite !== true) return []
    // A client repeats a write only if it has not received the reply.
    Object.assign(this.writes.offer(String(line['id']), {}), { isRequested: true, reply: undefined })
    return this.invoke(String(line['id']))
  }

  /** `mayLackRequest`: whether the monitor's process has lines that are missing. */
  reply(line: EffectLine, at: Interval, isAssumed: boolean, mayLackRequest: boolean): SpecLine {
    const [id, service, result] = [String(line['id']), String(line['service']), Number(line['result'])]
    const request = this.requests.get(requestKey(line))
    const common = { result, isRequested: request !== undefined || mayLackRequest }
    if (showsState(line)) this.show(line, at)
    if (line.isWrite !== true) {
      const fields = {
        ...common,
        service: tlaString(service),
        version: line.version ?? 0,
        committed: optional(this.newestOf(service)),
      }
      return [
        'Read',
        (): SpecFields => ({ ...fields, shown: showsState(line) ? this.shownBefore(line, request) : 0 }),
      ]
    }
    const write = this.writes.offer(id, {})
    const history = historyOf(write)
    write.reply = result
    return ['Reply', { ...common, id: tlaString(id), history, isAssumed, isInWindow: this.executed.has(id) }]
  }

  /** Earlier releases record no versions of services. A commit adds at most one, and their replies may be placed one commit early. */
  private newestOf(service: string): unknown {
    const { asOf, versions } = this.services
    if (asOf >= this.history.newest) return versions[service] ?? 0
    return asOf < 0 && !this.hasMissedCommits ? this.history.newest + 1 : undefined
  }

  private show({ node, service, version = 0 }: EffectLine, at: Interval): void {
    const key = `${node} ${String(service)}`
    this.shownByMonitor.set(key, Math.max(version, this.shownByMonitor.get(key) ?? 0))
    const shown = this.shown.get(String(service)) ?? []
    this.shown.set(String(service), shown)
    const index = shown.findLastIndex((one) => one.version <= version)
    const same = shown[index]
    if (same?.version === version) same.at = [Math.min(same.at[0], at[0]), Math.min(same.at[1], at[1])]
    else shown.splice(index + 1, 0, { version, at })
    if (shown.length > VERSIONS_KEPT) shown.shift()
  }

  private shownBefore({ service, version = 0 }: EffectLine, request: Request | undefined): number {
    const [earliest, latest] = request?.at ?? [-Infinity, Infinity]
    const shown = this.shown.get(String(service)) ?? []
    const newer = shown.slice(shown.findLastIndex((one) => one.version <= version) + 1)
    const certain = Math.max(request?.shown ?? 0, newer.findLast(({ at }) => at[1] < earliest)?.version ?? 0)
    if (certain <= version && newer.some(({ at }) => at[0] < latest)) this.undecidedCount++
    return certain
  }

  /** Returns the writes that the window has invoked. */
  endWindow(): ReadonlySet<string> {
    const { invoked } = this
    this.invoked = new Set()
    this.executed = new Set()
    return invoked
  }
}
