/** The commands that wait for a snapshot of the messenger, which only the runtime can take. */
import type { ParsedCommand } from '#service/contract.ts'
import type { Requester } from '../backup/state.ts'

export interface MessengerQuery {
  readonly command: ParsedCommand
  readonly name: string
  /** The lists to print, or `all`. */
  readonly contents: readonly string[]
  readonly withTcpInfo: boolean
}

export interface TellState {
  /** Oldest first. Each has its MessengerMeasured in the event queue, which limits their number. */
  readonly messengerQueries: readonly { readonly query: MessengerQuery; readonly requester: Requester }[]
}
