/**
 * Validates file system names.
 *
 * Differs (refuses): `fs new` and `fs rename` accept only names of up to 128 letters, digits, `-`, `_` and `.`. Ceph leaves the check to
 * the client, and accepts any name from a client that does not check it.
 */
import { ERRNO } from '#ceph/errno.ts'
import { type Outcome, refuse } from './outcome.ts'

const NAME_CHARS_MAX = 128
const NAME_PATTERN = /^[A-Za-z0-9_.-]+$/

/** Returns the refusal for an invalid name; undefined for a valid name. */
export const fsNameRefusal = (name: string): Outcome | undefined => {
  if (name === '') return refuse(ERRNO.EINVAL, 'Filesystem name may not be empty')
  return name.length > NAME_CHARS_MAX || !NAME_PATTERN.test(name)
    ? refuse(
        ERRNO.EINVAL,
        `Filesystem name may have up to ${NAME_CHARS_MAX} of the characters A-Z a-z 0-9 - _ . only`,
      )
    : undefined
}
