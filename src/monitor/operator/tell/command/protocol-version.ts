/** `0`: the version of the admin socket's protocol. Source: ceph src/common/admin_socket.h CEPH_ADMIN_SOCK_VERSION. */
import { output } from '#service/command/reply.ts'
import { tellCommand } from '../tell-command.ts'

export const protocolVersion = tellCommand({
  signature: '0',
  help: '',
  run: () => output('2'),
})
