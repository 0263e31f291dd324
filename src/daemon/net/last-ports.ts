/**
 * `last_ports` in the data directory: the addresses on which the monitor last listened, one line `IP PORT` per address. After a restart,
 * the monitor listens on them before it reads anything else. See daemon/start/open-last-ports.ts.
 */
import * as E from 'fp-ts/lib/Either.js'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { trySystemCall } from '#io/os/system-error.ts'

interface Endpoint {
  readonly host: string
  readonly port: number
}

const FILE_MODE = 0o600

const lastPortsPath = (directory: string): string => join(directory, 'last_ports')

/** Returns the saved endpoints; an empty list if the file cannot be read. */
export const readLastPorts = (directory: string): readonly Endpoint[] =>
  E.match(
    () => [],
    (text: string) =>
      [...text.matchAll(/^(\S+) (\d+)$/gm)].map(([, host = '', port]) => ({ host, port: Number(port) })),
  )(trySystemCall(() => readFileSync(lastPortsPath(directory), 'latin1')))

/** Writes the file if its content has changed. Errors: the system error; its only effect is that the next start opens the ports later. */
export const writeLastPorts = (directory: string, endpoints: readonly Endpoint[]): E.Either<string, void> => {
  const text = endpoints.map(({ host, port }) => `${host} ${port}\n`).join('')
  const isFileCurrent =
    E.getOrElse(() => '')(trySystemCall(() => readFileSync(lastPortsPath(directory), 'latin1'))) === text
  return isFileCurrent
    ? E.right(undefined)
    : trySystemCall(() => writeFileSync(lastPortsPath(directory), text, { mode: FILE_MODE }))
}
