import { spawnSync } from 'node:child_process'

/** False without CAP_SYS_ADMIN, as for users other than root, and in a plain container. */
export const haveNamespaces = (): boolean => {
  const isAllowed = spawnSync('unshare', ['--mount', '--net', 'true']).status === 0
  if (!isAllowed)
    console.log('      needs `unshare --mount --net`: run as root, in a container with --privileged')
  return isAllowed
}
