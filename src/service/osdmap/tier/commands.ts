/** Commands about cache tiers, in Ceph's order. */
import type { ServiceCommand } from '#service/command/command.ts'
import { tierAdd } from './command/tier-add.ts'
import { tierAddCache } from './command/tier-add-cache.ts'
import { tierCacheMode } from './command/tier-cache-mode.ts'
import { tierRemove, tierRm } from './command/tier-rm.ts'
import { tierRemoveOverlay, tierRmOverlay } from './command/tier-rm-overlay.ts'
import { tierSetOverlay } from './command/tier-set-overlay.ts'

export const TIER_COMMANDS: readonly ServiceCommand[] = [
  tierAdd,
  tierRm,
  tierRemove,
  tierCacheMode,
  tierSetOverlay,
  tierRmOverlay,
  tierRemoveOverlay,
  tierAddCache,
]
