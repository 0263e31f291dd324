/** A monitor that ignores the messages whose type is in the config key `ignored`, and prints a line `TYPE OSD` for each. It takes ceph-mon's arguments. */
import type { Message } from '#ceph/message/message.ts'
import { cephMon } from '#daemon/start/ceph-mon.ts'
import type { PaxosService } from '#service/contract.ts'
import { KV_PREFIX } from '#service/kv/state.ts'
import { osdOfRequest } from '#service/osdmap/message/sender.ts'
import { osdmapService } from '#service/osdmap/service.ts'
import { ignoreRequest } from '#service/proposal/effects.ts'

const original = osdmapService.preprocessQuery
const printed = new WeakSet<Message>()

const preprocessQuery: PaxosService<'osdmap'>['preprocessQuery'] = (context, request) => {
  const { message } = request
  if (context.store.get(KV_PREFIX, 'ignored')?.toString() !== message._tag) return original(context, request)
  if (!printed.has(message)) console.log(`${message._tag} ${osdOfRequest(request)}`)
  printed.add(message)
  return ignoreRequest(request)
}

Object.assign(osdmapService, { preprocessQuery })
process.exitCode = await cephMon(process.argv.slice(2), process.env, {
  onRunning: () => console.log('running'),
})
