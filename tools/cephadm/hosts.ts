/**
 * The hosts of the cluster: containers with systemd, sshd and podman. They are not privileged, so they get no device but their disk, and
 * cannot set the clock or the machine's sysctls.
 */
import { execFileSync } from 'node:child_process'
import { mkdirSync, openSync, truncateSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { ipOf } from '../harness/real/network.ts'
import { WAIT_MS } from '../thrash/wait.ts'
import { IMAGE_STORE, podman, run } from './podman.ts'

export const HOSTS = ['a', 'b', 'c', 'd'] as const
export type Host = (typeof HOSTS)[number]

const DISK_BYTES = 6 * 2 ** 30
const CAPABILITIES = 'SYS_ADMIN,NET_ADMIN,NET_RAW,SYS_PTRACE,MKNOD,AUDIT_WRITE,DAC_READ_SEARCH,SYS_NICE'

export const addressOf = (host: Host): string => ipOf(HOSTS.indexOf(host))

/** Runs a line of shell as root. */
export const runOn = (host: Host, line: string, input?: string | Buffer): Promise<Buffer> =>
  run('podman', ['exec', '--interactive', host, 'bash', '-o', 'pipefail', '-ec', line], input)

export const on = async (host: Host, line: string, input?: string | Buffer): Promise<string> =>
  String(await runOn(host, line, input)).trim()

/** Repeats a line of shell until it succeeds. The loop runs on the host, because each `podman exec` costs much CPU time. */
export const waitOn = async (host: Host, condition: string): Promise<void> => {
  const check = `((SECONDS < ${WAIT_MS / 1000})) || { echo 'timed out' >&2; exit 1; }`
  await on(host, `until ${condition}; do ${check}; sleep 2; done`)
}

/** Returns a loop device. It is detached while this process has it open, so the kernel frees it when its last user exits. */
export const createDisk = (file: string): string => {
  writeFileSync(file, '')
  truncateSync(file, DISK_BYTES)
  const device = execFileSync('losetup', ['--find', '--show', file], { encoding: 'utf8' }).trim()
  openSync(device, 'r')
  execFileSync('losetup', ['--detach', device])
  return device
}

const waitForBoot = (host: Host): Promise<void> => waitOn(host, 'systemctl is-active ssh')

export const createHost = async (host: Host, directory: string, disk: string | undefined): Promise<void> => {
  const containers = join(directory, host)
  mkdirSync(containers)
  await podman(
    ...['run', '--detach', `--name=${host}`, `--hostname=${host}`, '--dns=none', '--cgroupns=private'],
    `--network=ns:/run/netns/host${HOSTS.indexOf(host)}`,
    ...['--systemd=false', '--env=container=podman', '--stop-signal=SIGRTMIN+3', '--pids-limit=-1'],
    ...['--security-opt=seccomp=unconfined', `--cap-add=${CAPABILITIES}`],
    ...['--tmpfs=/run:exec,dev,suid', '--tmpfs=/tmp:exec', `--volume=${containers}:/var/lib/containers`],
    `--mount=type=bind,src=${IMAGE_STORE},dst=/images,ro,bind-nonrecursive`,
    // lsblk needs /sys/dev/block.
    ...(disk === undefined ? [] : [`--device=${disk}`, '--security-opt=unmask=/sys/dev/block']),
    'localhost/host',
  )
  await waitForBoot(host)
}

const setLink = (host: Host, state: 'up' | 'down'): Promise<unknown> =>
  run('ip', ['link', 'set', `to-host${HOSTS.indexOf(host)}`, state])

export const powerOn = async (host: Host): Promise<void> => {
  await setLink(host, 'up')
  await podman('start', host)
  await waitForBoot(host)
}

export const reboot = async (host: Host): Promise<void> => {
  await podman('stop', '--time=120', host)
  await powerOn(host)
}

/** The link goes down first, so that no peer sees a connection close. Unlike in a real power failure, the page cache survives. */
export const cutPower = async (host: Host): Promise<void> => {
  await setLink(host, 'down')
  await podman('stop', '--time=0', host)
}
