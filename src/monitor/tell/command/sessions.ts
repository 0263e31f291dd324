/** `sessions`: the connected peers. */
import { mapped } from '../../../base/work.ts'
import { longReply, longStructured } from '../../../service/long-reply.ts'
import { releaseOf } from '../../context.ts'
import { sessionJson } from '../../status/session-json.ts'
import { tellCommand } from '../tell-command.ts'

export const sessions = tellCommand({
  signature: 'sessions',
  help: 'list existing sessions',
  audit: 'debug',
  answer: ({ state }, command) =>
    longReply(
      longStructured(
        command,
        mapped(state.sessions.values(), (session) => sessionJson(session, releaseOf(state))),
      ),
    ),
})
