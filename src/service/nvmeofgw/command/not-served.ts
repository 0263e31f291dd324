/** Commands that change gateways. They are listed in the command table for clients, but always fail with EOPNOTSUPP. */
import { RELEASE } from '../../../codec/type/release.ts'
import { type ServiceCommand, serviceCommand } from '../../command.ts'
import { ERRNO } from '../../errno.ts'
import { failed } from '../../reply.ts'
import { GATEWAYS_UNSUPPORTED } from '../group.ts'

const ID = 'name=id,type=CephString'
const GROUP = 'name=pool,type=CephString name=group,type=CephString'
const LOCATION = 'name=location,type=CephString'

const TEXTS: readonly (readonly [signature: string, help: string])[] = [
  [`nvme-gw create ${ID} ${GROUP}`, 'create nvmeof gateway id for (pool, group)'],
  [`nvme-gw delete ${ID} ${GROUP}`, 'delete nvmeof gateway id for (pool, group)'],
  [`nvme-gw enable ${ID} ${GROUP}`, 'administratively enables nvmeof gateway id for (pool, group)'],
  [`nvme-gw disable ${ID} ${GROUP}`, 'administratively disables nvmeof gateway id for (pool, group)'],
  [`nvme-gw set-location ${ID} ${GROUP} ${LOCATION}`, 'set location for nvmeof gateway id for (pool, group)'],
  [`nvme-gw disaster-set ${GROUP} ${LOCATION}`, ' set location to Disaster state'],
  [
    `nvme-gw disaster-clear ${GROUP} ${LOCATION}`,
    ' set location to clear Disaster state - failbacks allowed for recovered location',
  ],
  ['nvme-gw set name=var,type=CephChoices,strings=beacon-diff name=val,type=CephString', 'config nvme-gw'],
]

export const UNSUPPORTED_COMMANDS: readonly ServiceCommand[] = TEXTS.map(([signature, help]) =>
  serviceCommand({
    service: 'nvmeofgw',
    since: RELEASE.tentacle,
    signature,
    help,
    module: 'mgr',
    perms: 'rw',
    query: () => failed(ERRNO.EOPNOTSUPP, GATEWAYS_UNSUPPORTED),
  }),
)
