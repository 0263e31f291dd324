/** Receives the datagrams that are sent to a UNIX socket, which Node.js cannot. */
import assert from 'node:assert/strict'
import { loadLibrary } from '#io/os/ffi.ts'

const AF_UNIX = 1
const SOCK_DGRAM = 2
const DONTWAIT = 0x40
const BYTES_MAX = 65_536

export class UnixReceiver {
  private readonly fd: number
  private readonly libc = loadLibrary(null)
  private readonly recv = this.libc.func('recv', 'int64_t', ['int', 'void *', 'size_t', 'int'])
  private readonly closeFd = this.libc.func('close', 'int', ['int'])

  constructor(path: string) {
    this.fd = Number(this.libc.func('socket', 'int', ['int', 'int', 'int'])(AF_UNIX, SOCK_DGRAM, 0))
    const address = Buffer.concat([Buffer.from([AF_UNIX, 0]), Buffer.from(path)])
    const bind = this.libc.func('bind', 'int', ['int', 'void *', 'uint32_t'])
    assert.equal(bind(this.fd, address, address.length), 0)
  }

  /** All that has arrived. */
  read(): readonly string[] {
    const bytes = Buffer.alloc(BYTES_MAX)
    const length = Number(this.recv(this.fd, bytes, bytes.length, DONTWAIT))
    return length < 0 ? [] : [bytes.toString('utf8', 0, length), ...this.read()]
  }

  close(): void {
    this.closeFd(this.fd)
  }
}
