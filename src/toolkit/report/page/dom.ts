/** Helpers that create DOM elements. Strings are inserted as text, never as markup. */
import type { Trace } from './trace.ts'

export type Child = Node | string

/** Creates an element. Attributes whose value is undefined are omitted. */
export const el = <Tag extends keyof HTMLElementTagNameMap>(
  tag: Tag,
  attributes: Readonly<Record<string, string | undefined>> = {},
  ...children: readonly Child[]
): HTMLElementTagNameMap[Tag] => {
  const element = document.createElement(tag)
  for (const [name, value] of Object.entries(attributes))
    if (value !== undefined) element.setAttribute(name, value)
  element.append(...children)
  return element
}

export const button = (label: Child, onClick: () => void, className?: string): HTMLButtonElement => {
  const element = el('button', { type: 'button', class: className }, label)
  element.addEventListener('click', onClick)
  return element
}

/** Creates a link to an event; main.ts handles the navigation. */
export const eventLink = (trace: Trace, event: number, label: string): HTMLElement =>
  el('a', { href: trace.addressOf(event) }, label)

const THOUSANDS = new Intl.NumberFormat('en')

/** Formats a number with thousands separators. */
export const formatCount = (value: number): string => THOUSANDS.format(value)
