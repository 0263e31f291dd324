/** Loads the monitor's program as built by `make build`: a single script, so that a single file can cache its compiled code. */
import { inPackage } from '#io/package-path.ts'
import { runScript } from '../compiled-script.ts'
import type { cephMon } from './ceph-mon.ts'

const PROGRAM = inPackage('dist/cli/ceph-mon.cjs')

// Runs the script and returns its exports. The cast is safe because the script is built from ceph-mon.ts.
export const loadProgram = (): { readonly cephMon: typeof cephMon } =>
  runScript(PROGRAM) as { readonly cephMon: typeof cephMon }
