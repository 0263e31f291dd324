/**
 * Shapes as SVG, with all shapes of a class in one path: an element costs a browser more than the shapes in it.
 *
 * Class names and paths must be the page's own constants and numbers; nothing from a trace may be among them.
 */
export class Paths {
  private readonly parts = new Map<string, string[]>()

  /** Adds a part to the path of a class. Paths that began later cover earlier ones. */
  add(className: string, part: string): void {
    const own = this.parts.get(className)
    if (own === undefined) this.parts.set(className, [part])
    else own.push(part)
  }

  get svg(): string {
    return [...this.parts].map(([name, own]) => `<path class="${name}" d="${own.join('')}"/>`).join('')
  }
}

/** The part of a path that is a rectangle. */
export const box = (x: number, y: number, width: number, height: number): string =>
  `M${x} ${y}h${width}v${height}h${-width}z`
