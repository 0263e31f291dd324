/** Command lines as operators type them, and the replies of a simulated cluster's monitors. */
import * as E from 'fp-ts/lib/Either.js'
import { expectDefined } from '#base/assert.ts'
import { FEATURES_20 } from '#ceph/codec/type/feature.ts'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { monCommands } from '#monitor/client/command/registry.ts'
import { commandOfArgv } from '#service/command/command-argv.ts'
import { bootOf, peerOf } from '#tools/harness/service/osds.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'

export interface Reply {
  /** 0, a negative errno, or `invalid` for a line that matches no command of the release. */
  readonly code: number | 'invalid'
  readonly text: string
  /** Paths of all keys in its JSON: `.mons[].name`. */
  readonly keys: ReadonlySet<string>
}

const WORD = /'([^']*)'|(\S+)/g

const wordsOf = (line: string): readonly string[] =>
  [...line.matchAll(WORD)].map(([, quoted, bare]) => quoted ?? bare ?? '')

/** Keys that are ids or numbers instead of field names. */
const NAMED_BY_ID = /^(gid_\d+|mds_\d+|\d+)$/

const keysOf = (value: unknown, path = ''): readonly string[] => {
  if (Array.isArray(value)) return value.flatMap((item) => keysOf(item, `${path}[]`))
  if (typeof value !== 'object' || value === null) return []
  return Object.entries(value).flatMap(([key, item]) => {
    const at = `${path}.${NAMED_BY_ID.test(key) ? '*' : key}`
    return [at, ...keysOf(item, at)]
  })
}

const jsonOf = (data: string): unknown => {
  try {
    return JSON.parse(data)
  } catch {
    return undefined
  }
}

const OSDS = 3

/** Three monitors of release 20, three OSDs that boot and then send nothing more, and the pool that a manager creates. */
export class LineCluster {
  private readonly quorum: SimulatedQuorum
  private readonly signatures = monCommands(RELEASE.tentacle).map(({ signature }) => signature)

  constructor(options: Readonly<Record<string, string>>) {
    this.quorum = new SimulatedQuorum({
      size: 3,
      seed: 20,
      writeMsMax: [1, 1, 1],
      options: { monclave_release: 'tentacle', ...options },
    })
    this.quorum.startAll()
    this.quorum.until(() => this.quorum.isQuorum(0, 1, 2))
    for (let osd = 0; osd < OSDS; osd++) this.boot(osd)
    this.ask('osd pool create .mgr 1 --yes-i-really-mean-it')
  }

  private boot(osd: number): void {
    this.ask('osd create')
    this.ask(`osd crush add osd.${osd} 1 root=default host=vm`)
    const peer = { ...peerOf(osd), features: FEATURES_20 }
    const client = this.quorum.client(expectDefined(this.quorum.leader(), 'a leader').index, peer)
    const metadata = new Map([
      ['hostname', 'vm'],
      ['ceph_release', 'tentacle'],
      ['osd_objectstore', 'memstore'],
    ])
    client.send({ ...bootOf(osd), osdFeatures: FEATURES_20, metadata })
    this.quorum.until(() => this.quorum.leader()?.state.services.osdmap.map.osds[osd]?.info.upFrom !== 0)
  }

  ask(line: string): Reply {
    const [before = '', format] = line.split(' --format ')
    const command = commandOfArgv(this.signatures, wordsOf(before))
    if (E.isLeft(command)) return { code: 'invalid', text: command.left, keys: new Set() }
    const { index } = expectDefined(this.quorum.leader(), 'a leader')
    const client = this.quorum.client(index, { features: FEATURES_20 })
    const tid = client.command({ ...command.right, ...(format === undefined ? {} : { format }) })
    this.quorum.until(() => client.replies(tid).length > 0, 60_000, `a reply to ${line}`)
    const { result, text, data } = expectDefined(client.replies(tid)[0], 'a reply')
    // A new monmap ends the quorum soon after the reply.
    if (line.startsWith('mon ')) this.quorum.wait(2000)
    this.quorum.until(() => this.quorum.leader() !== undefined)
    return { code: result, text, keys: new Set(keysOf(jsonOf(data.toString()))) }
  }
}
