/** Prints the names in a place, or why not. Node.js reads NODE_EXTRA_CA_CERTS only at its start. */
import { placeAt } from '../../../src/backup/vault/place.ts'

const place = await placeAt(process.argv[2] ?? '', process.env)
process.stdout.write(await place.list('').then(String, String))
