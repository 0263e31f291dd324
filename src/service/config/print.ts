/** Formats values of the configuration database as a table and as JSON. Source: ceph src/mon/ConfigMap.cc OptionMask::dump. */
import type { JsonRecord } from '#base/json.ts'
import { type Column, printTableWork } from '#base/text-table.ts'
import { mapItems, type Work } from '#base/work.ts'
import type { Context } from '../contract.ts'
import { printMask, type MaskedValue, type OptionMask } from './config-map.ts'
import { findOption, isRuntime, unknownOption } from './known-option.ts'

export type SectionRow = readonly [section: string, value: MaskedValue]

const COLUMNS: readonly Column[] = ['WHO', 'MASK', 'LEVEL', 'OPTION', 'VALUE', 'RO'].map((heading) => ({
  heading,
  align: 'left',
}))

/** Prints one line per value; `RO` marks options that cannot be changed at runtime. */
export const printValues = (context: Context, rows: readonly SectionRow[]): Work<string> =>
  printTableWork(
    COLUMNS,
    mapItems(rows, ([section, { name, value, mask }]) => {
      const option = findOption(context, name) ?? unknownOption(name)
      return [section, printMask(mask), option.level, name, value, isRuntime(option) ? '' : '*']
    }),
  )

export const maskJson = ({ locationType, locationValue, deviceClass }: OptionMask): JsonRecord => ({
  ...(locationType === '' ? {} : { location_type: locationType, location_value: locationValue }),
  ...(deviceClass === '' ? {} : { device_class: deviceClass }),
})
