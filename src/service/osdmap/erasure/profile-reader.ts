/**
 * Reads a profile as a plugin does: an omitted field gets its default, which is stored in the profile. A plugin continues
 * after most errors; the client gets the first error.
 *
 * Source: ceph src/erasure-code/ErasureCode.cc ErasureCode::to_int, to_string, to_bool, init.
 */
import * as E from 'fp-ts/lib/Either.js'
import { append } from '#base/append.ts'
import { parseInteger } from '#ceph/config/parse-number.ts'
import { ERRNO, printErrno } from '#ceph/errno.ts'
import { failed } from '#service/command/reply.ts'
import type { CommandReply } from '#service/contract.ts'

export type Profile = ReadonlyMap<string, string>

/** Formats a profile, such as `{k=2,m=1}`. */
export const printProfile = (profile: Profile): string =>
  `{${[...profile]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([key, value]) => `${key}=${value}`)
    .join(',')}}`

const INT_BITS = 32

export class ProfileReader {
  readonly profile: Map<string, string>
  private readonly errors: string[] = []

  constructor(requested: Profile) {
    this.profile = new Map(requested)
  }

  text(name: string, fallback: string): string {
    const givenValue = this.profile.get(name) ?? ''
    const value = givenValue === '' ? fallback : givenValue
    this.profile.set(name, value)
    return value
  }

  int(name: string, fallback: string): number {
    const text = this.text(name, fallback)
    const number = parseInteger(text)
    if (E.isRight(number) && BigInt.asIntN(INT_BITS, number.right) === number.right)
      return Number(number.right)
    const reason = E.isLeft(number) ? number.left : `The option value '${text}' seems to be invalid`
    this.addErrors(`could not convert ${name}=${text} to int because ${reason}, set to default ${fallback}`)
    return Number(fallback)
  }

  /** Records error messages. */
  addErrors(...texts: readonly string[]): void {
    append(this.errors, texts)
  }

  get hasErrors(): boolean {
    return this.errors.length > 0
  }

  /** Reads the fields for the CRUSH rule, which all plugins share. */
  readRule(): void {
    this.text('crush-root', 'default')
    this.text('crush-failure-domain', 'host')
    this.text('crush-device-class', '')
  }

  /** Fails with the first line of the first error message. `errno` may be above the errno range. */
  failure(errno: number = ERRNO.EINVAL): E.Either<CommandReply, never> {
    const [line = ''] = (this.errors[0] ?? printErrno(errno)).split('\n')
    return E.left({ ...failed(ERRNO.EINVAL, line), code: -errno })
  }
}

/** Validates k and m, and returns the error messages in Ceph's order. Source: ErasureCode::sanity_check_k_m. */
export const chunkCountErrors = (data: number, coding: number): readonly string[] => [
  ...(data < 2 ? [`k=${data} must be >= 2`] : []),
  ...(coding < 1 ? [`m=${coding} must be >= 1`] : []),
  ...(data + coding > CHUNKS_MAX ? [`k+m must be <= ${CHUNKS_MAX}`] : []),
]

/** The maximum number of chunks, because a CRUSH rule stores the number of chunks in a byte. */
export const CHUNKS_MAX = 255
