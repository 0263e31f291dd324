/** Describes the RocksDB library for each platform: its position in the multi-platform jar, and its name in the cache. */
import { readFileSync } from 'node:fs'
import { cachedPath, cacheDirectories } from './cache-directory.ts'
import type { Artifact, ByteRange } from './download.ts'

/**
 * The RocksDB version to download. SST files of format_version 6, the default of RocksDB 9, need at least 8.6. Source: rocksdb HISTORY.md,
 * 9.0.0.
 */
export const VERSION = '8.11.4'
export const JAR: Artifact = { group: 'org.rocksdb', name: 'rocksdbjni', version: VERSION }

/** A file that is stored deflated in a jar; the hash is that of the inflated file. */
export interface JarFile extends ByteRange {
  readonly name: string
  readonly sha256: string
}

/** How users specify their own library, for error messages. */
export const LIBRARY_VARIABLE_HINT = 'MONCLAVE_ROCKSDB=FILE'

export const FILES: Readonly<Record<string, JarFile>> = {
  'linux-x64': {
    name: 'librocksdbjni-linux64.so',
    offset: 16_015_171,
    length: 5_097_654,
    sha256: '017d24664871a22c544c6bc8f73a30befb61c94d5cbec546bdc47076b753e77f',
  },
  'linux-x64-musl': {
    name: 'librocksdbjni-linux64-musl.so',
    offset: 10_890_927,
    length: 5_124_174,
    sha256: '49938b51a1ea3f8b454e766f72a5109b193472213d51328da8baacec181db1b7',
  },
  'linux-arm64': {
    name: 'librocksdbjni-linux-aarch64.so',
    offset: 39_827_770,
    length: 4_991_106,
    sha256: '42062500de675f7a7511abbe93e8e44b86eb5790bb567058611c621210753df8',
  },
  'linux-arm64-musl': {
    name: 'librocksdbjni-linux-aarch64-musl.so',
    offset: 44_818_957,
    length: 4_877_487,
    sha256: '439eaca8fafd58bc07dc807c6746a26fb2a16b8a8a2e0bbf5ed014ec0493c980',
  },
  'darwin-x64': {
    name: 'librocksdbjni-osx-x86_64.jnilib',
    offset: 24_577_257,
    length: 4_013_949,
    sha256: '76b199fb8872cbd51525131bffdf2e0ef4baa755c337683ac6ae7cba2af7865b',
  },
  'darwin-arm64': {
    name: 'librocksdbjni-osx-arm64.jnilib',
    offset: 21_112_901,
    length: 3_464_279,
    sha256: '1df88f521423e7d8924632079bdb22c9fb127e1589c2402e011b140c5290bbb9',
  },
  'win32-x64': {
    name: 'librocksdbjni-win64.dll',
    offset: 65_129_703,
    length: 3_336_130,
    sha256: 'd47441b173ae118eea167d806e705798ac04e41fcc2053276999fb385acd4382',
  },
}

/** Whether the library is already on this machine and need not be downloaded. */
export const hasRocksdb = (): boolean => {
  const file = FILES[platformName()]
  const isSetByUser = (process.env['MONCLAVE_ROCKSDB'] ?? '') !== ''
  return (
    isSetByUser ||
    (file !== undefined && cachedPath(cacheDirectories('rocksdb'), cacheNameOf(file)) !== undefined)
  )
}

/** The file's name in the cache. */
export const cacheNameOf = ({ name }: JarFile): string => `${VERSION}-${name}`

/** Returns this platform's key in FILES. On Linux, the files that this process has mapped show whether it uses musl or glibc. */
export const platformName = (): string => {
  const name = `${process.platform}-${process.arch}`
  const isMusl = process.platform === 'linux' && readFileSync('/proc/self/maps').includes('/ld-musl-')
  return isMusl ? `${name}-musl` : name
}
