/** Podman with its own configuration and storage, so that the machine's containers and images are not affected. */
import { execFile } from 'node:child_process'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'

/** Kept between runs, because the base images take minutes to build. */
export const IMAGE_STORE = '/var/cache/monclave/podman'
/** Podman's defaults exceed the hard limits of some machines. */
export const ULIMITS = ['nofile=4096:4096', 'nproc=16384:16384']
const OUTPUT_BYTES_MAX = 2 ** 28
const COMMAND_MS = 900_000

/** Runs a program, and returns its standard output. An error has the command and all output. */
export const run = (program: string, args: readonly string[], input: string | Buffer = ''): Promise<Buffer> =>
  new Promise((resolve, reject) => {
    const options = { encoding: 'buffer', maxBuffer: OUTPUT_BYTES_MAX, timeout: COMMAND_MS } as const
    const child = execFile(program, args, options, (error, stdout) =>
      error === null ? resolve(stdout) : reject(new Error(`${error.message}\n${String(stdout)}`)),
    )
    // A program may exit without reading its input; its exit code says whether that is a failure.
    child.stdin?.on('error', () => undefined).end(input)
  })

export const podman = async (...args: readonly string[]): Promise<string> =>
  String(await run('podman', args)).trim()

/**
 * Selects a storage for all later calls. Its runtime state is in /run, which must be private to this process. The storage in `directory`
 * also reads the images of IMAGE_STORE, so that no container is ever recorded there.
 */
export const useStorage = (directory: string): void => {
  const isForImages = directory === IMAGE_STORE
  const state = isForImages ? '/run/images' : '/run/cluster'
  mkdirSync(state)
  const files = {
    CONTAINERS_CONF: `[containers]
default_ulimits = ${JSON.stringify(ULIMITS)}
[engine]
# crun refuses hybrid cgroups.
runtime = "runc"
cgroup_manager = "cgroupfs"
pull_policy = "never"
events_logger = "none"
tmp_dir = "${state}/libpod"
[network]
network_config_dir = "${state}/networks"
`,
    CONTAINERS_STORAGE_CONF: `[storage]
driver = "overlay"
graphroot = "${directory}"
runroot = "${state}/storage"
[storage.options]
additionalimagestores = ${JSON.stringify(isForImages ? [] : [IMAGE_STORE])}
`,
  }
  for (const [variable, text] of Object.entries(files)) {
    process.env[variable] = join(state, variable)
    writeFileSync(join(state, variable), text)
  }
}
