/** Tables of the specifications' models for spec/models.md, from the manifest. */
import manifest from '#spec/manifest.json' with { type: 'json' }
import { code, table } from './markdown.ts'

const SPECIFICATIONS = [
  'MonElection',
  'MonPreVote',
  'MonPaxos',
  'MonQuorum',
  'MonMembership',
  'MonLease',
  'MonRead',
  'MonSync',
  'MonRequest',
  'MonRecover',
  'MonRestore',
  'MonNvmeof',
  'MonBeacon',
]

const modelsOf = (name: string): readonly (typeof manifest.models)[number][] =>
  manifest.models.filter(({ module }) => module.startsWith(`MC${name}`))

/** The number of models of each specification, and the size of its largest. */
export const models = (): string =>
  table(
    [
      'specification',
      'models that must hold',
      'models that must fail',
      'distinct states of the largest model with a recorded count',
    ],
    SPECIFICATIONS.map((name) => {
      const own = modelsOf(name)
      const holding = own.filter(({ expect }) => expect === 'ok').length
      const states = Math.max(...own.map((model) => model.distinct ?? 0))
      return [code(name), String(holding), String(own.length - holding), states.toLocaleString('en')]
    }),
  )

/** In the manifest, `(Ceph 5698)` names the bug's number or commit in Ceph's project. */
const aboutText = (about: string): string => about.replace(/ \(Ceph [0-9a-f]+\)/, ' (a past bug of Ceph)')

/** Every model: what it covers, or the bug that it contains. */
export const modelList = (): string =>
  SPECIFICATIONS.map((name) => {
    const rows = modelsOf(name).map((model) => [
      code(model.name),
      aboutText(model.about),
      typeof model.expect === 'string' ? '' : code(model.expect.violates),
      model.tier,
    ])
    return `## ${name}\n\n${table(['model', 'what it covers, or its bug', 'must violate', 'tier'], rows)}`
  }).join('\n\n')
