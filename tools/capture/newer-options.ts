/**
 * Writes src/ceph/config/newer-options.json: the changes of later releases to the table of options.json.
 *
 *   node tools/capture/newer-options.ts 17=quincy.json 18=reef.json 18=later.json … > src/ceph/config/newer-options.json
 *
 * Each file is the output of option-table.ts for a monitor of that release. A second file of a release is of a later point release, and
 * gives the list `later`. In the repository, 18 and 20 come from ceph-mon 18.2.7 and 20.2.4 (Debian 18.2.7+ds and 20.2.4+ds). No monitor of
 * 17.2.9, 18.2.8, 19.2.9, 20.2.6 or 21.2.2 was run: their tables are those two, with the differences of Ceph's src/common/options/*.yaml.in.
 */
import { readFileSync } from 'node:fs'
import type { Option } from '#ceph/config/option.ts'

const rowsOf = (path: string): readonly Option[] =>
  JSON.parse(readFileSync(path, 'utf8')) as readonly Option[]

/** The row as JSON, without the fields that do not define the option and would only fill the table. */
const facts = ({ tags: _tags, seeAlso: _seeAlso, observed: _observed, ...row }: Option): string =>
  JSON.stringify(row)

let before = new Map(rowsOf('src/ceph/config/options.json').map((row) => [row.name, facts(row)]))
const releases = Map.groupBy(process.argv.slice(2), (argument) => argument.replace(/=.*/s, ''))
const entries = [...releases].map(([release, files]) => {
  const [rows = [], laterRows] = files.map((argument) => rowsOf(argument.slice(release.length + 1)))
  const now = new Map(rows.map((row) => [row.name, facts(row)]))
  const changed = [...now].flatMap(([name, row]) => (before.get(name) === row ? [] : [row]))
  const gone = [...before.keys()].filter((name) => !now.has(name))
  before = now
  const choices = new Map(rows.map(({ name, enumValues = [] }) => [name, enumValues.join()]))
  const added = laterRows?.filter(({ name, enumValues = [] }) => choices.get(name) !== enumValues.join())
  const later = added === undefined ? '' : `,"later":[\n${added.map(facts).join(',\n')}\n]`
  return `"${release}":{"gone":${JSON.stringify(gone)},"rows":[\n${changed.join(',\n')}\n]${later}}`
})
process.stdout.write(`{\n${entries.join(',\n')}\n}\n`)
