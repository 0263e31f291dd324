/** The memory of monitors after a fixed number of writes. In a fixed time, the faster program would do more work. */
import { load } from './load.ts'
import { memoryRow, type Row } from './report.ts'

const CLIENTS = 100
const WRITES = 5000

const WHEN = `after ${WRITES.toLocaleString('en-US')} writes`
const privateRow = memoryRow(`private memory ${WHEN}`, '<= 1.5 x', 'RssAnon')

/** For one quorum, in this order. */
export const MEMORY_ROWS: readonly Row[] = [
  {
    ...privateRow,
    measure: (cluster) => {
      load(cluster, 'write', CLIENTS, `${WRITES / CLIENTS}x`)
      return privateRow.measure(cluster)
    },
  },
  memoryRow(`resident memory ${WHEN}`, ''),
]
