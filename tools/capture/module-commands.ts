/**
 * Writes src/toolkit/whatif/module-commands.json: the commands of the manager's modules, and whether they only read.
 *
 *   monclave run --release tentacle --managers 1 --set mgr_disabled_modules= -- node tools/capture/module-commands.ts
 *
 * The table in the repository comes from ceph-mgr 20.2.4 (Debian 20.2.4+ds), without the packages of cephadm, Rook and the dashboard.
 */
import { writeFileSync } from 'node:fs'
import * as t from 'io-ts'
import { invariant } from '#base/assert.ts'
import { connect } from '#toolkit/library/monclave.ts'

const Descriptions = t.record(
  t.string,
  t.type({ sig: t.UnknownArray, module: t.string, perm: t.string, flags: t.number }),
)
const FLAG_MGR = 8

const client = await connect({ conf: process.env['CEPH_CONF'] ?? '' })
const reply: unknown = await client.command('get_command_descriptions')
await client.close()
const descriptions: unknown = typeof reply === 'string' ? JSON.parse(reply) : reply
invariant(Descriptions.is(descriptions), 'the reply has another form')
const rows = Object.values(descriptions)
  .filter(({ module, flags }) => module === 'mgr' && (flags & FLAG_MGR) !== 0)
  .map(({ sig, perm }) => [sig.filter((word) => t.string.is(word) && word !== '--').join(' '), perm] as const)
  .sort(([a], [b]) => (a < b ? -1 : 1))
writeFileSync(
  'src/toolkit/whatif/module-commands.json',
  `${JSON.stringify(Object.fromEntries(rows), undefined, 2)}\n`,
)
