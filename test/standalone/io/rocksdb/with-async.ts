/** A function of RocksDB's library, with a replacement for its asynchronous call in libuv's pool. */
export const withAsync = <A extends { readonly async: unknown }>(call: A, async: A['async']): A =>
  new Proxy(call, { get: (of, name) => (name === 'async' ? async : Reflect.get(of, name)) })
