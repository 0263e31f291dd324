/** Logs of Ceph's own monitors in test/fixture/ceph-log/, made by test/interop/daemons/check-logs.test.ts. */
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { gunzipSync, gzipSync } from 'node:zlib'

const FOLDER = join(import.meta.dirname, '../../fixture/ceph-log')

// Only these are kept: other lines may have keys. Of reads that follow each other, one is enough.
const KEPT =
  /\.paxos\(paxos |electionLogic|\.elector\(\d+\) handle_\w+ from|(?:--|====) (?:paxos|election|mon_probe)\(|\) e\d+ (?:bootstrap$|refresh_from_paxos$|wait_for_paxos_write |win_|lose_|sync_start |monmap e)|^\d+: \S+ mon\.\w$/

export const recordLog = (version: string, name: string, text: string): void => {
  const lines = text.split('\n').filter((line) => KEPT.test(line))
  const isRead = (line = ''): boolean => line.includes(' is_readable = ')
  const kept = lines.filter((line, at) => !isRead(line) || !isRead(lines[at - 1]))
  mkdirSync(join(FOLDER, version), { recursive: true })
  writeFileSync(join(FOLDER, version, `mon.${name}.log.gz`), gzipSync(`${kept.join('\n')}\n`, { level: 9 }))
}

export const recordedVersions = (): readonly string[] => readdirSync(FOLDER).sort()

export const recordedFiles = (version: string): readonly string[] =>
  ['a', 'b', 'c'].map((name) => join(FOLDER, version, `mon.${name}.log.gz`))

/** The lines of each monitor. */
export const recordedLines = (version: string): readonly (readonly string[])[] =>
  recordedFiles(version).map((file) => gunzipSync(readFileSync(file)).toString().trimEnd().split('\n'))
