/** write-once.ts DATA TARGET: creates a backup of a data directory and an object of a vault, for a test that watches the system calls. */
import { join } from 'node:path'
import { EMPTY_MON_MAP } from '#ceph/map/mon-map/mon-map.ts'
import { backUp } from '#daemon/backup/back-up.ts'
import { openKv } from '#daemon/store/open-kv.ts'
import { openStorage } from '#toolkit/backup/vault/storage.ts'
import { testOptions } from '#tools/harness/service/context.ts'
import { right } from '#tools/harness/store/right.ts'

const [data = '', target = ''] = process.argv.slice(2)
const kv = await right(openKv(join(data, 'store.db'), { create: false }))
const setup = { options: testOptions({ mon_data: data }), kv, monmap: EMPTY_MON_MAP, keyring: new Map() }
await backUp(
  setup,
  { directory: join(target, 'backups'), make: { unlessSinceMs: 0 }, availMin: 0, keep: undefined },
  0,
)
await right(kv.close)
const place = await openStorage(join(target, 'vault'), {})
await place.claim?.()
await place.write('object', Buffer.from('x'))
