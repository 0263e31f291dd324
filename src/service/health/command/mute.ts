/** `health mute <code> [<time to live>] [--sticky]`. Source: ceph src/mon/HealthMonitor.cc prepare_command. */
import * as E from 'fp-ts/lib/Either.js'
import { withEntry } from '#base/ordered.ts'
import { parseTimespan } from '#base/timespan.ts'
import { addSeconds, UTIME_ZERO, utimeOfMs } from '#ceph/codec/type/utime.ts'
import { ERRNO } from '#ceph/errno.ts'
import { serviceCommand } from '#service/command/command.ts'
import { replied, done, failed, prepared } from '#service/command/reply.ts'
import { gatherHealth } from '../gather.ts'

export const healthMute = serviceCommand({
  service: 'health',
  signature:
    'health mute name=code,type=CephString name=ttl,type=CephString,req=false name=sticky,type=CephBool,req=false',
  help: 'mute health alert',
  module: 'mon',
  perms: 'w',
  update: (context, pendings, request, { args: { code, ttl, sticky = false } }) => {
    if (code === '') return replied(request, failed(ERRNO.EINVAL, 'must specify an alert code to mute'))
    const seconds = ttl === undefined ? E.right(undefined) : parseTimespan(ttl)
    if (E.isLeft(seconds))
      return replied(request, failed(ERRNO.EINVAL, `invalid duration: ${ttl ?? ''} (${seconds.left})`))
    const check = gatherHealth(context).get(code)
    if (!sticky && check === undefined)
      return replied(request, failed(ERRNO.ENOENT, `health alert ${code} is not currently raised`))
    const mute = {
      code,
      ttl: seconds.right === undefined ? UTIME_ZERO : addSeconds(utimeOfMs(context.now), seconds.right),
      sticky,
      summary: sticky ? '' : (check?.summary ?? ''),
      count: sticky ? 0n : (check?.count ?? 0n),
    }
    const { health } = pendings
    return prepared(request, { health: { ...health, mutes: withEntry(health.mutes, code, mute) } }, done())
  },
})
