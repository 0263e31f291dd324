/** Sends a byte to HOST PORT every 50 ms, and each time prints how many segments the socket has sent and lost. */
import { once } from 'node:events'
import { connect, type Socket } from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'
import { countSegments } from '../../src/node/os/tcp-socket.ts'

const [host = '', port] = process.argv.slice(2)

const dial = async (): Promise<Socket> => {
  const socket = connect({ host, port: Number(port), noDelay: true })
  // The server may not listen yet.
  return once(socket, 'connect').then(
    () => socket,
    () => sleep(50).then(dial),
  )
}

const socket = await dial()
setInterval(() => {
  socket.write('x')
  const counts = countSegments(socket)
  console.log(counts?.sent, counts?.lost)
}, 50)
