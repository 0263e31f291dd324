/** `sessions`: the connected peers. */
import { mapItems } from '#base/work.ts'
import { releaseOf } from '#monitor/core/context.ts'
import { sessionJson } from '#monitor/operator/status/session-json.ts'
import { longReply, longStructured } from '#service/command/long-reply.ts'
import { tellCommand } from '../tell-command.ts'

export const sessions = tellCommand({
  signature: 'sessions',
  help: 'list existing sessions',
  audit: 'debug',
  run: ({ state }, command) =>
    longReply(
      longStructured(
        command,
        mapItems(state.sessions.values(), (session) => sessionJson(session, releaseOf(state))),
      ),
    ),
})
