/**
 * The thread that listens at a launcher's socket. It replies to `describe` itself, because a program with the library may be blocked while
 * it waits for the command that asks. It passes all other requests to the main thread.
 */
import * as E from 'fp-ts/lib/Either.js'
import { once } from 'node:events'
import { MessageChannel, parentPort, workerData } from 'node:worker_threads'
import { expectDefined } from '#base/assert.ts'
import { ERRNO } from '#ceph/errno.ts'
import { listenAdminSocket } from '#io/admin/socket.ts'
import type { ThreadData, ThreadRequest } from './launcher.ts'

const main = expectDefined(parentPort ?? undefined, 'the main thread')
// This cast and the next are to the types with which launcher.ts sends.
const given = workerData as ThreadData
let { description } = given
main.on('message', (next: string) => (description = next))

void listenAdminSocket({
  path: given.path,
  mode: 0o600,
  onRequest: async ({ prefix, args }) => {
    if (prefix === 'describe') return { code: 0, text: '', data: Buffer.from(description) }
    const { port1, port2: port } = new MessageChannel()
    main.postMessage({ prefix, name: String(args.get('name')), port } satisfies ThreadRequest, [port])
    const [problem] = (await once(port1, 'message')) as [string | undefined]
    port1.close()
    return { code: problem === undefined ? 0 : -ERRNO.EINVAL, text: problem ?? '', data: Buffer.alloc(0) }
  },
})().then((socket) => {
  if (E.isRight(socket)) main.postMessage(undefined)
  else
    main.postMessage('cause' in socket.left ? socket.left.cause.message : 'another program runs this cluster')
})
