/** The files that `--from` and `--like` take, compared with binary dumps of the same moment. */
import * as E from 'fp-ts/lib/Either.js'
import assert from 'node:assert/strict'
import { mkdirSync, mkdtempDisposableSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { gunzipSync } from 'node:zlib'
import { CRC_SEED, crc32c } from '#ceph/codec/crc32c.ts'
import { Reader } from '#ceph/codec/reader.ts'
import { toBytes } from '#ceph/codec/writer.ts'
import { oldOsdMapBytes } from '#ceph/map/osd-map/old-codec.ts'
import { fixture } from '#test/fixture/fixture.ts'
import { readInputs } from '#toolkit/launch/input-files.ts'
import { layoutFromSnapshot } from '#toolkit/simulation/like.ts'
import type { Snapshot } from '#toolkit/whatif/dumps.ts'
import { compileCrushText } from '#toolkit/whatif/input/crush-text.ts'
import { decodeInputs } from '#toolkit/whatif/input/snapshot.ts'
import { predicted, recovering, right, wrong } from './recorded.ts'

const packed = (name: string): Buffer => fixture(`whatif/recovering/${name}.json.gz`)
const text = (name: string): string => gunzipSync(packed(name)).toString()
const ask = (snapshot: Snapshot) =>
  predicted('osd crush reweight osd.1 0.2 then add host9 like host0', { snapshot })
const placements = (snapshot: Snapshot) =>
  ask(snapshot).pools.flatMap(({ pgs }) =>
    pgs.map(({ pgid, up, acting_before: acting }) => [pgid, acting, up]),
  )

/** Reads the files as a directory, or one by one. */
const read = (
  files: Readonly<Record<string, string | Buffer>>,
  asDirectory = false,
): E.Either<string, Snapshot> => {
  using temporary = mkdtempDisposableSync(join(tmpdir(), 'inputs-'))
  const directory = temporary.path
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(join(directory, name)), { recursive: true })
    writeFileSync(join(directory, name), content)
  }
  const result = E.flatMap(
    readInputs(asDirectory ? [directory] : Object.keys(files).map((name) => join(directory, name))),
    (found) => decodeInputs(found),
  )
  return E.mapLeft((why: string) => why.replaceAll(`${directory}/`, ''))(result)
}

/** The saved map with the struct versions of release 13: those for old kernels, plus a pool's creation time and two tables of snapshots. */
const mimicOsdMap = (): Buffer => {
  const bodyOf = (r: Reader): Buffer => r.versioned(99, () => r.rest())
  const [client, current] = [
    new Reader(oldOsdMapBytes(recovering('saved').map).subarray(12)),
    new Reader(fixture('whatif/recovering/saved/osdmap').subarray(6)),
  ]
  bodyOf(current)
  const bytes = toBytes((w) =>
    w.versioned(8, 7, () => {
      w.versioned(7, 1, () => {
        w.raw(client.raw(36))
        w.array([...client.map(client.i64, bodyOf)], (_, [id, pool]) => {
          w.i64(id)
          w.versioned(27, 5, () => void w.raw(Buffer.concat([pool, Buffer.alloc(8)])))
        })
        w.raw(Buffer.concat([client.rest(), Buffer.alloc(8)]))
      })
      w.versioned(6, 1, () => void w.raw(bodyOf(current).subarray(0, -8)))
      w.u32(0)
    }),
  )
  bytes.writeUInt32LE(crc32c(CRC_SEED, bytes.subarray(0, -4)), bytes.length - 4)
  return bytes
}

describe('the input of a prediction', () => {
  it('gives the same figures as JSON as in binary form', () => {
    const [json, binary] = [
      recovering('osd-dump.json.gz', 'crush-dump.json.gz', 'pg-dump.json.gz'),
      recovering('saved'),
    ]
    assert.deepEqual(json.statistics!.pgs, binary.statistics!.pgs)
    assert.deepEqual(ask(json).pools, ask(binary).pools)
    assert.deepEqual(ask(json).osds, ask(binary).osds)
  })

  it('may be a report with its trailing line, whose estimates are named', () => {
    const snapshot = right(read({ any: `${text('report')}\nreport 123456\n` }))
    assert.deepEqual(placements(snapshot), placements(recovering('saved')))
    assert.deepEqual(ask(snapshot).pool('erasure').stored, ask(recovering('saved')).pool('erasure').stored)
    assert.match(ask(snapshot).caveats[0]!, /^Estimated .*PG's size, and each OSD's/)
    assert.match(ask(recovering('report.json.gz', 'osd-df.json.gz')).caveats[0]!, /^Estimated .*PG's size\./)
    assert.deepEqual(
      new Set(layoutFromSnapshot(snapshot, 16).osds.map(({ bytes }) => bytes)),
      new Set([2 ** 30]),
    )
  })

  it('may be followed by a prompt, but not by the output of another command', () => {
    for (const rest of ['\n[root@host0 ~]# ', 'root@host0:~# exit\r\nConnection to host0 closed.\r\n'])
      assert.equal(right(read({ a: text('report') + rest })).map.epoch, recovering('saved').map.epoch)
    assert.match(wrong(read({ a: `${text('report')}\n${text('osd-df')}` })), /more than one command/)
  })

  for (const hasReported of [true, false])
    it(`gives running OSDs their own usage if others are down, and have ${hasReported ? '' : 'not '}reported`, () => {
      const report = JSON.parse(text('report')) as {
        osdmap: { osds: { osd: number; up: number; state: string[] }[] }
        osd_stats: { osd: number; seq: number }[]
      }
      const isDown = ({ osd }: { osd: number }): boolean => osd % 4 >= 2
      for (const osd of report.osdmap.osds.filter(isDown)) Object.assign(osd, { up: 0, state: ['exists'] })
      if (!hasReported) for (const stat of report.osd_stats.filter(isDown)) stat.seq = 0
      const count = hasReported ? 8 : 4
      const sum = { statfs: { total: count * 2 ** 30, available: count * 2 ** 29 } }
      const { osds } = right(
        read({ a: JSON.stringify({ ...report, osd_sum: sum, osd_sum_by_class: {} }) }),
      ).statistics!
      const usages = [...osds.values()]
      assert.deepEqual(
        usages.map(({ total }) => total),
        Array(4).fill(2 ** 30),
      )
      assert.equal(Math.round(usages.reduce((all, { used }) => all + used, 0) / 2 ** 20), 4 * 512)
    })

  it("has a monitor's location in the formats of releases 16 and 20", () => {
    for (const location of ['"{rack=r,room=s}"', '[{"key":"rack","val":"r"},{"key":"room","val":"s"}]']) {
      const { monmap } = right(
        read({ a: text('report').replace(/"crush_location": ?"\{\}"/, `"crush_location":${location}`) }),
      )
      assert.deepEqual(Object.fromEntries(monmap!.mons.get('a')!.crushLoc), { rack: 'r', room: 's' })
    }
  })

  it('may be a bare osdmap of any name, also of release 13', () => {
    for (const bytes of [fixture('whatif/recovering/saved/osdmap'), mimicOsdMap()])
      assert.deepEqual(placements(right(read({ 'om.bin': bytes }))), placements(recovering('saved')))
  })

  for (const [plain, json] of [
    ['sos_commands/ceph_mon', 'sos_commands/ceph_mon/json_output'],
    ['image/ceph/must_gather_commands', 'image/ceph/must_gather_commands_json_output'],
  ] as const)
    it(`is found in ${json}`, () => {
      const files = {
        [`${plain}/ceph_osd_dump`]: 'epoch 7\n',
        [`${plain}/ceph_osd_crush_dump`]: text('crush-dump'),
        [`${json}/ceph_osd_dump_--format_json-pretty`]: text('osd-dump'),
        [`${json}/ceph_pg_dump_--format_json-pretty`]: `dumped all\n${text('pg-dump')}`,
        [`${json}/ceph_auth_list_--format_json-pretty`]: '{"never read',
      }
      assert.deepEqual(ask(right(read(files, true))).pools, ask(recovering('saved')).pools)
    })

  it('is read without a file that sos has cut, and says so', () => {
    const dump = text('pg-dump')
    for (const cut of [
      dump.slice(dump.length / 2),
      dump.slice(dump.indexOf('{"pgid"')),
      dump.slice(0, -99),
    ]) {
      const { caveats } = ask(
        right(read({ 'a/ceph_report': text('report'), 'a/ceph_pg_dump_--format_json': cut }, true)),
      )
      assert.match(caveats.join('\n'), /ceph_pg_dump_--format_json is left out/)
    }
  })

  it('may be UTF-16', () => {
    for (const mark of ['\uFEFF', '']) {
      const bytes = Buffer.from(mark + text('report'), 'utf16le')
      for (const a of [bytes, Buffer.from(bytes).swap16()])
        assert.deepEqual(placements(right(read({ a }))), placements(recovering('saved')))
    }
  })

  const other = fixture('whatif/16/osdmap')
  for (const [files, why] of [
    [{ a: text('report').slice(0, -50) }, /^a cannot be read: its JSON is truncated/],
    [{ a: packed('report').subarray(0, -50) }, /^a cannot be read: its compressed data is truncated/],
    [{ a: other.subarray(0, -50) }, /^a cannot be read: .*osd getmap.*truncated/],
    [{ a: '' }, /^a cannot be read: it is empty/],
    [{ a: 'epoch 7\n' }, /^a cannot be read: expected .*-f json/],
    [
      { a: text('report').replace(/"pg_num": ?8/, '"pg_num": -8') },
      /^a cannot be read: its field osdmap.pools.0.pg_num is invalid/,
    ],
    [
      { a: text('report').replace('"exists"', '"exxsts"') },
      /^a cannot be read: its field osdmap.osds.0.state is invalid/,
    ],
    [{ a: text('osd-dump') }, /^a has no CRUSH map/],
    [{ a: other, b: text('report') }, /^[ab] is of cluster \S+, but [ab] is of/],
    [{ a: other, b: text('pg-dump') }, /^b is of another cluster or time than a/],
    [{ a: other, c: text('crush-dump') }, /^c is of another cluster or time than a/],
    [
      { 'dumps.json': '{"version": 1}', osdmap: other, pgmap: fixture('whatif/18/pgmap') },
      /^pgmap is of another cluster or time than osdmap/,
    ],
  ] as const)
    it(`is refused with ${why.source}`, () => assert.match(wrong(read(files)), why))
})

describe('the text of a CRUSH map', () => {
  for (const [rest, why] of [
    ['host a { alg straw2 item osd.1 }', /^line 3: expected a device or bucket .* found `osd.1`/],
    ['host a { alg straw2 item osd.0 weight -1 }', /^line 3: expected a number/],
    ['host a { alg straw2\nitem osd.0', /^line 4: expected `\}`, but found the end/],
    ['host a { id -1 alg straw2 }\nhost b { id -1 alg straw2 }', /^line 4: the id -1 is used twice/],
    ['choose_args 1 { { bucket_id -1 weight_set [ [ 1', /^line 3: .*the end of the file/],
  ] as const)
    it(`is refused with ${why.source}`, () =>
      assert.match(wrong(compileCrushText(`device 0 osd.0\ntype 1 host\n${rest}`, false)), why))
})
