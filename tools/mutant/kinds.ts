import { FORGETTING, HISTORIES, INJECTIONS } from './admission.ts'
import { LEASES } from './lease.ts'
import { DISASTERS, LIMITS } from './limit.ts'
import { LINKS } from './link.ts'
import type { MutantKind } from './mutant.ts'
import { CONSENSUS, MONMAPS, PHASES, REQUESTS } from './quorum.ts'
import { CACHES, COPIES, SYNCS } from './store.ts'

export const KINDS: readonly MutantKind[] = [
  LEASES,
  SYNCS,
  COPIES,
  MONMAPS,
  FORGETTING,
  HISTORIES,
  INJECTIONS,
  CACHES,
  CONSENSUS,
  PHASES,
  REQUESTS,
  LIMITS,
  DISASTERS,
  LINKS,
]
