/**
 * Writes and reads through each interface of a cluster, as its tests do: as `client.admin`, and as the main user of S3. A probe that succeeds
 * leaves no key, object, image or file.
 */
import * as E from 'fp-ts/lib/Either.js'
import * as TE from 'fp-ts/lib/TaskEither.js'
import { randomUUID } from 'node:crypto'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { runQuorumCommand } from '#toolkit/client/ceph-command.ts'
import { PYTHON } from '../ceph/ceph-root.ts'
import { existingDaemons } from '../daemon/local-daemons.ts'
import { createPools } from '../daemon/pools.ts'
import { removePools } from '../daemon/remove-pools.ts'
import { toolsDirectory } from '../environment.ts'
import type { ServedCluster } from '../gateway/gateway-client.ts'
import { DATA_POOL } from '../gateway/gateway-pools.ts'
import { askGateway } from '../gateway/gateway-request.ts'
import { runForOutput } from '../process/child-process.ts'
import { readList } from '../remembered-list.ts'

type Outcome = Promise<E.Either<string, unknown>>
type Request = TE.TaskEither<string, unknown>

const NAME = 'monclave-probe'
const WAIT_SECONDS = 60
/** The interpreter for which distributions install Ceph's bindings, which the packages of its daemons depend on. */
const SYSTEM_PYTHON = '/usr/bin/python3'

/**
 * Ceph has no program that uses CephFS without a mount, and one process with its bindings starts sooner than several of `rados` and `rbd`.
 * The arguments are the configuration, and then pairs of an interface and a place. The caches are off, so that the OSDs see each read.
 * Validating a pool for RBD would change it for good, and an MDS would purge the file's object only later. A test may have another uid.
 */
const SCRIPT = `
import os, sys, threading, rados
NAME, DATA, doing = '${NAME}', os.urandom(16), 'the login'
def fail(why):
    print(f'{doing}: {why}', file=sys.stderr, flush=True)
    os._exit(1)
def expect(data):
    if data != DATA: fail('the data that is read is not what was written')
def RADOS(pool):
    with cluster.open_ioctx(pool) as io:
        io.write_full(NAME, DATA); expect(io.read(NAME)); io.remove_object(NAME)
def RBD(pool):
    import rbd
    with cluster.open_ioctx(pool) as io:
        rbd.RBD().create(io, NAME, 4096)
        with rbd.Image(io, NAME) as image:
            image.write(DATA, 0); expect(image.read(0, len(DATA)))
        rbd.RBD().remove(io, NAME)
        for name in {'rbd_directory', 'rbd_info', 'rbd_trash'} & {one.key for one in io.list_objects()}: io.remove_object(name)
def CephFS(name):
    import cephfs
    fs = cephfs.LibCephFS(rados_inst=cluster); fs.mount()
    file = fs.open(NAME, 'w+', 0o600)
    fs.write(file, DATA, 0); expect(fs.read(file, 0, len(DATA))); inode = fs.fstat(file).st_ino
    with cluster.open_ioctx(name + '.data') as io: io.remove_object(f'{inode:x}.00000000')
    fs.close(file); fs.unlink(NAME); fs.shutdown()
threading.Timer(${WAIT_SECONDS}, fail, ['no reply within ${WAIT_SECONDS} s']).start()
try:
    cluster = rados.Rados(conffile=sys.argv[1], conf=dict.fromkeys(['rbd_cache', 'rbd_validate_pool', 'client_oc', 'client_permissions'], 'false'))
    cluster.connect()
    for interface, place in zip(sys.argv[2::2], sys.argv[3::2]):
        doing = f'{interface} in {place}'
        globals()[interface](place)
except Exception as error:
    fail(error)
os._exit(0)`

const expecting = (read: TE.TaskEither<string, string>, written: string): Request =>
  TE.filterOrElse(
    (text: string) => text === written,
    () => 'the data that is read is not what was written',
  )(read)

const probeMonitors = ({ directory }: ServedCluster): Outcome => {
  const value = randomUUID()
  const send =
    (verb: string, ...words: readonly string[]) =>
    () =>
      runQuorumCommand(directory, ['config-key', verb, NAME, ...words])
  return TE.sequenceSeqArray<unknown, string>([
    send('set', value),
    expecting(send('get'), value),
    send('rm'),
  ])()
}

const probeS3 = async (cluster: ServedCluster): Outcome => {
  const { gateway } = cluster
  const buckets = readList(cluster, 'buckets')
  if (gateway === undefined || E.isLeft(buckets)) return buckets
  const [first] = buckets.right
  const [bucket, value] = [`/${first ?? NAME}`, randomUUID()]
  const send = (method: string, path: string, fields = {}) =>
    TE.mapLeft((why: string) => `S3 as ${gateway.user}: ${method} ${path}: ${why}`)(() =>
      askGateway(gateway, method, path, fields, 1000 * WAIT_SECONDS),
    )
  const object = `${bucket}/${NAME}`
  const requests = [
    send('PUT', object, { value }),
    expecting(send('GET', object), `value=${value}`),
    send('DELETE', object),
  ]
  return TE.sequenceSeqArray<unknown, string>(
    first === undefined ? [send('PUT', bucket), ...requests, send('DELETE', bucket)] : requests,
  )()
}

/** `pools` are the cluster's first ones, as NAME[:APPLICATION]. */
const probeOsds = async (cluster: ServedCluster, pools: readonly string[]): Outcome => {
  const kinds = existingDaemons(cluster).map(({ kind }) => kind)
  if (!kinds.includes('osd')) return E.right(undefined)
  const probed = pools.length > 0 ? pools : [cluster.gateway ? DATA_POOL : NAME]
  const places = probed.flatMap((pool) => {
    const [name = '', application] = pool.split(':')
    return ['RADOS', name, ...(application === 'rbd' ? ['RBD', name] : [])]
  })
  const fetched = join(toolsDirectory(cluster), PYTHON)
  const command = [existsSync(fetched) ? fetched : SYSTEM_PYTHON, '-I', '-c', SCRIPT, cluster.conf, ...places]
  const run = () => runForOutput([...command, ...(kinds.includes('mds') ? ['CephFS', 'cephfs'] : [])])
  if (!probed.includes(NAME)) return run()
  return TE.sequenceSeqArray<unknown, string>([
    () => createPools(cluster, [NAME], 1),
    run,
    () => removePools(cluster, ({ pool_name: name }) => name === NAME),
  ])()
}

/** Errors: a message that names each interface that fails, and why. */
export const probe = async (cluster: ServedCluster, pools: readonly string[]): Outcome => {
  const results = await Promise.all([probeMonitors(cluster), probeS3(cluster), probeOsds(cluster, pools)])
  const failures = results.filter(E.isLeft).map(({ left }) => left)
  return failures.length === 0
    ? E.right(undefined)
    : E.left(
        [
          'the cluster does not work after its reset; options, keys and other users stay as they were:',
          ...failures,
        ].join('\n  '),
      )
}
