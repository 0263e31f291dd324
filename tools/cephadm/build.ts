/** Builds the images in the mount namespace that main.ts has created. Unlike the hosts, it has the machine's network. */
import { buildImages } from './images.ts'
import { parseOptions } from './options.ts'

await buildImages(parseOptions(process.argv.slice(2)).short ? [18] : [18, 20])
