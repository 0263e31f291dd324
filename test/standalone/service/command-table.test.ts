import assert from 'node:assert/strict'
import { createHash } from 'node:crypto'
import { formatJson } from '#base/json.ts'
import type { MonCommand } from '#ceph/codec/type/mon-command.ts'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { monCommands } from '#monitor/client/command/registry.ts'
import { TELL_COMMANDS, tellCommands } from '#monitor/operator/tell/commands.ts'
import { commandDescriptions, tellDescriptions, tellHelp } from '#service/command/command-descriptions.ts'
import { parseSignature } from '#service/command/command-signature.ts'
import { commandProblem } from '#service/command/validate-command.ts'
import { MGR_COMMAND_TABLE, mgrCommands } from '#service/mgr/command-table.ts'
import table20 from '#test/fixture/service/command-table-20.json' with { type: 'json' }
import table from '#test/fixture/service/command-table.json' with { type: 'json' }
import { RECORDED_BYTES, RECORDED_SHA256 } from './recorded-descriptions.ts'

const isCephs = ({ signature }: MonCommand): boolean => !signature.startsWith('mon set-min-release ')
const MON_COMMANDS = monCommands(RELEASE.pacific).filter(isCephs)

const fresh = formatJson(commandDescriptions([...MGR_COMMAND_TABLE, ...MON_COMMANDS], RELEASE.pacific))

describe('command descriptions', () => {
  it('equal those of 16.2.15 byte for byte when the monitor has not seen a manager', () => {
    assert.equal(Buffer.byteLength(fresh), RECORDED_BYTES)
    assert.equal(createHash('sha256').update(fresh).digest('hex'), RECORDED_SHA256)
  })

  it('describe a flag as a choice of one word to clients older than Nautilus', () => {
    const [command] = MON_COMMANDS.filter((c) => c.signature.includes('yes_i_really_mean_it,type=CephBool'))
    const old = formatJson(commandDescriptions([command!], RELEASE.pacific, { knowsBool: false }))
    assert.match(
      old,
      /"name":"yes_i_really_mean_it","req":"false","strings":"--yes-i-really-mean-it","type":"CephChoices"/,
    )
  })

  it('omit the `positional` attribute of parameters for clients older than Quincy', () => {
    const [command] = monCommands(RELEASE.tentacle).filter((c) => c.signature.startsWith('auth rotate '))
    const old = formatJson(commandDescriptions([command!], RELEASE.tentacle, { knowsPositional: false }))
    assert.match(old, /\{"name":"key_type","req":"false","type":"CephString"\}/)
  })

  it('of the admin socket have signature and help', () => {
    const text = formatJson(tellDescriptions(tellCommands(RELEASE.pacific), RELEASE.pacific))
    assert.match(text, /^\{"cmd000":\{"sig":\["0"\],"help":""\},/)
    assert.ok(text.includes('"sig":["config","get",{"name":"var","type":"CephString"}]'))
  })

  it('list only commands with a help text for `help`', () => {
    const help = formatJson(tellHelp(TELL_COMMANDS))
    assert.ok(help.includes('"mon_status":"report status of monitors"'))
    assert.ok(!help.includes('perfcounters_dump'))
  })
})

describe('the command table', () => {
  it('has 298 monitor commands and 50 manager commands, with the expected flags', () => {
    const counts = new Map<bigint, number>()
    for (const { flags } of MON_COMMANDS) counts.set(flags, (counts.get(flags) ?? 0) + 1)
    assert.equal(MON_COMMANDS.length, 298)
    assert.deepEqual([...counts.keys()].sort(), [0n, 2n, 32n, 33n, 4n])
    assert.equal(MGR_COMMAND_TABLE.length, 50)
    assert.ok(MGR_COMMAND_TABLE.every(({ flags }) => flags === 8n))
  })

  it('is that of ceph-mon 16.2.15, word for word', () => {
    const texts = MON_COMMANDS.map(({ signature, help, module, perms, flags }) => ({
      signature,
      help,
      module,
      perms,
      flags: Number(flags),
    }))
    assert.deepEqual(texts, table)
  })

  describe('of release 20', () => {
    const { tentacle } = RELEASE
    const commands = [...mgrCommands(tentacle), ...monCommands(tentacle).filter(isCephs)]
    const rows = Object.values(JSON.parse(formatJson(commandDescriptions(commands, tentacle))) as object)

    it('is that of ceph-mon 20.2.4, word for word, with the argument that 20.2.5 has added', () => {
      const text = (row: object): string => JSON.stringify(row)
      const pool = { name: 'pool', req: false, type: 'CephPoolname' }
      const expected = table20.map((row) =>
        row.sig[1] === 'rm-pg-upmap-primary-all' ? { ...row, sig: [...row.sig, pool] } : row,
      )
      assert.deepEqual(rows.map(text), expected.map(text))
    })
  })

  it('ends with the only command that Ceph does not have, in every release', () => {
    for (const release of [RELEASE.pacific, RELEASE.quincy, RELEASE.reef, RELEASE.squid, RELEASE.tentacle]) {
      const commands = monCommands(release)
      assert.deepEqual(
        commands.filter((command) => !isCephs(command)),
        commands.slice(-1),
      )
    }
  })

  it('gives every parameter a name and a type', () => {
    for (const { signature } of [...MON_COMMANDS, ...MGR_COMMAND_TABLE, ...TELL_COMMANDS])
      for (const part of parseSignature(signature).parts)
        assert.ok(typeof part === 'string' || (part.has('name') && part.has('type')), signature)
  })
})

describe('a signature', () => {
  it('has its literal words as prefix', () => {
    assert.equal(parseSignature('osd pool get name=pool,type=CephPoolname').prefix, 'osd pool get')
    assert.equal(parseSignature('status').prefix, 'status')
    assert.equal(parseSignature('fs ls ').prefix, 'fs ls')
  })
})

describe('checking arguments', () => {
  const problem = (command: string, args: Record<string, unknown>): string | undefined =>
    commandProblem(command, new Map(Object.entries(args)))

  const cases: readonly [string, Record<string, unknown>, string | undefined][] = [
    ['x name=a,type=CephString', {}, "missing required parameter: 'a'"],
    ['x name=a,type=CephString,req=false', {}, undefined],
    ['x name=a,type=CephString,n=N', {}, undefined],
    ['x name=a,type=CephString,n=N', { a: 'b' }, ''],
    ['x name=a,type=CephString', { a: ['b'] }, ''],
    ['x name=a,type=CephString', { a: 5 }, ''],
    ['x name=a,type=CephChoices,strings=b|c', { a: 'c' }, undefined],
    ['x name=a,type=CephChoices,strings=b|c', { a: 'd' }, "'d' not belong to 'b|c'"],
    ['x name=a,type=CephInt,range=0|100', { a: 100 }, undefined],
    ['x name=a,type=CephInt,range=0|100', { a: 101 }, "'101' out of range: [0,100]"],
    ['x name=a,type=CephInt,range=1', { a: 0 }, "'0' out of range: [1]"],
    ['x name=a,type=CephInt', { a: 1.5 }, ''],
    ['x name=a,type=CephFloat,range=0.0|1.0', { a: 0.5 }, undefined],
    ['x name=a,type=CephIPAddr', { a: '1.2.3.4:5' }, undefined],
    ['x name=a,type=CephIPAddr', { a: 'here' }, "failed to parse addr 'here', should be ip:[port]"],
  ]
  for (const [command, args, expected] of cases)
    it(`${command} with ${JSON.stringify(args)}: ${expected ?? 'valid'}`, () => {
      assert.equal(problem(command, args), expected)
    })
})
