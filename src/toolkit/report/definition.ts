/** Splits the specification's text into its operators, and looks up Ceph's names for its actions. */
import type { Definition, Machine } from './page-data.ts'

/** The files of the specification in `spec/`. */
export interface SpecText {
  /** The text of each TLA+ module, by module name. */
  readonly modules: ReadonlyMap<string, string>
  /** names.md: the table of actions. */
  readonly names: string
}

const DEFINITION_START = /^(\w+)(\([^=]*\))? ==/
/** Matches the comments and RECURSIVE declarations that precede an operator. */
const PREAMBLE_LINE = /^(\\\*|RECURSIVE )/

/** Extracts the operators of a module, each with its preceding comment. */
export const parseDefinitions = (module: string, text: string): readonly Definition[] => {
  const found: Definition[] = []
  let preamble: string[] = []
  let body: string[] | null = null
  let head: Omit<Definition, 'text'> | null = null
  const close = (): void => {
    if (head !== null && body !== null) found.push({ ...head, text: body.join('\n') })
    head = null
    body = null
  }
  for (const [at, line] of text.split('\n').entries()) {
    const name = DEFINITION_START.exec(line)?.[1]
    if (name !== undefined) {
      close()
      head = { name, module, line: at + 1 }
      body = [...preamble, line]
      preamble = []
    } else if (body !== null && line.startsWith(' ')) body.push(line)
    else {
      close()
      preamble = PREAMBLE_LINE.test(line) ? [...preamble, line] : []
    }
  }
  close()
  return found
}

const SECTION: Readonly<Record<Machine, string>> = { election: 'The election', paxos: 'Paxos' }

/** Ceph's name for each action of a machine, from names.md. */
export const cephNames = (names: string, machine: Machine): ReadonlyMap<string, string> => {
  const [, section = ''] = names.split(`## ${SECTION[machine]}\n`)
  const [table = ''] = section.split('\n\n| variable')
  return new Map(
    [...table.matchAll(/^\| `(\w+)` *\| ([^|]*)\|/gm)].map(([, name = '', ceph = '']) => [
      name,
      ceph.replaceAll('`', '').trim(),
    ]),
  )
}

const MODULES: Readonly<Record<Machine, readonly string[]>> = {
  election: ['MonElection'],
  paxos: ['MonPaxos', 'TraceMonPaxos'],
}

/** Maps a trace's action to its name in the specification, where the two differ. */
const SPEC_NAME: Readonly<Record<string, string>> = {
  'election LoseMessage': 'LoseConnection',
  'paxos Shutdown': 'Crash',
}

/** The index of an action's definition; -1 when there is none. */
export const findDefinitionIndex = (
  definitions: readonly Definition[],
  machine: Machine,
  action: string,
): number => {
  const name = SPEC_NAME[`${machine} ${action}`] ?? action
  for (const module of MODULES[machine]) {
    const index = definitions.findIndex((one) => one.module === module && one.name === name)
    if (index >= 0) return index
  }
  // A model may have actions of its own.
  return definitions.findIndex((one) => one.module.startsWith('MC') && one.name === name)
}
