/** What a light manager has in common with a real one, whose modules have sessions and commands of their own. */
import { setTimeout as sleep } from 'node:timers/promises'
import { expectDefined } from '#base/assert.ts'
import { encodeMessage, type Message } from '#ceph/message/message.ts'
import { until } from '../harness/real/daemons.ts'
import type { QuorumCluster } from '../harness/real/quorum-cluster.ts'
import { textOf } from './osd-life.ts'
import type { Recording } from './recording.ts'

/** Two beacons. */
const SETTLE_MS = 4500
const WHOLE_METADATA = /^\{"prefix": "(\w+ metadata)"\}$/

/** Of a manager that has been started. Its session is cut when it is available. */
export const managerLifeOf = async (cluster: QuorumCluster, recording: Recording, entity: string) => {
  const sessions = (): readonly (readonly Message[])[] =>
    recording.sent(entity).filter((messages) => messages.some(({ _tag }) => _tag === 'MMgrBeacon'))
  const beacons = () => sessions().flatMap((messages) => messages.filter((one) => one._tag === 'MMgrBeacon'))
  await until(
    `${entity} is available`,
    () => beacons().some(({ available }) => available),
    () => cluster.log('a'),
  )
  await sleep(SETTLE_MS)
  const before = sessions()
  const asked = before
    .flat()
    .flatMap((one) => (one._tag === 'MMonCommand' ? (WHOLE_METADATA.exec(one.cmd.join())?.[1] ?? []) : []))
  recording.cut()
  await sleep(SETTLE_MS)
  const renewed = expectDefined(sessions()[before.length], 'a new session').find(
    (one) => one._tag === 'MMonSubscribe',
  )
  const beacon = expectDefined(beacons().at(-1), 'a beacon')
  return {
    'first beacon is available': beacons()[0]?.available,
    'asks when it becomes active': [...new Set(asked)],
    'in a new session': renewed && textOf(renewed),
    modules: beacon.modules.length,
    options: beacon.modules.reduce((sum, { options }) => sum + options.size, 0),
    'beacon, 4 KiB': Math.round(encodeMessage(beacon, { tid: 0n }).front.length / 4096),
  }
}
