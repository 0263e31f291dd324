/** What `make qa` needs to know about the tests of one release of Ceph. */
import { spawnSync } from 'node:child_process'
import type { Implementation } from '../harness/real/quorum-cluster.ts'
import type { Named } from './case.ts'

/** The first process in the namespaces of a case. */
export interface Launch {
  readonly command: readonly string[]
  readonly env: NodeJS.ProcessEnv
}

export interface Runnable extends Named {
  /** `directory` is empty, and takes everything that the case writes. */
  readonly launch: (as: Implementation, directory: string) => Launch
}

/** A difference from Ceph that divergence.md lists, and on which a case fails. */
export interface Difference {
  readonly reason: string
  /** Matches the log of a case that fails for this reason, so that another failure of the same case is still reported. */
  readonly log: RegExp
}

export interface Suite {
  /** For results and logs, below .cache/qa. */
  readonly directory: string
  /** Of Ceph's monitor. */
  readonly version: string
  readonly timeoutSeconds: number
  readonly cases: readonly Runnable[]
  /** Why a case fails with Ceph's monitor too, by its name. */
  readonly reasons: Readonly<Record<string, string>>
  readonly differences: Readonly<Record<string, Difference>>
}

export const notInstalled = (programs: readonly string[]): readonly string[] =>
  programs.filter((name) => spawnSync('which', [name]).status !== 0)
