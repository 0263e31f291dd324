/** `monclave store`: shows what a monitor keeps in its data directory. */
import { Command } from 'commander'

export const storeCommand = (
  finish: (code: number) => void,
  write: (text: string) => void,
  writeError: (text: string) => void,
): Command =>
  new Command('store')
    .summary('list the prefixes and keys of a monitor’s store, or decode a map in it')
    .description(
      'list the prefixes of a monitor’s store, or the keys of one prefix, with their sizes; or decode one value\n\n' +
        'It only reads, also beside a running monitor. It decodes the versions of osdmap, monmap, mdsmap and mgr, and the numbers ' +
        'first_committed and last_committed. Of all other values, which may be secret, it shows only the size.',
    )
    .argument('<directory>', 'the monitor’s data directory, such as cluster/mon.a')
    .argument('[prefix]', 'such as osdmap')
    .argument('[key]', 'such as 2 for an incremental map, or full_2')
    .action(async (directory: string, prefix: string | undefined, key: string | undefined) => {
      // Loaded only here: no other command of the program needs RocksDB and all maps.
      const { showStore } = await import('./show-store.ts')
      const problem = await showStore(directory, prefix, key, write)
      if (problem !== undefined) writeError(problem)
      finish(problem === undefined ? 0 : 1)
    })
