/** The process of a cluster's simulated OSDs. Its argument is the cluster's directory; toolkit/launch/simulation.ts starts it. */
import * as E from 'fp-ts/lib/Either.js'
import { pipe } from 'fp-ts/lib/function.js'
import * as TE from 'fp-ts/lib/TaskEither.js'
import { join } from 'node:path'
import type { AdminReply } from '#io/admin/protocol.ts'
import { listenAdminSocket } from '#io/admin/socket.ts'
import type { CryptoKey } from '#ceph/auth/crypto-key.ts'
import { capsMapOf, keyMapOf } from '#ceph/auth/entity-auth.ts'
import { printKeyring } from '#ceph/auth/keyring.ts'
import { cephCommand } from '../client/ceph-command.ts'
import { loadOptions } from '#daemon/conf/load-options.ts'
import { resolveMonTarget } from '../client/mon-target.ts'
import { ENTITY_TYPE } from '#ceph/codec/type/entity-name.ts'
import { ERRNO } from '#ceph/errno.ts'
import { runControlCommand } from '../simulation/control.ts'
import { readPlan, SIMULATION_SOCKET } from '../simulation/plan.ts'
import { Simulation } from '../simulation/simulation.ts'

const TIMEOUTS = { loginTimeoutMs: 30_000, replyTimeoutMs: 30_000 }
const SOCKET_MODE = 0o600
const CAPS = capsMapOf({ mon: 'allow profile osd', mgr: 'allow profile osd', osd: 'allow *' })

const directory = process.argv[2] ?? '.'

const fail = (why: string): never => {
  process.stderr.write(`${why}\n`)
  process.exit(1)
}

const importKeys = async (keys: ReadonlyMap<number, CryptoKey>): Promise<E.Either<string, void>> => {
  const entries = [...keys].map(([id, key]) => ({
    name: { type: ENTITY_TYPE.osd, id: String(id) },
    auth: { key, caps: CAPS },
  }))
  if (entries.length === 0) return E.right(undefined)
  const keyring = Buffer.from(printKeyring(keyMapOf(entries)))
  const { code, err } = await cephCommand({ directory, help: false, words: ['auth', 'import'] }, {}, keyring)
  return code === 0 ? E.right(undefined) : E.left(`ceph auth import: ${err}`)
}

const replyOf = E.match(
  (text: string): AdminReply => ({ code: -ERRNO.EINVAL, text, data: Buffer.alloc(0) }),
  (status: unknown): AdminReply => ({ code: 0, text: '', data: Buffer.from(JSON.stringify(status)) }),
)

void pipe(
  TE.fromEither(
    loadOptions({ conf: join(directory, 'ceph.conf'), settings: [], problems: [] }, {}, 'client'),
  ),
  TE.flatMap((loaded) => resolveMonTarget(loaded, TIMEOUTS)),
  TE.flatMapEither(({ key, whyNoKey = 'simulated OSDs need cephx', ...target }) =>
    key === undefined ? E.left(whyNoKey) : E.right({ ...target, key }),
  ),
  TE.bindTo('admin'),
  TE.bindW('plan', () => TE.fromEither(readPlan(directory))),
  TE.flatMap(({ admin, plan }) => {
    const monitors = admin.monitors.map(({ addr }) => [addr])
    const simulation = new Simulation({ directory, monitors, admin, importKeys, onFailure: fail }, plan)
    const listening = listenAdminSocket({
      path: join(directory, SIMULATION_SOCKET),
      mode: SOCKET_MODE,
      onRequest: async ({ prefix, args }) =>
        replyOf(await runControlCommand(simulation, { prefix, ...Object.fromEntries(args) })),
    })
    return pipe(
      listening,
      TE.mapLeft(
        (error) =>
          `${error.path}: ${error._tag === 'AdminSocketInUse' ? 'another simulation runs' : error.cause.message}`,
      ),
    )
  }),
  TE.mapLeft(fail),
)()
