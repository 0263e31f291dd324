/** Tells a local cluster that has been stopped from one that does not reply. */
import * as E from 'fp-ts/lib/Either.js'
import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { describeSilence } from '#io/admin/client.ts'
import { trySystemCall } from '#io/os/system-error.ts'

/** Whether `directory` contains a local cluster, and neither its launcher nor a daemon listens there. */
export const isStopped = async (directory: string): Promise<boolean> => {
  const names = E.getOrElse((): string[] => [])(trySystemCall(() => readdirSync(directory)))
  const sockets = names.filter((name) => name.endsWith('.asok')).map((name) => join(directory, name))
  if (!names.includes('monmap') || !names.includes('mon.a')) return false
  return !(await Promise.all(sockets.map(describeSilence))).includes('does not reply')
}
