/**
 * Writes the command tables. src/service/mgr/ gets the manager commands that a leader stores before a manager has sent its
 * own. test/fixture/service/ gets the commands that a leader sends to its peons in VICTORY (command-table.json) and those of
 * the admin socket (tell-command-table.json); tests compare our commands with them.
 *
 *   CEPH_OBJECT_CORPUS=… node tools/capture/command-table.ts STORE.DB ceph-mon.a.asok
 *
 * STORE.DB is the store of a monitor that was started once and stopped, without any manager. The tables in the repository
 * come from ceph-mon 16.2.15 (Debian 16.2.15+ds): a recorded mon-mon stream, a store, and a running monitor. Later releases
 * are marked manually in the table of src/service/mgr/. command-table-20.json has the rows with which ceph-mon 20.2.4 replies to
 * `{"prefix": "get_command_descriptions"}`, those of the manager first.
 */
import * as E from 'fp-ts/lib/Either.js'
import { writeFileSync } from 'node:fs'
import { Reader } from '#ceph/codec/reader.ts'
import { decodeCommandTable, decodeMonCommand, type MonCommand } from '#ceph/codec/type/mon-command.ts'
import { decodeMessage } from '#ceph/message/message.ts'
import { ELECTION_OP } from '#ceph/message/mon-election.ts'
import { openKv } from '#daemon/store/open-kv.ts'
import { queryAdminSocket } from '#io/admin/client.ts'
import { recordedMessages, wireDirectory } from '../harness/recorded-messages.ts'
import { entriesOf } from '../harness/store/entries.ts'

const right = <A>(result: E.Either<unknown, A>): A => {
  if (E.isLeft(result)) throw new Error(JSON.stringify(result.left))
  return result.right
}

const write = (name: string, rows: readonly object[]): void => {
  writeFileSync(`${name}.json`, `[\n${rows.map((row) => JSON.stringify(row)).join(',\n')}\n]\n`)
}

const monRow = ({ flags, ...texts }: MonCommand): object => ({ ...texts, flags: Number(flags) })

const leaderTable = (): readonly MonCommand[] => {
  for (const { raw } of recordedMessages(wireDirectory() ?? '')) {
    const message = decodeMessage(raw)
    if (E.isLeft(message) || message.right._tag !== 'MMonElection') continue
    if (message.right.op !== ELECTION_OP.VICTORY) continue
    const r = new Reader(message.right.sharing)
    return right(r.done(decodeCommandTable(r)))
  }
  throw new Error('no VICTORY was recorded')
}

const mgrTable = async (store: string): Promise<readonly MonCommand[]> => {
  const kv = right(await openKv(store, { create: false })())
  const entries = new Map(entriesOf(kv))
  right(await kv.close())
  const r = new Reader(entries.get('mgr_command_descs\0') ?? Buffer.alloc(0))
  return right(r.done(r.array(decodeMonCommand)))
}

interface Description {
  readonly sig: readonly (string | Readonly<Record<string, string>>)[]
  readonly help: string
}

// The socket splits signatures into fields. In the text, name and type come first, the other fields in any order.
const signatureOf = (sig: Description['sig']): string =>
  sig
    .map((part) => {
      if (typeof part === 'string') return part
      const { name = '', type = '', ...rest } = part
      const pairs = [['name', name], ['type', type], ...Object.entries(rest)]
      return pairs.map(([key = '', value = '']) => `${key}=${value}`).join(',')
    })
    .join(' ')

const tellTable = async (socket: string): Promise<readonly object[]> => {
  const payload = right(await queryAdminSocket(socket, { prefix: 'get_command_descriptions' })())
  const descriptions = JSON.parse(payload.toString()) as Record<string, Description>
  return Object.values(descriptions).map(({ sig, help }) => ({ signature: signatureOf(sig), help }))
}

const run = async (): Promise<void> => {
  const [store = '', socket = ''] = process.argv.slice(2)
  write('test/fixture/service/command-table', leaderTable().map(monRow))
  write('src/service/mgr/command-table', (await mgrTable(store)).map(monRow))
  write('test/fixture/service/tell-command-table', await tellTable(socket))
}

run().catch((error: unknown) => {
  process.stderr.write(`${String(error)}\n`)
  process.exitCode = 1
})
