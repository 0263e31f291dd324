/** The signals that a daemon handles. Source: ceph src/ceph_mon.cc, src/global/signal_handler.cc. */
import { exitAtOnce } from './exit-at-once.ts'

interface SignalHandlers {
  /** SIGTERM, SIGINT. */
  readonly onShutdown: (signal: string) => void
  /** SIGHUP: log files may have been rotated. */
  readonly onReopen: () => void
}

/** Installs the handlers; the returned function removes them. On a second SIGTERM or SIGINT, the process exits immediately. */
export const handleSignals = (handlers: SignalHandlers): (() => void) => {
  let isStopping = false
  const stop = (signal: NodeJS.Signals): void => {
    if (isStopping) exitAtOnce(1)
    isStopping = true
    handlers.onShutdown(signal)
  }
  const reopen = (): void => {
    handlers.onReopen()
  }
  process.on('SIGTERM', stop)
  process.on('SIGINT', stop)
  process.on('SIGHUP', reopen)
  return () => {
    process.off('SIGTERM', stop)
    process.off('SIGINT', stop)
    process.off('SIGHUP', reopen)
  }
}
