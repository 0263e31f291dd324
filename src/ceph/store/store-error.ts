/** The failures of a store, and their texts. */
export type StoreError =
  /** There is no store at the path, and `create` was false. */
  | { readonly _tag: 'StoreMissing'; readonly path: string }
  /** Another process has the store open. */
  | { readonly _tag: 'StoreLocked'; readonly path: string; readonly cause: Error }
  | { readonly _tag: 'StoreFailed'; readonly path: string; readonly cause: Error }
  /** The store was used after it had been closed. */
  | { readonly _tag: 'StoreClosed'; readonly path: string }

/** Describes the error in one line, for a log or for the operator who started the daemon. */
export const describeStoreError = (error: StoreError): string => {
  switch (error._tag) {
    case 'StoreMissing':
      return `there is no store at '${error.path}'`
    case 'StoreLocked':
      return `the store at '${error.path}' is in use by another process`
    case 'StoreFailed':
      return (
        `the store at '${error.path}' failed: ${error.cause.message}` +
        (/format.version/.test(error.cause.message) ? NEWER_FORMAT : '')
      )
    case 'StoreClosed':
      return `the store at '${error.path}' is closed`
  }
}

const NEWER_FORMAT =
  "; a newer RocksDB may have written it: run 'monclave fetch', or set MONCLAVE_ROCKSDB=FILE"
