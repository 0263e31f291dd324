/**
 * `auth wipe-rotating-service-keys`: immediately generates new rotating keys for every service. The monmap's auth_epoch is raised, which
 * signals to clients that their tickets are no longer valid.
 *
 * The auth service keeps its keys: clients use its tickets to prove that they own their global ids.
 * Source: ceph src/mon/AuthMonitor.cc prepare_command; src/auth/cephx/CephxKeyServer.cc prepare_rotating_update (20).
 */
import { expectDefined } from '#base/assert.ts'
import { rotateServices } from '#ceph/auth/key-server.ts'
import { ENTITY_TYPE } from '#ceph/codec/type/entity-name.ts'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { utimeOfMs } from '#ceph/codec/type/utime.ts'
import { ERRNO } from '#ceph/errno.ts'
import { serviceCommand } from '#service/command/command.ts'
import { replied, done, failed } from '#service/command/reply.ts'
import { changeMonmap } from '#service/monmap/change.ts'
import { ciphersOf, NO_CIPHERS } from '#service/monmap/ciphers.ts'
import { authOptions } from '../auth-options.ts'
import { withKeyChanges } from '../state.ts'

export const authWipeRotatingServiceKeys = serviceCommand({
  service: 'auth',
  signature: 'auth wipe-rotating-service-keys',
  help: 'wipe rotating keys',
  module: 'auth',
  perms: 'rwx',
  since: RELEASE.squid,
  update: (context, pendings, request) => {
    const { keys, lastCommitted } = context.services.auth
    const ciphers = ciphersOf(context)
    // A monmap without a cipher policy has no auth_epoch, so clients cannot be made to fetch new tickets.
    if (ciphers === undefined) return replied(request, failed(ERRNO.EOPNOTSUPP, NO_CIPHERS))
    const authServiceKeys = [...keys.rotating].filter(([service]) => service === ENTITY_TYPE.auth)
    const rotating = expectDefined(
      rotateServices(
        new Map(authServiceKeys),
        authOptions(context.options, ciphers),
        utimeOfMs(context.now),
        context.entropy,
      ),
      'new rotating keys',
    )
    const change = { op: 'setRotating', rotatingVersion: keys.rotatingVersion + 1n, rotating } as const
    const reply = done('wiped rotating service keys!')
    const authEpoch = Number(lastCommitted) + 1
    const result = changeMonmap(pendings, request, reply, (map) => ({
      ...map,
      ciphers: { ...ciphers, authEpoch },
    }))
    return result._tag === 'Prepared'
      ? { ...result, pendings: { ...result.pendings, auth: withKeyChanges(pendings.auth, [change]) } }
      : result
  },
})
