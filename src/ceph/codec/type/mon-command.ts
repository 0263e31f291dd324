/**
 * A command description: MonCommand, and the table of them that a new leader sends with its VICTORY.
 *
 * Grammar: MonCommand (in vectors) = versioned 1/1 { string command, string help, string module, string perms,
 *            string availability, u64 flags }
 *          table of VICTORY = versioned 2/1 { u16 count, count × { string command, help, module, perms,
 *            availability }, count × u64 flags }
 * Source: ceph src/mon/MonCommand.h.
 */
import type { Reader } from '../reader.ts'
import type { Writer } from '../writer.ts'

export interface MonCommand {
  /** `osd pool create name=pool,type=CephPoolname …`: literal words, then parameter descriptors. */
  readonly signature: string
  readonly help: string
  /** The service whose capability is checked. */
  readonly module: string
  /** The required permissions: a subset of `rwx`. */
  readonly perms: string
  /** See COMMAND_FLAG. */
  readonly flags: bigint
}

/** Bits of MonCommand.flags. Source: ceph src/mon/MonCommand.h FLAG_*. */
export const COMMAND_FLAG = {
  noforward: 1n << 0n,
  obsolete: 1n << 1n,
  deprecated: 1n << 2n,
  mgr: 1n << 3n,
  poll: 1n << 4n,
  hidden: 1n << 5n,
} as const

// An obsolete field that lists the interfaces in which a command is available; no program reads it.
const AVAILABILITY = 'cli,rest'
const COUNT_MAX = 0xffff
// An entry has at least the u32 lengths of its five strings.
const ENTRY_BYTES_MIN = 20

const decodeTexts = (r: Reader): Omit<MonCommand, 'flags'> => {
  const texts = { signature: r.string(), help: r.string(), module: r.string(), perms: r.string() }
  r.string()
  return texts
}

const encodeTexts = (w: Writer, command: MonCommand): void => {
  w.string(command.signature)
  w.string(command.help)
  w.string(command.module)
  w.string(command.perms)
  w.string(AVAILABILITY)
}

export const decodeMonCommand = (r: Reader): MonCommand =>
  r.versioned(1, () => ({ ...decodeTexts(r), flags: r.u64() }))

export const encodeMonCommand = (w: Writer, command: MonCommand): void =>
  w.versioned(1, 1, () => {
    encodeTexts(w, command)
    w.u64(command.flags)
  })

export const decodeCommandTable = (r: Reader): readonly MonCommand[] =>
  r.versioned(2, (structV) => {
    const count = r.u16()
    if (count * ENTRY_BYTES_MIN > r.remaining) r.bad(`truncated command table of ${count} entries`)
    const texts: Omit<MonCommand, 'flags'>[] = []
    for (let left = count; left > 0 && !r.failed; left--) texts.push(decodeTexts(r))
    return texts.map((text) => ({ ...text, flags: structV >= 2 ? r.u64() : 0n }))
  })

/** Encodes the command table. It is truncated to 65535 entries, because its count is a u16. */
export const encodeCommandTable = (w: Writer, commands: readonly MonCommand[]): void =>
  w.versioned(2, 1, () => {
    const table = commands.slice(0, COUNT_MAX)
    w.u16(table.length)
    for (const command of table) encodeTexts(w, command)
    for (const command of table) w.u64(command.flags)
  })
