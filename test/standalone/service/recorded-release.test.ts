/** Compares each release after 16 with the recording of its real monitor; tools/capture/release.ts makes those. */
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { formatJson } from '#base/json.ts'
import type { Reader } from '#ceph/codec/reader.ts'
import { toBytes } from '#ceph/codec/writer.ts'
import { decodeFsMap, fsMapBytes } from '#ceph/map/fs-map/fs-map.ts'
import { decodeMgrMap, mgrMapBytes } from '#ceph/map/mgr-map/mgr-map.ts'
import { decodeMonMap, monMapBytes } from '#ceph/map/mon-map/mon-map.ts'
import { decodeOsdMap, osdMapBytes } from '#ceph/map/osd-map/codec.ts'
import { monCommands } from '#monitor/client/command/registry.ts'
import { commandDescriptions } from '#service/command/command-descriptions.ts'
import { mgrCommands } from '#service/mgr/command-table.ts'
import { decodeCreatingPgs, encodeCreatingPgs } from '#service/osdmap/pg/creating-pgs/creating-pgs.ts'
import { digestOf } from '#tools/differential/digest.ts'
import { BACKPORTED_COMMANDS } from '#tools/differential/mask.ts'
import { decoded } from '#tools/harness/decoded.ts'
import { outcomesOf, readTranscript } from '#tools/harness/service/transcript.ts'

interface Recording {
  readonly version: string
  readonly commands: readonly object[]
  readonly replies: Readonly<Record<string, readonly string[]>>
  readonly maps: Readonly<Record<string, string>>
}

/** The commands that a later point release has added or changed. */
const ADDED_AFTER: Readonly<Record<string, readonly string[]>> = {
  '18.2.7': BACKPORTED_COMMANDS,
  '20.2.4': ['osd rm-pg-upmap-primary-all'],
}

/** Clay profiles of over 253 chunks. From release 20 on Ceph refuses them with a text that has a control character for the limit. */
const IN_OTHER_WORDS = ['erasure:205', 'erasure:207']

const again =
  <A>(decode: (r: Reader) => A, encode: (value: A) => Buffer) =>
  (bytes: Buffer): Buffer =>
    encode(decoded(decode, bytes))

const CODECS = {
  osdmap: again(decodeOsdMap, (map) => osdMapBytes(map)),
  monmap: again(decodeMonMap, monMapBytes),
  mgrmap: again(decodeMgrMap, mgrMapBytes),
  fsmap: again(decodeFsMap, fsMapBytes),
  creatingPgs: again(decodeCreatingPgs, (pgs) => toBytes((w) => encodeCreatingPgs(w, pgs))),
}

/** Without the help, and with the choices of each parameter sorted. */
const lines = (rows: readonly object[]): readonly string[] =>
  rows.map((row) =>
    JSON.stringify({ ...row, help: undefined }, (key, value: unknown) =>
      key === 'strings' ? String(value).split('|').sort() : value,
    ),
  )

for (const release of [17, 18, 19, 20, 21]) {
  const recorded = JSON.parse(readFileSync(`test/fixture/release/${release}.json`, 'utf8')) as Recording

  describe(`a monitor of release ${release}, beside ceph-mon ${recorded.version},`, () => {
    it('has the same commands', () => {
      const commands = [...mgrCommands(release), ...monCommands(release).slice(0, -1)]
      const described = JSON.parse(formatJson(commandDescriptions(commands, release))) as Record<
        string,
        object
      >
      const [ours, theirs] = [lines(Object.values(described)), lines(recorded.commands)]
      const differing = [...new Set(ours).symmetricDifference(new Set(theirs))]
      const prefixes = differing.map((line) =>
        (JSON.parse(line) as { sig: unknown[] }).sig.filter((part) => typeof part === 'string').join(' '),
      )
      assert.deepEqual([...new Set(prefixes)].sort(), ADDED_AFTER[recorded.version] ?? [])
    })

    it('gives the same replies to the commands of the osdmap transcripts', () => {
      const differing = Object.entries(recorded.replies).flatMap(([name, digests]) => {
        const outcomes = outcomesOf(name, { release })
        return readTranscript(name)
          .slice(0, digests.length)
          .flatMap(({ command }, at) =>
            digestOf(outcomes[at] ?? '') === digests[at] ||
            (release >= 20 && IN_OTHER_WORDS.includes(`${name}:${at + 1}`))
              ? []
              : [`${name}:${at + 1} ${JSON.stringify(command)}`],
          )
      })
      assert.deepEqual(differing, [])
    })

    for (const [name, encodeAgain] of Object.entries(CODECS))
      it(`encodes its ${name} again byte for byte`, () => {
        const stored = recorded.maps[name] ?? ''
        assert.equal(encodeAgain(Buffer.from(stored, 'base64')).toString('base64'), stored)
      })
  })
}
