/** The memory of monitors after a fixed number of writes. In a fixed time, the faster program would do more work. */
import { setTimeout as sleep } from 'node:timers/promises'
import { load } from './load.ts'
import { memoryRow, type Row } from './report.ts'

const CLIENTS = 100
/** A monitor releases memory at most once a minute, and only after it has been idle for a while. */
const RELEASED_S = 80

const privateRow = (when: string): Row => memoryRow(`private memory ${when}`, '<= 1.5 x', 'RssAnon')

const rowsAfter = (total: number): readonly Row[] => {
  const when = `after ${total.toLocaleString('en-US')} writes`
  const row = privateRow(when)
  return [
    {
      ...row,
      measure: (cluster) => {
        load(cluster, 'write', CLIENTS, `${total / CLIENTS}x`)
        return row.measure(cluster)
      },
    },
    memoryRow(`resident memory ${when}`, ''),
  ]
}

const restRow = privateRow(`after ${RELEASED_S} s of rest`)

/** Each list is for one quorum, in this order. */
export const MEMORY_ROWS: Readonly<Record<'early' | 'late', readonly Row[]>> = {
  early: rowsAfter(5000),
  late: [
    ...rowsAfter(20_000),
    { ...restRow, measure: (cluster) => sleep(RELEASED_S * 1000).then(() => restRow.measure(cluster)) },
  ],
}
