import type { KeyMap } from '../../src/auth/entity-auth.ts'
import { encodeKeyMap } from '../../src/auth/key-server-data.ts'
import { encoded } from '../../src/codec/writer.ts'

/** The binary form of a keyring, which monitors only read. */
export const keyringBytes = (keyring: KeyMap): Buffer =>
  encoded((w) => {
    w.u8(1)
    encodeKeyMap(w, keyring)
  })
