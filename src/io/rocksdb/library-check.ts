/** Checks that a shared library is not truncated: the dynamic loader accepts a truncated file, and the process then dies of SIGBUS. */
import * as E from 'fp-ts/lib/Either.js'
import { closeSync, existsSync, fstatSync, openSync, readSync } from 'node:fs'

/** The size of a 64-bit ELF header. Source: elf(5) Elf64_Ehdr. */
const HEADER_BYTES = 64
const MAGIC = Buffer.from('\x7fELF\x02\x01', 'latin1')
const SECTIONS_OFFSET = 0x28
const SECTION_BYTES_OFFSET = 0x3a
const SECTION_COUNT_OFFSET = 0x3c

/**
 * Returns `path`, or an error if the file ends before its section header table does, which is the last part of a library. A name that
 * the dynamic loader has to look up, and a file that is not 64-bit ELF, are not checked.
 */
export const checkLibraryFile = (path: string): E.Either<Error, string> => {
  if (!existsSync(path)) return E.right(path)
  const fd = openSync(path, 'r')
  try {
    const header = Buffer.alloc(HEADER_BYTES)
    readSync(fd, header)
    if (!header.subarray(0, MAGIC.length).equals(MAGIC)) return E.right(path)
    const sectionBytes = header.readUInt16LE(SECTION_BYTES_OFFSET) * header.readUInt16LE(SECTION_COUNT_OFFSET)
    const end = Number(header.readBigUInt64LE(SECTIONS_OFFSET)) + sectionBytes
    const { size } = fstatSync(fd)
    return size >= end
      ? E.right(path)
      : E.left(new Error(`${path} is truncated, at ${size} of ${end} bytes: delete it`))
  } finally {
    closeSync(fd)
  }
}
