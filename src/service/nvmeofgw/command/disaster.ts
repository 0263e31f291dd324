/** `nvme-gw disaster-set|disaster-clear <pool> <group> <location>`. Between the two, no ANA group moves to the location. */
import { ERRNO } from '#ceph/errno.ts'
import { serviceCommand } from '#service/command/command.ts'
import { done, failed } from '#service/command/reply.ts'
import { isAvailable, modeOf } from '../draft.ts'
import { changeGroup, GROUP, UNSUPPORTED, WRITE } from '../group-command.ts'
import { quorumHasBeaconDiff } from '../support.ts'

const REPEATED = failed(ERRNO.EEXIST, 'command already set please wait until completed')
const IMPOSSIBLE = failed(ERRNO.EINVAL, 'command cannot be executed')

export const nvmeGwDisasterSet = serviceCommand({
  ...WRITE,
  signature: `nvme-gw disaster-set ${GROUP} name=location,type=CephString`,
  help: ' set location to Disaster state',
  update: changeGroup((draft, { location }) => {
    const residents = draft.at(location)
    if (!quorumHasBeaconDiff(draft.context)) return UNSUPPORTED
    if (draft.disasters.has(location)) return REPEATED
    if (residents.length === 0 || residents.some(isAvailable)) return IMPOSSIBLE
    draft.disasters.set(location, false)
    return done()
  }),
})

export const nvmeGwDisasterClear = serviceCommand({
  ...WRITE,
  signature: `nvme-gw disaster-clear ${GROUP} name=location,type=CephString`,
  help: ' set location to clear Disaster state - failbacks allowed for recovered location',
  update: changeGroup((draft, { location }) => {
    const isOver = draft.disasters.get(location)
    if (!quorumHasBeaconDiff(draft.context)) return UNSUPPORTED
    if (isOver !== false) return isOver ? REPEATED : IMPOSSIBLE
    const awaitsFailback = draft
      .at(location)
      .filter(isAvailable)
      .some(({ gateway }) => modeOf(gateway, gateway.ownAnaGroup) === 'standby')
    if (awaitsFailback) draft.disasters.set(location, true)
    else draft.disasters.delete(location)
    return done()
  }),
})
