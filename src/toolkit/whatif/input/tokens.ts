/** Reads the words of a CRUSH map's text. As with `Reader`, the first error is kept, and later reads return placeholders. */
export class Tokens {
  error: string | undefined
  private readonly words: readonly { readonly text: string; readonly line: number }[]
  private at = 0

  constructor(text: string) {
    this.words = text.split(/\r\n|[\r\n]/).flatMap((line, i) =>
      (line.split('#')[0]?.match(/[[\]{}]|[^\s[\]{}]+/g) ?? []).map((word) => ({
        text: word,
        line: i + 1,
      })),
    )
  }

  get isAtEnd(): boolean {
    return this.error !== undefined || this.at >= this.words.length
  }

  /** Reports an error at the last word that was read. */
  fail(why: string): void {
    this.error ??= `line ${(this.words[this.at - 1] ?? this.words.at(-1))?.line ?? 1}: ${why}`
  }

  /** All words of the text that follow `keyword`. */
  allAfter(keyword: string): readonly string[] {
    return this.words.filter((_, i) => this.words[i - 1]?.text === keyword).map(({ text }) => text)
  }

  /** Reads `word` if it comes next. */
  accept(word: string): boolean {
    const isNext = !this.isAtEnd && this.words[this.at]?.text === word
    if (isNext) this.at++
    return isNext
  }

  expect(word: string): void {
    this.read((text) => text === word, `\`${word}\``)
  }

  match(pattern: RegExp, what: string): string {
    return this.read((text) => pattern.test(text), what)
  }

  name(): string {
    return this.match(/^[\w.-]+$/, 'a name')
  }

  integer(min: number, max: number): number {
    return Number(
      this.read(
        (text) => /^-?\d+$/.test(text) && Number(text) >= min && Number(text) <= max,
        `an integer from ${min} to ${max}`,
      ),
    )
  }

  number(max: number): number {
    return Number(this.read((text) => Number(text) >= 0 && Number(text) <= max, `a number from 0 to ${max}`))
  }

  lookUp<A>(known: ReadonlyMap<string, A>, what: string): A | undefined {
    return known.get(this.read((text) => known.has(text), what))
  }

  list<A>(open: string, close: string, readItem: () => A): A[] {
    const items: A[] = []
    this.expect(open)
    while (this.error === undefined && !this.accept(close)) items.push(readItem())
    return items
  }

  private read(isValid: (text: string) => boolean, what: string): string {
    const text = this.words[this.at++]?.text
    if (text !== undefined && isValid(text)) return text
    this.fail(`expected ${what}, but found ${text === undefined ? 'the end of the file' : `\`${text}\``}`)
    return ''
  }
}
