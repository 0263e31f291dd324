/**
 * `osd force-create-pg <pgid>`: recreates a PG without its data.
 * Source: ceph src/mon/OSDMonitor.cc OSDMonitor::prepare_command_impl.
 */
import * as E from 'fp-ts/lib/Either.js'
import { withEntry } from '#base/ordered.ts'
import { poolOfPgKey } from '#ceph/codec/type/pg-key.ts'
import { utimeOfMs } from '#ceph/codec/type/utime.ts'
import { ERRNO } from '#ceph/errno.ts'
import { POOL_FLAG } from '#ceph/map/osd-map/constant.ts'
import { serviceCommand } from '#service/command/command.ts'
import { replied, done, failed, prepared } from '#service/command/reply.ts'
import { nextPool, withPool } from '#service/osdmap/pending.ts'
import { newCreatingPg } from '../creating-pgs/creating-pgs.ts'
import { readPg } from '../known-pg.ts'

const CONFIRMATION_TEXT =
  'This command will recreate a lost (as in data lost) PG with data in it, such that the cluster will give up ever ' +
  'trying to recover the lost data.  Do this only if you are certain that all copies of the PG are in fact lost and ' +
  'you are willing to accept that the data is permanently destroyed.  Pass --yes-i-really-mean-it to proceed.'

export const osdForceCreatePg = serviceCommand({
  service: 'osdmap',
  signature: 'osd force-create-pg name=pgid,type=CephPgid name=yes_i_really_mean_it,type=CephBool,req=false',
  help: 'force creation of pg <pgid>',
  module: 'osd',
  perms: 'rw',
  update: (context, pendings, request, { args: { pgid, yes_i_really_mean_it: isConfirmed } }) => {
    const { map, creatingPgs } = context.services.osdmap
    const pg = readPg(context, pgid, (name) => `pg ${name} should not exist`)
    if (E.isLeft(pg)) return pg
    if (isConfirmed !== true) return replied(request, failed(ERRNO.EPERM, CONFIRMATION_TEXT))
    const { key, name } = pg.right
    const { forcedPgs } = pendings.osdmap
    if (creatingPgs.pgs.has(key) || forcedPgs.has(key))
      return replied(request, done(`pg ${name} already creating`))
    const pendingWithPg = {
      ...pendings.osdmap,
      forcedPgs: withEntry(forcedPgs, key, newCreatingPg(map.epoch, utimeOfMs(context.now))),
    }
    // OSDs ignore a request to create a PG unless its pool has the CREATING flag. The flag also prevents a split meanwhile.
    const id = poolOfPgKey(key)
    const pool = nextPool(context, pendingWithPg, id)
    const osdmap = withPool(pendingWithPg, id, { ...pool, flags: pool.flags | POOL_FLAG.CREATING })
    return prepared(request, { osdmap }, done(`pg ${pgid} now creating, ok`))
  },
})
