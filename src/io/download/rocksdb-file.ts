/** Describes the RocksDB library for each platform: its position in the multi-platform jar, and its name in the cache. */
import { readFileSync } from 'node:fs'
import { cachedPath, cacheDirectories } from './cache-directory.ts'
import type { Artifact, ByteRange } from './download.ts'

/** The RocksDB version to download. The monitors of every served release of Ceph must be able to open what it writes. */
export const VERSION = '11.14.0'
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
    offset: 79_802_834,
    length: 7_023_161,
    sha256: '0d14658d8e552cdf0e271a00615d884040df71740a40e7dc08c4681507f1e237',
  },
  'linux-x64-musl': {
    name: 'librocksdbjni-linux64-musl.so',
    offset: 72_650_353,
    length: 7_152_427,
    sha256: '74d417dd83c65712f015a8f5c3e1a4ba80d3ba018067debcb6faf033fa7989aa',
  },
  'linux-arm64': {
    name: 'librocksdbjni-linux-aarch64.so',
    offset: 6_961_298,
    length: 6_374_536,
    sha256: 'e7fa9d959543481d8744bf1c1dbff3941d8e0d4db95714473e0fd12259c5a243',
  },
  'linux-arm64-musl': {
    name: 'librocksdbjni-linux-aarch64-musl.so',
    offset: 334_463,
    length: 6_626_775,
    sha256: '5e31e5cee91b4e55155bd144f1d622fc8f18515bd83ef2a45eba792c2bb714a4',
  },
  'darwin-x64': {
    name: 'librocksdbjni-osx-x86_64.jnilib',
    offset: 91_464_924,
    length: 5_166_279,
    sha256: '67f8cdc5cc8c330cfbb2af887bffd3796b08206114bad4532824046eada07e59',
  },
  'darwin-arm64': {
    name: 'librocksdbjni-osx-arm64.jnilib',
    offset: 86_826_055,
    length: 4_638_808,
    sha256: '727a86f77d4810bed6800480fc34fa78e7e097eca0ad8f672e9fbaa3a6965b99',
  },
  'win32-x64': {
    name: 'librocksdbjni-win64.dll',
    offset: 96_631_256,
    length: 4_554_822,
    sha256: '537c9b8950a091b6e9b34615a4de00ab3b05ac8c6e5ba79d22cdcf802fdda69c',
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
