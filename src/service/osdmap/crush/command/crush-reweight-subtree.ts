/** `osd crush reweight-subtree <bucket> <weight>`: sets the weight of every device below the bucket. */
import { serviceCommand } from '#service/command/command.ts'
import { createReweightHandler } from '../reweight-named.ts'

export const crushReweightSubtree = serviceCommand({
  service: 'osdmap',
  signature:
    'osd crush reweight-subtree name=name,type=CephString,goodchars=[A-Za-z0-9-_.] name=weight,type=CephFloat,range=0.0',
  help: 'change all leaf items beneath <name> to <weight> in crush map',
  module: 'osd',
  perms: 'rw',
  update: createReweightHandler('bucket'),
})
