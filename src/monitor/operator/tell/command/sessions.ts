/** `sessions`: the connected peers. */
import { mapItems } from '../../../../base/work.ts'
import { longReply, longStructured } from '../../../../service/long-reply.ts'
import { releaseOf } from '../../../core/context.ts'
import { sessionJson } from '../../status/session-json.ts'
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
