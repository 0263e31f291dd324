/**
 * An NVMe subsystem as a gateway reports it: where hosts connect, and the namespaces (RBD images) that they can use there.
 *
 * Grammar: versioned 1 { string nqn, array of versioned 1 { string family, string address, string port },
 *          array of versioned 1 { u32 ANA group from 1, string nonce } }
 *          The changes of a list of subsystems are encoded separately: versioned 1 { u32 for each subsystem }
 * Source:  ceph src/mon/NVMeofGwSerialize.h.
 */
import type { Reader } from '../reader.ts'
import type { Writer } from '../writer.ts'

const CHANGES = ['added', 'changed', 'deleted'] as const

export interface Subsystem {
  readonly nqn: string
  readonly listeners: readonly { readonly family: string; readonly address: string; readonly port: string }[]
  /** `nonce` is the address of the RADOS client through which the gateway writes to the namespace. */
  readonly namespaces: readonly { readonly anaGroupId: number; readonly nonce: string }[]
  /** Compared with the gateway's previous beacon. */
  readonly change: (typeof CHANGES)[number]
}

/** Reads a u32 that is an index into `names`. */
export const decodeEnum = <Name>(r: Reader, names: readonly [Name, ...Name[]], what: string): Name => {
  const value = r.u32()
  if (value >= names.length) r.bad(`${what} ${value}`)
  return names[value] ?? names[0]
}

export const decodeSubsystem = (r: Reader): Subsystem =>
  r.versioned(1, () => ({
    nqn: r.string(),
    listeners: r.array(() =>
      r.versioned(1, () => ({ family: r.string(), address: r.string(), port: r.string() })),
    ),
    namespaces: r.array(() => r.versioned(1, () => ({ anaGroupId: r.u32(), nonce: r.string() }))),
    change: 'added',
  }))

export const encodeSubsystem = (w: Writer, { nqn, listeners, namespaces }: Subsystem): void =>
  w.versioned(1, 1, () => {
    w.string(nqn)
    w.array(listeners, (_, { family, address, port }) =>
      w.versioned(1, 1, () => [family, address, port].forEach(w.string)),
    )
    w.array(namespaces, (_, { anaGroupId, nonce }) =>
      w.versioned(1, 1, () => {
        w.u32(anaGroupId)
        w.string(nonce)
      }),
    )
  })

export const decodeChanges = (r: Reader, subsystems: readonly Subsystem[]): readonly Subsystem[] =>
  r.versioned(1, () =>
    subsystems.map((subsystem) => ({ ...subsystem, change: decodeEnum(r, CHANGES, 'subsystem change') })),
  )

export const encodeChanges = (w: Writer, subsystems: readonly Subsystem[]): void =>
  w.versioned(1, 1, () => subsystems.forEach(({ change }) => w.u32(CHANGES.indexOf(change))))
