/** The option with which a child process of a test loads TypeScript. It finds the modules that the test has compiled in the cache. */
export const TYPESCRIPT_OPTION = `--import=${new URL('register-typescript.mjs', import.meta.url).href}`
