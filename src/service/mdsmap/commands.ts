/** Commands about file systems and their daemons, in Ceph's order. */
import type { ServiceCommand } from '../command/command.ts'
import { fsAddDataPool } from './command/fs-add-data-pool.ts'
import { fsCompat } from './command/fs-compat.ts'
import { fsCompatShow } from './command/fs-compat-show.ts'
import { fsDump } from './command/fs-dump.ts'
import { fsFail } from './command/fs-fail.ts'
import { fsFeatureLs } from './command/fs-feature-ls.ts'
import { fsFlagSet } from './command/fs-flag-set.ts'
import { fsGet } from './command/fs-get.ts'
import { fsLs } from './command/fs-ls.ts'
import { fsLsflags } from './command/fs-lsflags.ts'
import { fsMirrorDisable } from './command/fs-mirror-disable.ts'
import { fsMirrorEnable } from './command/fs-mirror-enable.ts'
import { fsMirrorPeerAdd } from './command/fs-mirror-peer-add.ts'
import { fsMirrorPeerRemove } from './command/fs-mirror-peer-remove.ts'
import { fsNew } from './command/fs-new.ts'
import { fsRename } from './command/fs-rename.ts'
import { fsRequiredClientFeatures } from './command/fs-required-client-features.ts'
import { fsReset } from './command/fs-reset.ts'
import { fsRm } from './command/fs-rm.ts'
import { fsRmDataPool } from './command/fs-rm-data-pool.ts'
import { fsSet } from './command/fs-set.ts'
import { fsSetDefault, fsSetDefaultOld } from './command/fs-set-default.ts'
import { fsSwap } from './command/fs-swap.ts'
import { mdsCompatRmCompat } from './command/mds-compat-rm-compat.ts'
import { mdsCompatRmIncompat } from './command/mds-compat-rm-incompat.ts'
import { mdsCompatShow } from './command/mds-compat-show.ts'
import { mdsCountMetadata } from './command/mds-count-metadata.ts'
import { mdsFail } from './command/mds-fail.ts'
import { mdsFreeze } from './command/mds-freeze.ts'
import { mdsLastSeen } from './command/mds-last-seen.ts'
import { mdsMetadata } from './command/mds-metadata.ts'
import { mdsOkToStop } from './command/mds-ok-to-stop.ts'
import { mdsRepaired } from './command/mds-repaired.ts'
import { mdsRm } from './command/mds-rm.ts'
import { mdsRmfailed } from './command/mds-rmfailed.ts'
import { mdsSetState } from './command/mds-set-state.ts'
import { mdsStat } from './command/mds-stat.ts'
import { mdsVersions } from './command/mds-versions.ts'
import {
  mdsDump,
  mdsGetmap,
  mdsTell,
  mdsStop,
  mdsDeactivate,
  mdsSetMaxMds,
  mdsSet,
  mdsClusterDown,
  mdsClusterUp,
  mdsAddDataPool,
  mdsRmDataPool,
  mdsRemoveDataPool,
  mdsNewfs,
} from './command/obsolete.ts'

export const MDSMAP_COMMANDS: readonly ServiceCommand[] = [
  mdsStat,
  mdsDump,
  fsDump,
  mdsGetmap,
  mdsMetadata,
  mdsCountMetadata,
  mdsVersions,
  mdsTell,
  mdsStop,
  mdsDeactivate,
  mdsOkToStop,
  mdsSetMaxMds,
  mdsSet,
  mdsFreeze,
  mdsSetState,
  mdsFail,
  mdsRepaired,
  mdsRm,
  mdsRmfailed,
  mdsClusterDown,
  mdsClusterUp,
  mdsCompatShow,
  fsCompatShow,
  mdsCompatRmCompat,
  mdsCompatRmIncompat,
  mdsAddDataPool,
  mdsRmDataPool,
  mdsRemoveDataPool,
  mdsNewfs,
  fsNew,
  fsFail,
  fsRm,
  fsReset,
  fsLs,
  fsGet,
  fsSet,
  fsFlagSet,
  fsFeatureLs,
  fsCompat,
  fsRequiredClientFeatures,
  fsAddDataPool,
  fsRmDataPool,
  fsSetDefaultOld,
  fsSetDefault,
  fsMirrorEnable,
  fsMirrorDisable,
  fsMirrorPeerAdd,
  fsMirrorPeerRemove,
  mdsLastSeen,
  fsLsflags,
  fsRename,
  fsSwap,
]
