/** The part of a monitor's store that a cluster cannot do without: no history of maps, no log, no Paxos values. */
import { erase, type Op, put, transactionOf } from '../../store/transaction.ts'
import { StoreView } from '../../store/view.ts'

/** Each change is in the journal. */
const JOURNALED = new Set([
  'auth',
  'config',
  'kv',
  'mds_metadata',
  'mdsmap',
  'mgr',
  'mgr_command_descs',
  'mgr_metadata',
  'mon_config_key',
  'monmap',
  'nvmeofgw',
  'osd_metadata',
  'osd_pg_creating',
  'osd_snap',
])
/** They change every few seconds, and daemons report them again: only a base has them. */
const IN_BASE = new Set(['health', 'mgrstat'])
/** Of their versions only the newest is kept. */
const WITHOUT_HISTORY = new Set(['kv', 'mdsmap', 'mgr', 'mgrstat', 'osdmap'])

const versionOf = ({ prefix, key }: Op): number | undefined => {
  const [, digits] = (prefix === 'osdmap' ? /^full_(\d+)$/ : /^(\d+)$/).exec(key) ?? []
  return digits !== undefined && WITHOUT_HISTORY.has(prefix) ? Number(digits) : undefined
}

/** Whether the journal has this operation of a commit. Of osdmaps it has the incrementals. */
export const isJournaled = ({ type, prefix, key }: Op): boolean =>
  JOURNALED.has(prefix) || (prefix === 'osdmap' && type === 'put' && /^\d+$/.test(key))

export class Essence {
  store = StoreView.empty
  private readonly newest = new Map<string, { readonly version: number; readonly key: string }>()

  /** Takes what is essential of these operations. */
  take(ops: readonly Op[]): void {
    this.store = this.store.apply(transactionOf(ops.flatMap((op) => this.changesFor(op))))
  }

  /** What makes it in an empty store. */
  ops(): readonly Op[] {
    return [...this.store.after(undefined)].map((entry) => put(...entry))
  }

  private changesFor(op: Op): readonly Op[] {
    const { type, prefix, key } = op
    const version = versionOf(op)
    if (version === undefined) return JOURNALED.has(prefix) || IN_BASE.has(prefix) ? [op] : []
    const before = this.newest.get(prefix)
    if (type !== 'put' || version < (before?.version ?? 0)) return []
    this.newest.set(prefix, { version, key })
    return before === undefined ? [op] : [erase(prefix, before.key), op]
  }
}
