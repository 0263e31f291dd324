/** `osd crush reweight <device> <weight>`. */
import { serviceCommand } from '#service/command/command.ts'
import { createReweightHandler } from '../reweight-named.ts'

export const crushReweight = serviceCommand({
  service: 'osdmap',
  signature:
    'osd crush reweight name=name,type=CephString,goodchars=[A-Za-z0-9-_.] name=weight,type=CephFloat,range=0.0',
  help: "change <name>'s weight to <weight> in crush map",
  module: 'osd',
  perms: 'rw',
  update: createReweightHandler('device'),
})
