/**
 * Writes src/config/newer-options.json: the changes of later releases to the table of options.json.
 *
 *   node tools/capture/newer-options.ts 18=reef.json 20=tentacle.json > src/config/newer-options.json
 *
 * Each file is the output of option-table.ts for a monitor of that release. The table in the repository comes from ceph-mon
 * 18.2.7 and 20.2.4 (Debian 18.2.7+ds and 20.2.4+ds).
 */
import { readFileSync } from 'node:fs'
import type { Option } from '../../src/config/option.ts'

const rowsOf = (path: string): readonly Option[] =>
  JSON.parse(readFileSync(path, 'utf8')) as readonly Option[]

/** The row as JSON, without the fields that do not define the option and would only fill the table. */
const facts = ({ tags: _tags, seeAlso: _seeAlso, observed: _observed, ...row }: Option): string =>
  JSON.stringify(row)

let before = new Map(rowsOf('src/config/options.json').map((row) => [row.name, facts(row)]))
const releases = process.argv.slice(2).map((argument) => {
  const [release = '', path = ''] = argument.split('=')
  const now = new Map(rowsOf(path).map((row) => [row.name, facts(row)]))
  const rows = [...now].flatMap(([name, row]) => (before.get(name) === row ? [] : [row]))
  const gone = [...before.keys()].filter((name) => !now.has(name))
  before = now
  return `"${release}":{"gone":${JSON.stringify(gone)},"rows":[\n${rows.join(',\n')}\n]}`
})
process.stdout.write(`{\n${releases.join(',\n')}\n}\n`)
