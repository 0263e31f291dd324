/** Three members of etcd on loopback, with its default options, and clients of its gRPC API. */
import { type ChildProcess, spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { type ClientHttp2Session, connect, constants, type IncomingHttpHeaders } from 'node:http2'
import { tmpdir } from 'node:os'
import { join } from 'node:path'

export const MEMBERS = [0, 1, 2]

/** Undefined if there is no `etcd` in PATH. */
export const etcdVersion = (): string | undefined => {
  const { error, stdout } = spawnSync('etcd', ['--version'], { encoding: 'utf8' })
  return error === undefined ? /^etcd Version: (\S+)/.exec(stdout)?.[1] : undefined
}

/** A protobuf field of fewer than 128 bytes. */
const field = (number: number, text: string): Buffer =>
  Buffer.concat([Buffer.of((number << 3) | 2, text.length), Buffer.from(text)])

/** One connection, which is opened again when it has broken. */
export class EtcdClient {
  private readonly url: string
  private session: ClientHttp2Session | undefined

  constructor(url: string) {
    this.url = url
  }

  /** Whether the write was acknowledged in time. Source: etcd api/etcdserverpb/rpc.proto, PutRequest. */
  put(key: string, value: string, timeoutMs: number): Promise<boolean> {
    // An error of the connection also closes its streams, and so fails their writes.
    if (this.session === undefined || this.session.destroyed || this.session.closed)
      this.session = connect(this.url).on('error', () => undefined)
    const message = Buffer.concat([field(1, key), field(2, value)])
    const stream = this.session.request({
      ':method': 'POST',
      ':path': '/etcdserverpb.KV/Put',
      'content-type': 'application/grpc',
      te: 'trailers',
    })
    return new Promise((resolve) => {
      const fail = (): void => resolve(false)
      stream.setTimeout(timeoutMs, () => {
        stream.close(constants.NGHTTP2_CANCEL)
        fail()
      })
      stream.on('trailers', (trailers: IncomingHttpHeaders) => resolve(trailers['grpc-status'] === '0'))
      stream.on('error', fail).on('close', fail).resume()
      stream.end(Buffer.concat([Buffer.of(0, 0, 0, 0, message.length), message]))
    })
  }

  close(): void {
    this.session?.destroy()
  }
}

export const etcdArguments = (
  member: number,
  directory: string,
  clientUrl: string,
  peerUrls: readonly string[],
): readonly string[] => [
  `--name=m${member}`,
  `--data-dir=${join(directory, String(member))}`,
  `--listen-client-urls=${clientUrl}`,
  `--advertise-client-urls=${clientUrl}`,
  `--listen-peer-urls=${peerUrls[member]}`,
  `--initial-advertise-peer-urls=${peerUrls[member]}`,
  `--initial-cluster=${peerUrls.map((url, each) => `m${each}=${url}`).join()}`,
]

export class EtcdCluster {
  private readonly directory = mkdtempSync(join(tmpdir(), 'etcd-'))
  private readonly port: number
  private readonly processes: readonly ChildProcess[]
  private readonly clients: EtcdClient[] = []

  /** Uses six ports from `port` on. */
  constructor(port: number) {
    this.port = port
    const peerUrls = MEMBERS.map((member) => this.url(MEMBERS.length + member))
    this.processes = MEMBERS.map((member) =>
      spawn('etcd', etcdArguments(member, this.directory, this.url(member), peerUrls), { stdio: 'ignore' }),
    )
  }

  client(member: number): EtcdClient {
    const client = new EtcdClient(this.url(member))
    this.clients.push(client)
    return client
  }

  async leader(): Promise<number> {
    for (const member of MEMBERS) {
      const metrics = await fetch(`${this.url(member)}/metrics`, { headers: { connection: 'close' } })
      if (/^etcd_server_is_leader 1$/m.test(await metrics.text())) return member
    }
    throw new Error('no member of etcd leads')
  }

  kill(member: number, signal: NodeJS.Signals): void {
    this.processes[member]?.kill(signal)
  }

  async stop(): Promise<void> {
    for (const client of this.clients) client.close()
    await Promise.all(this.processes.filter((one) => one.kill('SIGKILL')).map((one) => once(one, 'exit')))
    rmSync(this.directory, { recursive: true })
  }

  private url(offset: number): string {
    return `http://127.0.0.1:${this.port + offset}`
  }
}
