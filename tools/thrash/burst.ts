/** Many clients send valid commands at once, aimed at the PGs and the OSD that are changing. */
import { setTimeout as sleep } from 'node:timers/promises'
import { expectDefined } from '#base/assert.ts'
import { type Client, CommandError } from '#toolkit/library/client.ts'
import { Random } from '../harness/random.ts'
import type { Command, CommandKind } from './commands.ts'
import { FILE_POOL, INITIAL_PGS, SCALED_POOL } from './layout.ts'
import { type OsdDump, osdDump } from './observe.ts'
import type { Scene } from './scene.ts'

/** The clients of one kind end together, so that the kinds end in any order. */
const LENGTHS_MS = [3000, 8000, 20_000]
/** Before a command: within the same epoch, while an OSD peers, or after it has reported to the monitors. */
const PAUSES_MS = [0, 20, 200, 2000]
const OBSERVE_MS = 500
/** The errors by which a monitor may refuse one of these commands, because of another or of the layout. */
const REFUSALS = new Set(['EINVAL', 'ENOENT', 'EEXIST', 'EBUSY', 'EPERM', 'EAGAIN'])

/** Resolves to whether the command was accepted. */
const send = (client: Client, [prefix, args]: Command, mayBeInvalid = false): Promise<boolean> =>
  client.commandBytes(prefix, args).then(
    () => true,
    (error: unknown) => {
      if (error instanceof CommandError && (mayBeInvalid ? error.code !== 'EIO' : REFUSALS.has(error.code)))
        return false
      throw error
    },
  )

/** Resolves when all commands have a reply and are undone. */
export const burst = async (
  scene: Scene,
  kinds: readonly CommandKind[],
  senders: readonly Client[],
): Promise<void> => {
  const { layout, release, osd, random, victims } = scene
  const pools = [...layout.pools, FILE_POOL]
  const [ownPool, ownPg] = [random.pick(pools), random.below(INITIAL_PGS)]
  const plans = random.shuffled(kinds).map((kind) => ({ kind, lengthMs: random.pick(LENGTHS_MS) }))
  const seeds = senders.map(() => random.below(2 ** 32))
  for (const name of kinds.flatMap((kind) => kind.victims?.(scene) ?? [])) victims.add(name)
  let dump: OsdDump = await osdDump(scene)

  /** The PG that this burst changes, or one that has a temporary acting set. */
  const pgOf = (draws: Random): { readonly pgid: string; readonly pool: string } => {
    const all = dump.pools
      .filter(({ pool_name }) => [...pools, SCALED_POOL].includes(pool_name))
      .flatMap(({ pool: id, pool_name: pool }) => [
        ...(pool === ownPool ? [{ pool, pgid: `${id}.${ownPg}`, isOwn: true }] : []),
        ...dump.pg_temp.filter(({ pgid }) => pgid.startsWith(`${id}.`)).map(({ pgid }) => ({ pool, pgid })),
      ])
    const other = draws.pick(all)
    return draws.chance(0.5) ? other : (all.find((pg) => 'isOwn' in pg) ?? other)
  }

  const beganMs = performance.now()
  const counts = { accepted: 0, refused: 0 }
  const sendAll = async (client: Client, index: number): Promise<void> => {
    const { kind, lengthMs } = expectDefined(plans[index % plans.length], 'a kind of commands')
    const draws = new Random(seeds[index] ?? 0)
    while (performance.now() - beganMs < lengthMs) {
      if (kind.isFlood !== true) await sleep(draws.pick(PAUSES_MS))
      const command = kind.draw({ layout, release, osd, dump, random: draws, ...pgOf(draws) })
      counts[(await send(client, command, kind.mayBeInvalid)) ? 'accepted' : 'refused']++
    }
  }
  const sent = Promise.all(senders.map(sendAll)).then(() => true)
  while (!(await Promise.race([sent, sleep(OBSERVE_MS, false)]))) dump = await osdDump(scene)
  for (const command of kinds.flatMap((kind) => kind.undo?.(scene) ?? [])) await send(scene.client, command)
  scene.say(`the burst has ended: ${counts.accepted} commands were accepted, and ${counts.refused} refused`)
}
