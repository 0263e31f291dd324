/** Prepares a burst of one kind of request in one proposal, as a leader does. */
import assert from 'node:assert/strict'
import {
  type Context,
  type Request,
  SERVICE_ORDER,
  type ServicePendings,
  type UpdateResult,
} from '#service/contract.ts'
import { osdmapService } from '#service/osdmap/service.ts'
import { NOTHING_PREPARED, type OpenProposal, runStep } from '#service/proposal/working.ts'
import { SERVICES } from '#service/registry.ts'
import { commandOf } from '../service/command-of.ts'
import { loggedIn, testSession } from '../service/context.ts'
import { clientAddrsOf } from '../simulated/large-cluster.ts'
import { COMMANDS, MESSAGES } from './requests.ts'
import { STEPS } from './scene.ts'

const requestOf = ({ services, release, fsid }: Context, name: string, i: number): Request => {
  const { map } = services.osdmap
  const sent = MESSAGES[name]?.(i, map)
  if (sent !== undefined) {
    const [osd, message] = sent
    const sender =
      osd === undefined ? {} : { ...loggedIn('osd', String(osd)), addrs: clientAddrsOf(map, osd) }
    return { session: testSession(sender), message, tid: 1n, command: undefined }
  }
  const { input, ...fields } = COMMANDS[name]?.(i, map) ?? {}
  const data = Buffer.isBuffer(input) ? input : Buffer.alloc(0)
  const found = commandOf({ prefix: name.split(':')[0], ...fields }, data, release)
  assert.ok(found._tag === 'Right', `bad arguments of ${name}`)
  const message = { _tag: 'MMonCommand', version: 0n, fsid, cmd: [], data } as const
  return {
    session: testSession(),
    message,
    tid: 1n,
    command: found.right.command,
    definition: found.right.known,
  }
}

const prepare = (context: Context, pendings: ServicePendings, request: Request): UpdateResult | undefined => {
  const { command, definition } = request
  if (command !== undefined)
    return definition?.query?.(context, request, command) === undefined
      ? definition?.update?.(context, pendings, request, command)
      : undefined
  const query = osdmapService.preprocessQuery(context, request)
  return query._tag === 'Replied' ? query : osdmapService.prepareUpdate(context, pendings, request)
}

export interface Burst {
  /** Prepares the next request. */
  readonly step: () => void
  /** How many of the steps have changed a pending value. */
  readonly changes: () => number
  readonly changesCrush: () => boolean
}

export const burstOf = (context: Context, name: string): Burst => {
  const requests = Array.from({ length: STEPS }, (_, i) => requestOf(context, name, i))
  // The cast is safe: there is an entry for each service.
  const pendings = Object.fromEntries(
    SERVICE_ORDER.map((one) => [one, SERVICES[one].createPending(context)]),
  ) as unknown as ServicePendings
  let open: OpenProposal = { pendings, dirty: new Set(), working: NOTHING_PREPARED }
  let changes = 0
  const step = (): void => {
    const request = requests.shift() ?? assert.fail('the burst has ended')
    const author = request.session.sender.kind === 'osd' ? 'daemon' : 'client'
    const done = runStep(context, open, { service: 'osdmap', author }, (working, fresh) =>
      prepare(working, fresh, request),
    )
    if (typeof done !== 'object' || done.result.pendings === undefined) return
    changes++
    open = { ...open, pendings: { ...open.pendings, ...done.result.pendings }, working: done.working }
  }
  return { step, changes: () => changes, changesCrush: () => open.pendings.osdmap.crush !== undefined }
}
