/** The trace of a monitor: one line of JSON for each handled event, in the order in which they were handled. */
import { closeSync, openSync, writeSync } from 'node:fs'
import { closeToOthers } from './os/private-folder.ts'
import { systemError } from './os/system-error.ts'
import { traceLine, type TraceStep } from '../trace/record.ts'

export interface TraceFile {
  readonly isOpen: boolean
  readonly write: (step: TraceStep) => void
  readonly close: () => Promise<void>
}

const NO_TRACE: TraceFile = { isOpen: false, write: () => undefined, close: () => Promise.resolve() }

const MODE = 0o600

/**
 * Appends to `path`; an empty path means no trace.
 *
 * Only the monitor's user can read the file, even if it existed before and others could.
 *
 * A line is passed to the system before the messages of its event are sent, so that it survives when the process is killed.
 */
export const openTrace = (path: string, node: string): TraceFile => {
  if (path === '') return NO_TRACE
  const file = openSync(path, 'a', MODE)
  // Fails when the file belongs to another user and this one may only write to it.
  systemError(() => closeToOthers(file))
  let n = 0
  let isClosed = false
  return {
    isOpen: true,
    write: (step) => {
      if (!isClosed) writeSync(file, traceLine(node, n++, step))
    },
    close: () => {
      if (!isClosed) closeSync(file)
      isClosed = true
      return Promise.resolve()
    },
  }
}
