/** Shows an action's definition in the specification; the operators in it link to their own definitions. */
import type { Definition } from '../page-data.ts'
import { button, el, type Child } from './dom.ts'

/** Comments, strings and identifiers of TLA+, in this order. */
const TOKEN = /\\\*.*|"[^"\n]*"|\b[A-Za-z]\w*\b/g

export class SpecView {
  readonly element = el('div', { class: 'spec' })
  private readonly definitions: readonly Definition[]
  /** The breadcrumb trail: the operators that the user has navigated through, ending with the displayed operator. */
  private path: readonly number[] = []

  constructor(definitions: readonly Definition[]) {
    this.definitions = definitions
  }

  /** Shows an operator, by its index in `definitions`; -1 for none. */
  show(definitionIndex: number): void {
    this.path = definitionIndex < 0 ? [] : [definitionIndex]
    this.draw()
  }

  private draw(): void {
    const current = this.definitions[this.path.at(-1) ?? -1]
    if (current === undefined) {
      this.element.replaceChildren('The specification has no action of this name.')
      return
    }
    const crumbs = this.path.flatMap((definitionIndex, depth): readonly Child[] => {
      const name = this.definitions[definitionIndex]?.name ?? ''
      if (depth === this.path.length - 1) return [el('b', {}, name)]
      const back = (): void => this.navigate(this.path.slice(0, depth + 1))
      return [button(name, back, 'link'), ' › ']
    })
    this.element.replaceChildren(
      el(
        'p',
        {},
        ...crumbs,
        el('span', { class: 'quiet' }, ` spec/${current.module}.tla, line ${current.line}`),
      ),
      el('pre', { tabindex: '0', 'aria-label': `${current.name} in TLA+` }, ...this.renderTokens(current)),
    )
  }

  private renderTokens({ name, module, text }: Definition): readonly Child[] {
    const parts: Child[] = []
    let end = 0
    for (const { 0: token, index } of text.matchAll(TOKEN)) {
      parts.push(text.slice(end, index))
      end = index + token.length
      const definitionIndex = this.definitions.findIndex((one) => one.module === module && one.name === token)
      if (token.startsWith('\\*')) parts.push(el('span', { class: 'quiet' }, token))
      else if (definitionIndex < 0 || token === name) parts.push(token)
      else parts.push(button(token, () => this.navigate([...this.path, definitionIndex]), 'link'))
    }
    return [...parts, text.slice(end)]
  }

  /** The button that had the focus is gone afterwards, so the text gets it. */
  private navigate(path: readonly number[]): void {
    this.path = path
    this.draw()
    this.element.querySelector('pre')?.focus()
  }
}
