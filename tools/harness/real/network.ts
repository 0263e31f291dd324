/** A network namespace for each member of a cluster, with a bridge between them. Clients are on the bridge, and reach every member. */
import { execFileSync } from 'node:child_process'
import { networkInterfaces } from 'node:os'
import { invariant } from '#base/assert.ts'

/** Arguments of `unshare`. The command has no route to other machines, and its processes and networks end with it. */
export const ISOLATED = ['--net', '--mount', '--pid', '--kill-child', '--mount-proc']

export type Command = readonly [program: string, args: readonly string[]]

export const ipOf = (member: number): string => `192.0.2.${member + 1}`

export const onHost = (member: number, [program, args]: Command): Command => [
  'nsenter',
  [`--net=/run/netns/host${member}`, program, ...args],
]

const ip = (line: string): void => void execFileSync('ip', line.split(' '))
const nft = (member: number, line: string): string =>
  execFileSync(...onHost(member, ['nft', ['--echo', '--handle', line]]), { encoding: 'utf8' })

export const createNetwork = (members: readonly number[]): void => {
  invariant(
    [process.pid, process.ppid].includes(1) && Object.keys(networkInterfaces()).length === 0,
    `this program needs unshare ${ISOLATED.join(' ')}`,
  )
  execFileSync('mount', ['-t', 'tmpfs', '-o', 'X-mount.mkdir', 'none', '/run/netns'])
  ip('link set lo up')
  ip('link add switch up type bridge')
  ip('addr add 192.0.2.254/24 dev switch')
  for (const member of members) {
    const host = `host${member}`
    ip(`netns add ${host}`)
    ip(`link add to-${host} type veth peer name eth0 netns ${host}`)
    ip(`link set to-${host} master switch up`)
    ip(`-n ${host} addr add ${ipOf(member)}/24 dev eth0`)
    for (const device of ['lo', 'eth0']) ip(`-n ${host} link set ${device} up`)
    nft(member, 'add table ip faults; add chain ip faults incoming { type filter hook input priority 0; }')
  }
}

/** Packets are dropped at the receiver, so the sender gets no error. The result ends this loss, and leaves any other. */
export const dropPackets = (to: number, from: readonly number[], percent?: number): (() => void) => {
  const sample = percent === undefined ? '' : `numgen random mod 100 < ${percent}`
  const rule = nft(to, `add rule ip faults incoming ip saddr { ${from.map(ipOf).join()} } ${sample} drop`)
  return () => void nft(to, `delete rule ip faults incoming ${/handle \d+/.exec(rule)?.[0]}`)
}

export const passPackets = (to: number): void => void nft(to, 'flush chain ip faults incoming')
