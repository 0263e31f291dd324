/** The library's interface for controlling the simulated OSDs of a cluster. */
import { sendSimulationRequest } from '../launch/simulation.ts'
import type { SimulationRequest, SimulationStatus } from '../simulation/contract.ts'
import { unwrapTask } from './client.ts'

/**
 * Controls simulated OSDs. Each function rejects in a cluster without simulated OSDs. A size is a number of bytes, or a text such as `20T`.
 */
export interface SimulatedOsds {
  readonly status: () => Promise<SimulationStatus>
  /** Stops OSDs. Each name is an OSD or a CRUSH bucket, such as `osd.3`, `host2` or `rack0`. Resolves when the OSDs are down. */
  readonly stop: (...names: readonly string[]) => Promise<SimulationStatus>
  /** Starts the named OSDs or buckets; resolves when their OSDs are up. */
  readonly start: (...names: readonly string[]) => Promise<SimulationStatus>
  /** Sets the amount of data in a pool; a size such as `60%` is its share of the raw capacity. */
  readonly fill: (pool: string, size: number | string) => Promise<SimulationStatus>
  /** Sets the backfill rate: the bytes per second that each OSD receives. */
  readonly setRate: (size: number | string) => Promise<SimulationStatus>
}

export const createSimulationClient = (directory: string): SimulatedOsds => {
  const sendRequest = (request: SimulationRequest): Promise<SimulationStatus> =>
    unwrapTask(() => sendSimulationRequest(directory, request))
  return {
    status: () => sendRequest({ prefix: 'status' }),
    stop: (...names) => sendRequest({ prefix: 'stop', names }),
    start: (...names) => sendRequest({ prefix: 'start', names }),
    fill: (pool, size) => sendRequest({ prefix: 'fill', pool, size: String(size) }),
    setRate: (size) => sendRequest({ prefix: 'rate', size: String(size) }),
  }
}
