/** `ops`, or `dump_ops_in_flight`: requests that have no reply yet. */
import { mapWorkResult } from '#base/work.ts'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { longReply, longStructured } from '#service/command/long-reply.ts'
import { done } from '#service/command/reply.ts'
import { opsInFlight } from '../ops-in-flight.ts'
import { tellCommand } from '../tell-command.ts'

export const ops = tellCommand({
  signature: 'ops',
  help: 'show the ops currently in flight',
  audit: 'debug',
  run: ({ state, now, steadyMs }, command) => {
    if (!state.config.options.bool('mon_enable_op_tracker')) return done()
    const json = mapWorkResult(opsInFlight(state, { now, steadyMs }), (found) => ({
      ops: found,
      num_ops: found.length,
    }))
    return longReply(longStructured(command, json))
  },
})

export const dumpOpsInFlight = tellCommand({
  ...ops,
  signature: 'dump_ops_in_flight',
  since: RELEASE.reef,
})
