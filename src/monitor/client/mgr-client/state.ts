/**
 * The monitor as a client of the active manager: its session, and the commands that it has forwarded.
 *
 * Source: ceph src/mgr/MgrClient.h.
 */
import type { EntityAddrvec } from '#ceph/codec/type/entity-addr.ts'
import type { MMonCommand } from '#ceph/message/mon-command.ts'
import type { Request } from '#service/contract.ts'
import { RequestTable } from '../request/request-table.ts'

export interface MgrSession {
  /** The manager's addresses, from the mgrmap. */
  readonly addrs: EntityAddrvec
  /** Undefined until the messenger has assigned an id to the connection. */
  readonly connection: number | undefined
  /** The interval between reports, from MMgrConfigure's stats_period; 0 until that message arrives. */
  readonly reportMs: number
  /** MMgrConfigure's stats_threshold: counters of a lower priority are not reported. */
  readonly threshold: number
  /** Paths of the counters that have been declared to the manager. */
  readonly declared: ReadonlySet<string>
  /** The monitor's options as last sent. */
  readonly config: Buffer
}

/** A client's command that waits for the manager's reply. */
export interface MgrCommand {
  readonly request: Request
  readonly message: MMonCommand
  /** The command as sent to the manager. */
  readonly json: string
  readonly sinceMs: number
  /** How many times the command was sent: once in each session since it arrived. */
  readonly sendCount: number
}

export interface MgrClientState {
  readonly session: MgrSession | undefined
  /** The `steadyMs` of the last connection attempt. */
  readonly connectedMs: number
  /** The outstanding commands, by the tid that the manager's reply will carry. */
  readonly commands: RequestTable<bigint, MgrCommand>
  readonly nextTid: bigint
  /** The release in the metadata that this process has last sent; 0 if none. */
  readonly sentRelease: number
}

export const NO_MGR_CLIENT: MgrClientState = {
  session: undefined,
  connectedMs: 0,
  commands: RequestTable.empty(),
  nextTid: 1n,
  sentRelease: 0,
}
