/**
 * Replaces the package `signal-exit` in the bundles. write-file-atomic uses it to remove a temporary file after a signal, but its handlers
 * change what signals do to the whole process: SIGXFSZ, which Node.js ignores, would kill a monitor before it has reported the failed write.
 */
export const onExit = () => () => undefined
