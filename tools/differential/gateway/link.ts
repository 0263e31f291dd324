/** Connections of an operator and of simulated gateways to one monitor of a cluster of release 20. */
import * as E from 'fp-ts/lib/Either.js'
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { expectDefined } from '#base/assert.ts'
import { parseKeyring } from '#ceph/auth/keyring.ts'
import { parseAddrvec } from '#ceph/codec/type/entity-addr.ts'
import { FEATURES_20 } from '#ceph/codec/type/feature.ts'
import type { QuorumCluster } from '#tools/harness/real/quorum-cluster.ts'
import { gatewaySession } from '#tools/harness/service/gateways.ts'
import type { SimulatedGateway } from '#tools/harness/simulated/simulated-gateway.ts'
import { NO_REPLY, NOTHING, type Reply, Session } from '../session.ts'

const OPEN_ATTEMPTS = 600

export class Link extends Session {
  private readonly fsid: string

  /** A gateway is subscribed to its maps. */
  constructor(cluster: QuorumCluster, monitor: string, gateway?: SimulatedGateway) {
    const keyring = parseKeyring(readFileSync(join(cluster.directory, 'keyring')))
    assert.ok(E.isRight(keyring))
    const admin = expectDefined(
      [...keyring.right.values()].find(({ name }) => name.id === 'admin'),
      'client.admin',
    )
    super(expectDefined(parseAddrvec(cluster.addressOf(monitor)), 'an address'), {
      entityName: admin.name,
      key: admin.auth.key,
      features: FEATURES_20,
      daemon: gateway && { num: -1n, addrs: gatewaySession(gateway.n, gateway.run).addrs },
    })
    this.fsid = expectDefined(/fsid = (.*)/.exec(readFileSync(cluster.conf, 'utf8'))?.[1], 'an fsid')
    if (gateway === undefined) return
    this.onMessage = (message) => {
      if (message._tag === 'MNVMeofGwMap') gateway.inbox.push(message)
    }
    this.send({
      _tag: 'MMonSubscribe',
      what: new Map([['NVMeofGw', { start: 0n, onetime: false }]]),
      hostname: '',
    })
  }

  /** Connects until the monitor replies. */
  static async open(cluster: QuorumCluster, monitor: string, gateway?: SimulatedGateway): Promise<Link> {
    for (let attempt = 1; ; attempt++) {
      const link = new Link(cluster, monitor, gateway)
      try {
        await link.command({ prefix: 'osd stat' })
        return link
      } catch (error) {
        const wasRefused = link.isClosed
        await link.close()
        if (!wasRefused || attempt === OPEN_ATTEMPTS) throw error
        await sleep(100)
      }
    }
  }

  sendCommand(fields: object): void {
    this.send({
      _tag: 'MMonCommand',
      version: 0n,
      fsid: this.fsid,
      cmd: [JSON.stringify(fields)],
      data: NOTHING,
    })
  }

  /** Errors: rejects if there is no reply. */
  async command(fields: object): Promise<Reply> {
    const cmd = [JSON.stringify(fields)]
    assert.ok(!this.isClosed, `the connection is closed before ${cmd.join()}`)
    const reply = await this.ask({ _tag: 'MMonCommand', version: 0n, fsid: this.fsid, cmd, data: NOTHING })
    assert.notEqual(reply.code, NO_REPLY, `no reply to ${cmd.join()}: ${reply.text}`)
    return reply
  }
}
