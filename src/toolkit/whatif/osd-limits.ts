/** The limits that OSDs enforce themselves, and what they do when they start. Both follow their own options rather than the monitors'. */
import { optionsOfCopy } from './copy.ts'
import type { Setting, Snapshot } from './dumps.ts'

export interface OsdLimits {
  /** The hard limit of PGs per OSD. */
  readonly pgsMax: number
  readonly failsafeRatio: number
  /** Whether the user's settings lower that ratio. */
  readonly isFailsafeLowered: boolean
  /** False if these are only the defaults. */
  readonly isKnown: boolean
  /** Whether any OSD updates its CRUSH location, or its device class. */
  readonly movesOnStart: boolean
  readonly setsClassOnStart: boolean
}

/** If OSDs have different values, the lowest applies to all. `overrides` replace the cluster's values. */
export const osdLimitsOf = (
  { settings, osdSettings }: Snapshot,
  overrides: readonly Setting[],
  release: number,
): OsdLimits => {
  // Dumps up to version 0.6.0 have the options for the start only among the monitors', if they are global.
  const forStart = (settings ?? []).filter(([name]) => name.endsWith('_update_on_start'))
  const common = [...forStart, ...(osdSettings?.common ?? settings ?? [])]
  const variants = [[], ...(osdSettings?.specific ?? []).map((setting) => [setting])].map((specific) =>
    optionsOfCopy([...common, ...specific, ...overrides], release),
  )
  const pgsUsual = Math.min(...variants.map((options) => options.int('mon_max_pg_per_osd'))) || Infinity
  const lowest = (name: string): number => Math.min(...variants.map((options) => options.float(name)))
  return {
    pgsMax: Math.floor(pgsUsual * lowest('osd_max_pg_per_osd_hard_ratio')),
    failsafeRatio: lowest('osd_failsafe_full_ratio'),
    isFailsafeLowered:
      overrides.some(([name]) => name === 'osd_failsafe_full_ratio') &&
      lowest('osd_failsafe_full_ratio') < optionsOfCopy(common, release).float('osd_failsafe_full_ratio'),
    movesOnStart: variants.some((options) => options.bool('osd_crush_update_on_start')),
    setsClassOnStart: variants.some((options) => options.bool('osd_class_update_on_start')),
    isKnown: settings !== undefined || overrides.some(([name]) => name === 'osd_max_pg_per_osd_hard_ratio'),
  }
}
