/** The faults that a monitor of a quorum may have, and how long each may stop writes. */
import type { Links } from './links.ts'
import type { QuorumCluster } from './quorum-cluster.ts'

/** A complete quorum, its leader and one of its peons. */
export interface Scene {
  readonly cluster: QuorumCluster
  readonly links: Links
  readonly leader: string
  readonly peon: string
}

export interface Fault {
  readonly title: string
  /** Maximum time without an acknowledged write, in seconds. */
  readonly gapMax: number
  /** The monitor that has the fault. */
  readonly victim: 'leader' | 'peon'
  readonly begin: (scene: Scene) => void
  readonly end: (scene: Scene) => void
}

const killed = (victim: Fault['victim']): Fault => ({
  title: `${victim} killed`,
  gapMax: 1,
  victim,
  begin: (scene) => {
    scene.cluster.kill(scene[victim])
  },
  end: (scene) => {
    scene.cluster.start(scene[victim])
  },
})

const stopped = (victim: Fault['victim']): Fault => ({
  title: `${victim} stopped (SIGSTOP)`,
  gapMax: 2,
  victim,
  begin: (scene) => {
    scene.cluster.kill(scene[victim], 'SIGSTOP')
  },
  end: (scene) => {
    scene.cluster.kill(scene[victim], 'SIGCONT')
  },
})

const mend = ({ links }: Scene): void => {
  links.mend()
}

const cutOff = (victim: Fault['victim']): Fault => ({
  title: `${victim} cut off from the others`,
  gapMax: 2,
  victim,
  begin: (scene) => {
    scene.links.cutOff(scene[victim], false)
  },
  end: mend,
})

const deaf = (victim: Fault['victim'], other: Fault['victim']): Fault => ({
  title: `one-way partition, ${other} to ${victim}`,
  gapMax: 2,
  victim,
  begin: (scene) => {
    scene.links.cut([{ from: scene[other], to: scene[victim] }])
  },
  end: mend,
})

export const FAULTS: readonly Fault[] = [
  killed('leader'),
  stopped('leader'),
  cutOff('leader'),
  deaf('leader', 'peon'),
  deaf('peon', 'leader'),
  killed('peon'),
  stopped('peon'),
  cutOff('peon'),
]

/** The longest time between `from` and `to` that has none of `times` in it. `times` are ascending, in any unit. */
export const longestGap = (times: readonly number[], from: number, to: number): number => {
  const inside = [from, ...times.filter((time) => time > from && time < to), to]
  return inside.slice(1).reduce((longest, time, i) => Math.max(longest, time - (inside[i] ?? time)), 0)
}
