/**
 * Builds SVG markup with one path element per CSS class, because browsers render one long path faster than many elements.
 *
 * Class names and paths must be the page's own constants and numbers; nothing from a trace may be among them.
 */
export class Paths {
  private readonly parts = new Map<string, string[]>()

  /** Adds a part to the path of a class. Classes are painted in the order of their first use. */
  add(className: string, part: string): void {
    const classParts = this.parts.get(className)
    if (classParts === undefined) this.parts.set(className, [part])
    else classParts.push(part)
  }

  get svg(): string {
    return [...this.parts]
      .map(([name, classParts]) => `<path class="${name}" d="${classParts.join('')}"/>`)
      .join('')
  }
}

/** Returns the path data of a rectangle. */
export const box = (x: number, y: number, width: number, height: number): string =>
  `M${x} ${y}h${width}v${height}h${-width}z`
