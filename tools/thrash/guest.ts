/** Linux's rbd client, in a virtual machine. It decodes maps and resends requests by its own rules, so librados cannot stand in for it. */
import { execFileSync } from 'node:child_process'
import { existsSync, mkdirSync, readFileSync, renameSync, rmSync } from 'node:fs'
import { createConnection } from 'node:net'
import { dirname, join, resolve } from 'node:path'
import { text } from 'node:stream/consumers'
import { runProgram } from '../harness/real/ceph-release.ts'
import type { Cluster } from './cluster.ts'
import { WAIT_MS, waitFor } from './wait.ts'
import type { Workload } from './workload.ts'

const GUEST = resolve(import.meta.dirname, '../../.cache/guest')
/** The shell of make-guest.sh. */
const SHELL = { host: '192.0.2.2', port: 2000 }
const WRITERS = [0, 1, 2, 3]
/** The guest's packets are delayed by up to this time, because emulating writers that never wait would use a whole core. */
const LATENCY_US = 300_000

/** Downloads Debian's kernel, unless that was done before. */
export const makeGuest = (): void => {
  if (existsSync(GUEST)) return
  console.log("downloading Debian's kernel (only once)")
  const partial = `${GUEST}.part`
  rmSync(partial, { recursive: true, force: true })
  mkdirSync(dirname(GUEST), { recursive: true })
  execFileSync(resolve(import.meta.dirname, '../harness/real/make-guest.sh'), [partial], { stdio: 'inherit' })
  renameSync(partial, GUEST)
}

const inGuest = async (line: string): Promise<string> => {
  const socket = createConnection({ ...SHELL, signal: AbortSignal.timeout(WAIT_MS) })
  socket.write(`${line}\n`)
  const output = await text(socket)
  if (!output.endsWith('exit=0\n')) throw new Error(`a command in the guest has failed: ${output}`)
  return output.slice(0, output.lastIndexOf('exit=')).trim()
}

export const bootGuest = ({ processes, quorum }: Cluster): void => {
  for (const line of ['tuntap add tap0 mode tap', 'link set tap0 master switch up'])
    execFileSync('ip', line.split(' '))
  processes.start('qemu', [
    'qemu-system-x86_64',
    [
      ...['-accel', 'tcg', '-m', '256', '-nodefaults', '-display', 'none', '-no-reboot'],
      ...['-serial', `file:${join(quorum.directory, 'console.log')}`],
      ...['-kernel', join(GUEST, 'vmlinuz'), '-initrd', join(GUEST, 'initramfs')],
      ...['-append', 'console=ttyS0 panic=-1 no_timer_check mitigations=off cryptomgr.notests'],
      ...['-netdev', 'tap,id=n,ifname=tap0,script=no,downscript=no'],
      ...['-device', 'virtio-net-pci,netdev=n,romfile='],
      ...['-object', `filter-buffer,id=latency,netdev=n,queue=rx,interval=${LATENCY_US}`],
    ],
  ])
}

/** Maps one image for each pool, and starts the writers on them. */
export const startBlockWorkload = async ({ layout, release, quorum, client }: Cluster): Promise<Workload> => {
  const { pools, monitors } = layout
  await waitFor('the guest to boot', () =>
    inGuest('true').then(
      () => true,
      () => false,
    ),
  )
  const key = await client.command('auth get-key', { entity: 'client.admin' })
  for (const pool of pools) {
    runProgram(release.programs, 'rbd', [
      ...['-c', quorum.conf, 'create', `${pools[0]}/${pool}`, '--data-pool', pool],
      ...['--size', '4M', '--object-size', '64K', '--image-feature', 'layering'],
    ])
    const image = `${monitors.map(quorum.addressOf).join()} name=admin,secret=${key},ms_mode=crc ${pools[0]} ${pool} -`
    await inGuest(`echo '${image}' >/sys/bus/rbd/add_single_major`)
  }
  const script = readFileSync(join(import.meta.dirname, 'block-writer.sh'), 'base64')
  const starts = WRITERS.map(
    (writer) =>
      `echo 0 >/tmp/writer.${writer}; sh /tmp/script /dev/rbd${writer % pools.length} ${writer} >/dev/null 2>&1 &`,
  )
  await inGuest(`echo ${script} | base64 -d >/tmp/script; ${starts.join(' ')}`)
  let completed = 0
  return {
    name: 'kernel-rbd',
    completed: () => completed,
    pending: async () => {
      const steps = (await inGuest('tail -q -n 1 /tmp/writer.*')).split('\n')
      const error = steps.find((step) => !/^\d+$/.test(step))
      if (error !== undefined) throw new Error(`kernel-rbd: ${error}`)
      completed = steps.reduce((sum, step) => sum + Number(step), 0)
      return steps.map((step, writer) => `step ${step} of writer ${writer}`)
    },
  }
}
