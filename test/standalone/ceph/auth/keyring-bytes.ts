import { finishWork } from '#base/work.ts'
import type { KeyMap } from '#ceph/auth/entity-auth.ts'
import { writeKeyMap } from '#ceph/auth/key-server-data.ts'
import { toBytes } from '#ceph/codec/writer.ts'

/** The binary form of a keyring, which monitors only read. */
export const keyringBytes = (keyring: KeyMap): Buffer =>
  toBytes((w) => {
    w.u8(1)
    finishWork(writeKeyMap(w, keyring))
  })
