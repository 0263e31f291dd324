/** Generates the table of Monclave's own options for docs/reference/options.md, from the table that the monitor uses. */
import { OPTIONS, type Option } from '#ceph/config/option.ts'
import { code, table } from './markdown.ts'

const valuesOf = ({ type, enumValues, min, max }: Option): string => {
  if (enumValues !== undefined) return enumValues.map(code).join(', ')
  if (min === undefined) return type === 'str' ? 'text' : type
  return max === undefined ? `at least ${min}` : `${min} to ${max}`
}

export const ownOptions = (): string =>
  table(
    ['option', 'default', 'values', 'at run time', 'meaning'],
    [...OPTIONS.values()]
      .filter(({ name }) => /^(?:monclave|mon_backup)_/.test(name))
      .map((option) => [
        code(option.name),
        option.default === '' ? '' : code(option.default ?? ''),
        valuesOf(option),
        option.runtime === true ? 'yes' : '',
        option.desc ?? '',
      ]),
  )
