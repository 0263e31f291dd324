/** Finds a page's accessibility problems (screen reader, keyboard, low vision), as far as axe can detect them. */
import axe, { type AxeResults } from 'axe-core'
import type { Page } from 'playwright-core'

/** One line for each element that breaks a rule, with the rule. */
export const barriers = async (page: Page): Promise<readonly string[]> => {
  await page.evaluate(`${axe.source}; undefined`)
  const { violations } = await page.evaluate<AxeResults>('axe.run()')
  return violations.flatMap(({ id, help, nodes }) =>
    nodes.map(({ target }) => `${id}: ${help}: ${target.join(' ')}`),
  )
}
