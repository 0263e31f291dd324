/**
 * Prints the names of the objects in a vault's location, or the error. Runs as a process, because Node.js reads NODE_EXTRA_CA_CERTS only at
 * its start.
 */
import { openStorage } from '#toolkit/backup/vault/storage.ts'

const place = await openStorage(process.argv[2] ?? '', process.env)
process.stdout.write(await place.list('').then(String, String))
