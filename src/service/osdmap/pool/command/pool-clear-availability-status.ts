/**
 * `osd pool clear-availability-status`: resets the counters.
 * Source: ceph src/mon/OSDMonitor.cc OSDMonitor::preprocess_command.
 */
import * as E from 'fp-ts/lib/Either.js'
import { withEntry } from '#base/ordered.ts'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { ERRNO } from '#ceph/errno.ts'
import { serviceCommand } from '#service/command/command.ts'
import { replied, done, failed, prepared } from '#service/command/reply.ts'
import { TRACKING_OPTION, initialAvailability } from '#service/mgrstat/pool-availability.ts'
import { lookUpPool } from '../pool-name.ts'

export const poolClearAvailabilityStatus = serviceCommand({
  service: 'osdmap',
  since: RELEASE.tentacle,
  signature: 'osd pool clear-availability-status name=pool,type=CephPoolname',
  help: "clear a pool's existing availability stats",
  module: 'osd',
  perms: 'r',
  update: ({ services, now, options }, { mgrstat }, request, { args }) => {
    if (!options.bool(TRACKING_OPTION))
      return replied(
        request,
        failed(
          ERRNO.EOPNOTSUPP,
          'Availability tracking is disabled. Availability status can not be cleared while the feature is disabled.' +
            ' Enable it by setting the config option enable_availability_tracking to ``true`` then try again.',
        ),
      )
    const pool = lookUpPool(services.osdmap.map, args.pool)
    if (E.isLeft(pool)) return pool
    const { id, name } = pool.right
    const availabilityByPool = mgrstat.poolAvailability
    if (availabilityByPool?.has(id) !== true)
      return replied(request, failed(ERRNO.ENOENT, `unrecognized pool '${args.pool}'`))
    const poolAvailability = withEntry(availabilityByPool, id, { ...initialAvailability(now), name })
    return prepared(request, { mgrstat: { ...mgrstat, poolAvailability } }, done())
  },
})
