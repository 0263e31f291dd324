/** Creates and updates elements. Text from the cluster becomes text on the page, never markup. */

type Attributes = Readonly<Record<string, string | number>>
export type Child = Node | string

const filled = <E extends Element>(node: E, attributes: Attributes, children: readonly Child[]): E => {
  for (const [name, value] of Object.entries(attributes)) node.setAttribute(name, String(value))
  node.append(...children)
  return node
}

export const html = <Tag extends keyof HTMLElementTagNameMap>(
  tag: Tag,
  attributes: Attributes = {},
  ...children: readonly Child[]
): HTMLElementTagNameMap[Tag] => filled(document.createElement(tag), attributes, children)

export const svg = (tag: string, attributes: Attributes = {}, ...children: readonly Child[]): Element =>
  filled(document.createElementNS('http://www.w3.org/2000/svg', tag), attributes, children)

const shown = new Map<string, string>()

/** Like `replaceChildren`, but children that are equal to new ones stay in place. */
const updateChildren = (parent: Element, children: readonly Child[]): void => {
  const old = new Set<ChildNode>(parent.childNodes)
  const wanted = children.map((child) => {
    const node = typeof child === 'string' ? new Text(child) : child
    const equal = [...old].find((one) => one.isEqualNode(node))
    if (equal !== undefined) old.delete(equal)
    return equal ?? node
  })
  for (const node of old) node.remove()
  for (const [at, node] of wanted.entries())
    if (parent.childNodes[at] !== node) parent.insertBefore(node, parent.childNodes[at] ?? null)
}

/** Draws an element's content if `value` has changed. What is unchanged stays: the user may have selected it, or be listening to it. */
export const whenChanged = (id: string, value: unknown, draw: () => readonly Child[]): void => {
  const key = JSON.stringify(value)
  if (shown.get(id) === key) return
  shown.set(id, key)
  const parent = document.getElementById(id)
  if (parent !== null) updateChildren(parent, draw())
}

/** Puts `separator` between the items. */
export const joined = (items: readonly (readonly Child[])[], separator: string): readonly Child[] =>
  items.flatMap((item, at) => (at === 0 ? item : [separator, ...item]))

/** Longer words, such as some host names, need more room than a column has. */
const UNBROKEN_CHARS_MAX = 24

/** A cell that wraps between words, and within a word only if it is long. */
export const wrapping = (tag: 'td' | 'th', text: string, attributes: Attributes = {}): HTMLElement =>
  html(
    tag,
    attributes,
    ...joined(
      text
        .split(' ')
        .map((word) => [
          html('span', { class: word.length > UNBROKEN_CHARS_MAX ? 'wraps' : 'unbroken' }, word),
        ]),
      ' ',
    ),
  )

export const setText = (id: string, text: string): void => whenChanged(id, text, () => [text])

export const row = (...cells: readonly Child[]): HTMLElement => html('tr', {}, ...cells)

export const cell = (content: Child, kind = ''): HTMLElement =>
  html('td', kind === '' ? {} : { class: kind }, content)

/** Fills the body of a table that has `columns` columns, or shows the text `none`. */
export const setRows = <A>(
  id: string,
  items: readonly A[],
  draw: (item: A) => HTMLElement,
  none: string,
  columns: number,
): void =>
  whenChanged(id, items, () =>
    items.length === 0 ? [row(html('td', { colspan: columns, class: 'quiet' }, none))] : items.map(draw),
  )
