/** `connection scores reset`: clears the peers' scores. Source: ceph src/mon/Elector.cc Elector::notify_clear_peer_state. */
import { withoutScores } from '#monitor/quorum/election/connection-tracker.ts'
import { done } from '#service/command/reply.ts'
import { tellCommand } from '../tell-command.ts'

export const connectionScoresReset = tellCommand({
  signature: 'connection scores reset',
  help: 'reset the scores used in connectivity-based elections',
  audit: 'info',
  run: (turn) => {
    turn.update({ tracker: withoutScores(turn.state.tracker) })
    return done()
  },
})
