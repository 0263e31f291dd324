import type { KeyMap } from '../../../src/auth/entity-auth.ts'
import { writeKeyMap } from '../../../src/auth/key-server-data.ts'
import { finishWork } from '../../../src/base/work.ts'
import { toBytes } from '../../../src/codec/writer.ts'

/** The binary form of a keyring, which monitors only read. */
export const keyringBytes = (keyring: KeyMap): Buffer =>
  toBytes((w) => {
    w.u8(1)
    finishWork(writeKeyMap(w, keyring))
  })
