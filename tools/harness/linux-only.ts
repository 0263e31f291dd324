/** Mocha's `it` and `describe` for tests that need Linux. Elsewhere they are skipped, with what they `need` in the title. */
export const linuxOnly = (need: string) => {
  const isLinux = process.platform === 'linux'
  const skipped = (title: string): string => `${title} (needs Linux: ${need})`
  return {
    it: (title: string, test: (this: Mocha.Context) => void | Promise<void>): void => {
      if (isLinux) it(title, test)
      else it.skip(skipped(title), test)
    },
    describe: (title: string, suite: () => void): void => {
      if (isLinux) describe(title, suite)
      else describe.skip(skipped(title), suite)
    },
  }
}
