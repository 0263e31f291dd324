/** The CRUSH map commands, in Ceph's order. */
import type { ServiceCommand } from '#service/command/command.ts'
import { crushAdd } from './command/crush-add.ts'
import { crushAddBucket } from './command/crush-add-bucket.ts'
import { crushClassCreate } from './command/crush-class-create.ts'
import { crushClassLs } from './command/crush-class-ls.ts'
import { crushClassLsOsd } from './command/crush-class-ls-osd.ts'
import { crushClassRename } from './command/crush-class-rename.ts'
import { crushClassRm } from './command/crush-class-rm.ts'
import { crushCreateOrMove } from './command/crush-create-or-move.ts'
import { crushDump } from './command/crush-dump.ts'
import { crushGetDeviceClass } from './command/crush-get-device-class.ts'
import { crushGetTunable } from './command/crush-get-tunable.ts'
import { crushLink } from './command/crush-link.ts'
import { crushLs } from './command/crush-ls.ts'
import { crushMove } from './command/crush-move.ts'
import { crushRenameBucket } from './command/crush-rename-bucket.ts'
import { crushReweight } from './command/crush-reweight.ts'
import { crushReweightAll } from './command/crush-reweight-all.ts'
import { crushReweightSubtree } from './command/crush-reweight-subtree.ts'
import { crushRemove, crushRm } from './command/crush-rm.ts'
import { crushRmDeviceClass } from './command/crush-rm-device-class.ts'
import { crushRuleCreateErasure } from './command/crush-rule-create-erasure.ts'
import { crushRuleCreateReplicated } from './command/crush-rule-create-replicated.ts'
import { crushRuleCreateSimple } from './command/crush-rule-create-simple.ts'
import { crushRuleDump } from './command/crush-rule-dump.ts'
import { crushRuleList, crushRuleLs } from './command/crush-rule-ls.ts'
import { crushRuleLsByClass } from './command/crush-rule-ls-by-class.ts'
import { crushRuleRename } from './command/crush-rule-rename.ts'
import { crushRuleRm } from './command/crush-rule-rm.ts'
import { crushSet } from './command/crush-set.ts'
import { crushSetAllStrawBucketsToStraw2 } from './command/crush-set-all-straw-buckets-to-straw2.ts'
import { crushSetDeviceClass } from './command/crush-set-device-class.ts'
import { crushSetTunable } from './command/crush-set-tunable.ts'
import { crushShowTunables } from './command/crush-show-tunables.ts'
import { crushSwapBucket } from './command/crush-swap-bucket.ts'
import { crushTree } from './command/crush-tree.ts'
import { crushTunables } from './command/crush-tunables.ts'
import { crushUnlink } from './command/crush-unlink.ts'
import { crushWeightSetCreate } from './command/crush-weight-set-create.ts'
import { crushWeightSetCreateCompat } from './command/crush-weight-set-create-compat.ts'
import { crushWeightSetDump } from './command/crush-weight-set-dump.ts'
import { crushWeightSetLs } from './command/crush-weight-set-ls.ts'
import { crushWeightSetReweight } from './command/crush-weight-set-reweight.ts'
import { crushWeightSetReweightCompat } from './command/crush-weight-set-reweight-compat.ts'
import { crushWeightSetRm } from './command/crush-weight-set-rm.ts'
import { crushWeightSetRmCompat } from './command/crush-weight-set-rm-compat.ts'
import { crushSetMap, osdSetCrushMap } from './command/setcrushmap.ts'

export const CRUSH_COMMANDS: readonly ServiceCommand[] = [
  crushRuleList,
  crushRuleLs,
  crushRuleLsByClass,
  crushRuleDump,
  crushDump,
  osdSetCrushMap,
  crushSetMap,
  crushAddBucket,
  crushRenameBucket,
  crushSet,
  crushAdd,
  crushSetAllStrawBucketsToStraw2,
  crushClassCreate,
  crushClassRm,
  crushSetDeviceClass,
  crushRmDeviceClass,
  crushClassRename,
  crushCreateOrMove,
  crushMove,
  crushSwapBucket,
  crushLink,
  crushRm,
  crushRemove,
  crushUnlink,
  crushReweightAll,
  crushReweight,
  crushReweightSubtree,
  crushTunables,
  crushSetTunable,
  crushGetTunable,
  crushShowTunables,
  crushRuleCreateSimple,
  crushRuleCreateReplicated,
  crushRuleCreateErasure,
  crushRuleRm,
  crushRuleRename,
  crushTree,
  crushLs,
  crushClassLs,
  crushClassLsOsd,
  crushGetDeviceClass,
  crushWeightSetLs,
  crushWeightSetDump,
  crushWeightSetCreateCompat,
  crushWeightSetCreate,
  crushWeightSetRm,
  crushWeightSetRmCompat,
  crushWeightSetReweight,
  crushWeightSetReweightCompat,
]
