/** Commands about PGs, in Ceph's order. */
import type { ServiceCommand } from '#service/command/command.ts'
import { osdForceCreatePg } from './command/osd-force-create-pg.ts'
import { osdMap } from './command/osd-map.ts'
import { osdPgTemp, osdPgTempPacific } from './command/osd-pg-temp.ts'
import { osdPgUpmap } from './command/osd-pg-upmap.ts'
import { osdPgUpmapItems } from './command/osd-pg-upmap-items.ts'
import { osdPgUpmapPrimary } from './command/osd-pg-upmap-primary.ts'
import { osdPrimaryTemp, osdPrimaryTempPacific } from './command/osd-primary-temp.ts'
import { osdRmPgUpmap } from './command/osd-rm-pg-upmap.ts'
import { osdRmPgUpmapItems } from './command/osd-rm-pg-upmap-items.ts'
import { osdRmPgUpmapPrimary } from './command/osd-rm-pg-upmap-primary.ts'
import { osdRmPgUpmapPrimaryAll } from './command/osd-rm-pg-upmap-primary-all.ts'
import { osdRmPrimaryTemp } from './command/osd-rm-primary-temp.ts'
import { pgMap } from './command/pg-map.ts'
import { pgRepeer } from './command/pg-repeer.ts'

export const PG_COMMANDS: readonly ServiceCommand[] = [
  pgMap,
  pgRepeer,
  osdMap,
  osdForceCreatePg,
  osdPgTempPacific,
  osdPgTemp,
  osdPgUpmap,
  osdRmPgUpmap,
  osdPgUpmapItems,
  osdRmPgUpmapItems,
  osdPrimaryTempPacific,
  osdPrimaryTemp,
  osdPgUpmapPrimary,
  osdRmPgUpmapPrimary,
  osdRmPgUpmapPrimaryAll,
  osdRmPrimaryTemp,
]
