/**
 * The default table of manager commands, which monitors use until an active manager has sent its own table. The entries must equal Ceph's,
 * because clients compare them verbatim. tools/capture/command-table.ts generated the table from 16.2.15; changes in later releases are
 * annotated as in the signatures of the monitor's own commands.
 *
 * Source: ceph src/mgr/MgrCommands.h, src/mon/MgrMonitor.cc create_initial.
 */
import type { MonCommand } from '#ceph/codec/type/mon-command.ts'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { signatureAt } from '../command/command-signature.ts'
import { isInReleaseRange } from '../command/release-range.ts'
import table from './command-table.json' with { type: 'json' }

interface Row {
  readonly signature: string
  readonly help: string
  readonly module: string
  readonly perms: string
  readonly flags: number
  readonly since?: number
}

const rows: readonly Row[] = table

export const mgrCommands = (release: number): readonly MonCommand[] =>
  rows
    .filter((row) => isInReleaseRange(row, release))
    .map(({ signature, help, module, perms, flags }) => ({
      signature: signatureAt(signature, release),
      help,
      module,
      perms,
      flags: BigInt(flags),
    }))

/** The manager's commands in release 16. */
export const MGR_COMMAND_TABLE = mgrCommands(RELEASE.pacific)
