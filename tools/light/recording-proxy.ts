/**
 * The process behind recording.ts. usage: recording-proxy.ts PORT TARGET DIR. Forwards connections from PORT to TARGET,
 * both on loopback, and appends what each connecting side sends to a file of its own in DIR. Any message to it cuts all
 * connections.
 */
import { appendFileSync } from 'node:fs'
import { join } from 'node:path'
import { startRecorder } from '../harness/real/replay.ts'

const WRITE_MS = 20

const [port = '', target = '', directory = ''] = process.argv.slice(2)
const recorder = await startRecorder(Number(port), Number(target))
const written: number[] = []
setInterval(() => {
  for (const [i, bytes] of recorder.sent().entries()) {
    const from = written[i] ?? 0
    if (bytes.length > from || from === 0) appendFileSync(join(directory, String(i)), bytes.subarray(from))
    written[i] = bytes.length
  }
}, WRITE_MS)
process.on('message', () => recorder.cut())
process.on('disconnect', () => process.exit())
process.send?.('ready')
