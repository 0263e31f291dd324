/**
 * `config diff get OPTION`: shows all options that differ from their defaults, whichever OPTION is given, as in Ceph.
 * Source: ceph src/common/ceph_context.cc CephContext::_do_command.
 */
import { prettyOutput } from '#service/command/reply.ts'
import { configDiffJson } from '../option-change.ts'
import { tellCommand } from '../tell-command.ts'

export const configDiffGet = tellCommand({
  signature: 'config diff get name=var,type=CephString',
  help: 'dump diff get <field>: dump diff of current and default config setting <field>',
  run: ({ state }, command) => prettyOutput(command, configDiffJson(state, command)),
})
