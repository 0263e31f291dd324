/** `osd pool rm`, `osd pool delete`. Source: ceph src/mon/OSDMonitor.cc OSDMonitor::prepare_command_impl. */
import * as E from 'fp-ts/lib/Either.js'
import { shellQuote } from '#base/shell-quote.ts'
import { COMMAND_FLAG } from '#ceph/codec/type/mon-command.ts'
import { ERRNO } from '#ceph/errno.ts'
import { poolIdOfName } from '#ceph/map/osd-map/osd-map.ts'
import { serviceCommand } from '#service/command/command.ts'
import { replied, done, failed, prepared } from '#service/command/reply.ts'
import { removePool } from '../remove-pool.ts'
import { trashName } from '../trash.ts'

export const poolRm = serviceCommand({
  service: 'osdmap',
  signature:
    'osd pool rm name=pool,type=CephPoolname name=pool2,type=CephPoolname,req=false name=yes_i_really_really_mean_it,type=CephBool,req=false name=yes_i_really_really_mean_it_not_faking,type=CephBool,req=false ',
  help: 'remove pool',
  module: 'osd',
  perms: 'rw',
  update: (context, pendings, request, { args }) => {
    const { pool: name, pool2 } = args
    const id = poolIdOfName(context.services.osdmap.map, name)
    if (id === undefined) return replied(request, done(`pool '${name}' does not exist`))
    const isConfirmed = args.yes_i_really_really_mean_it ?? false
    if (pool2 !== name || !(isConfirmed || args.yes_i_really_really_mean_it_not_faking === true))
      return replied(request, failed(ERRNO.EPERM, confirmationText(name)))
    const removal = removePool(context, pendings, id, isConfirmed)
    if (E.isRight(removal)) {
      const nameInTrash = trashName(id, name)
      const undoHint =
        removal.right.inc.newPoolNames.get(id) === nameInTrash
          ? ` to the trash; to undo that: ceph osd pool rename ${shellQuote(nameInTrash)} ${shellQuote(name)}`
          : ''
      return prepared(request, { osdmap: removal.right }, done(`pool '${name}' removed${undoHint}`))
    }
    return removal
  },
})

export const poolDelete = {
  ...poolRm,
  signature:
    'osd pool delete name=pool,type=CephPoolname name=pool2,type=CephPoolname,req=false name=yes_i_really_really_mean_it,type=CephBool,req=false name=yes_i_really_really_mean_it_not_faking,type=CephBool,req=false ',
  help: 'delete pool',
  flags: COMMAND_FLAG.deprecated,
}

const confirmationText = (name: string): string =>
  `WARNING: this will *PERMANENTLY DESTROY* all data stored in pool ${name}.` +
  '  If you are *ABSOLUTELY CERTAIN* that is what you want, pass the pool name *twice*,' +
  ' followed by --yes-i-really-really-mean-it.'
