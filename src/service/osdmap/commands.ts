/** The commands that apply to the osdmap as a whole, in Ceph's order. */
import type { ServiceCommand } from '../command/command.ts'
import { blacklist, blocklist } from './command/blocklist.ts'
import { blacklistClear, blocklistClear } from './command/blocklist-clear.ts'
import { blacklistLs, blocklistLs } from './command/blocklist-ls.ts'
import { osdDump } from './command/dump.ts'
import { osdGetRequireMinCompatClient } from './command/get-require-min-compat-client.ts'
import { osdGetmap } from './command/getmap.ts'
import { osdGetmaxosd } from './command/getmaxosd.ts'
import { osdPause } from './command/pause.ts'
import { osdRequireOsdRelease } from './command/require-osd-release.ts'
import { osdSet } from './command/set.ts'
import { osdSetAllowCrimson } from './command/set-allow-crimson.ts'
import { osdSetBackfillfullRatio } from './command/set-backfillfull-ratio.ts'
import { osdSetFullRatio } from './command/set-full-ratio.ts'
import { osdAddNodown, osdAddNoin, osdAddNoout, osdAddNoup, osdSetGroup } from './command/set-group.ts'
import { osdSetNearfullRatio } from './command/set-nearfull-ratio.ts'
import { osdSetRequireMinCompatClient } from './command/set-require-min-compat-client.ts'
import { osdSetmaxosd } from './command/setmaxosd.ts'
import { osdStat } from './command/stat.ts'
import { osdUnpause } from './command/unpause.ts'
import { osdUnset } from './command/unset.ts'
import { osdRmNodown, osdRmNoin, osdRmNoout, osdRmNoup, osdUnsetGroup } from './command/unset-group.ts'
import { osdUtilization } from './command/utilization.ts'
import { osdGetcrushmap } from './crush/command/getcrushmap.ts'
import { osdInfo } from './osd/command/osd-info.ts'
import { osdLs } from './osd/command/osd-ls.ts'
import { osdLsTree } from './osd/command/osd-ls-tree.ts'

export const OSDMAP_COMMANDS: readonly ServiceCommand[] = [
  osdStat,
  osdDump,
  osdInfo,
  osdLs,
  osdGetmap,
  osdGetcrushmap,
  osdGetmaxosd,
  osdLsTree,
  osdSetmaxosd,
  osdSetFullRatio,
  osdSetBackfillfullRatio,
  osdSetNearfullRatio,
  osdGetRequireMinCompatClient,
  osdSetRequireMinCompatClient,
  osdPause,
  osdUnpause,
  osdSet,
  osdUnset,
  osdRequireOsdRelease,
  osdAddNoup,
  osdAddNodown,
  osdAddNoin,
  osdAddNoout,
  osdRmNoup,
  osdRmNodown,
  osdRmNoin,
  osdRmNoout,
  osdSetGroup,
  osdUnsetGroup,
  blocklist,
  blocklistLs,
  blocklistClear,
  blacklist,
  blacklistLs,
  blacklistClear,
  osdUtilization,
  osdSetAllowCrimson,
]
