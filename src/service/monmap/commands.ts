/** Commands about the monmap, in Ceph's order. */
import type { ServiceCommand } from '../command/command.ts'
import { monAdd } from './command/add.ts'
import { monAddDisallowedLeader } from './command/add-disallowed-leader.ts'
import { monDisableStretchMode } from './command/disable-stretch-mode.ts'
import { monDump } from './command/dump.ts'
import { monEnableMsgr2 } from './command/enable-msgr2.ts'
import { monEnableStretchMode } from './command/enable-stretch-mode.ts'
import { monFeatureLs } from './command/feature-ls.ts'
import { monFeatureSet } from './command/feature-set.ts'
import { monGetmap } from './command/getmap.ts'
import { monRemove, monRm } from './command/rm.ts'
import { monRmDisallowedLeader } from './command/rm-disallowed-leader.ts'
import { monSetAddrs } from './command/set-addrs.ts'
import { monSetCipher } from './command/set-cipher.ts'
import { monSetElectionStrategy } from './command/set-election-strategy.ts'
import { monSetLocation } from './command/set-location.ts'
import { monSetMinRelease } from './command/set-min-release.ts'
import { monSetNewTiebreaker } from './command/set-new-tiebreaker.ts'
import { monSetRank } from './command/set-rank.ts'
import { monSetWeight } from './command/set-weight.ts'
import { monStat } from './command/stat.ts'

export const MONMAP_COMMANDS: readonly ServiceCommand[] = [
  monDump,
  monStat,
  monGetmap,
  monAdd,
  monRm,
  monRemove,
  monFeatureLs,
  monFeatureSet,
  monSetRank,
  monSetAddrs,
  monSetWeight,
  monEnableMsgr2,
  monSetElectionStrategy,
  monAddDisallowedLeader,
  monRmDisallowedLeader,
  monSetLocation,
  monSetCipher,
  monEnableStretchMode,
  monDisableStretchMode,
  monSetNewTiebreaker,
  monSetMinRelease,
]
