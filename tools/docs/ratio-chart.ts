/** A bar for each row of `make bench`: how many times better or worse Monclave is than ceph-mon, on a logarithmic scale. */
import type { Table } from '../bench/figures.ts'

const [WIDTH, AXIS, DECADE, LINE] = [960, 600, 200, 19]

/** Of a rate, more is better; of a time or a size, less. */
const gainOf = (row: readonly string[]): number => {
  const ratio = parseFloat(row.find((cell) => /^[\d.]+ x$/.test(cell)) ?? '')
  return /\/s, p50.*p99/.test(row[1] ?? '') ? ratio : 1 / ratio
}

/** `8.4 × better`, for rates and times alike; empty when the row has no ratio. */
export const gainText = (row: readonly string[]): string => {
  const gain = gainOf(row)
  if (!Number.isFinite(Math.log(gain))) return ''
  const factor = Math.max(gain, 1 / gain).toFixed(1)
  return factor === '1.0' ? 'the same' : `${factor} × ${gain >= 1 ? 'better' : 'worse'}`
}

const bar = (row: readonly string[]): string => {
  const gain = gainOf(row)
  const length = Math.round(Math.abs(Math.log10(gain)) * DECADE)
  const [x, color, end] = gain >= 1 ? [AXIS, '#2a6fb0', AXIS + length] : [AXIS - length, '#c8501e', AXIS]
  return `<text x="24">${row[0]}</text><rect x="${x}" y="-11" width="${length}" height="13" fill="${color}"/><text x="${end + 6}">${gainText(row)}</text>`
}

export const ratioChart = (tables: readonly Table[]): string => {
  const lines = tables
    .filter(([head]) => head?.includes('ratio'))
    .flatMap(([head, ...rows]) => [
      `<text x="10" font-weight="bold">${head?.[0]}</text>`,
      ...rows.filter((row) => Number.isFinite(Math.log(gainOf(row)))).map(bar),
    ])
  const height = LINE * (lines.length + 2)
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" width="${WIDTH}" height="${height}" font-family="sans-serif" font-size="12">`,
    '<rect width="100%" height="100%" fill="white"/>',
    `<text x="${AXIS}" y="${LINE}" text-anchor="middle">Monclave against the better ceph-mon, with or without a short lease; logarithmic</text>`,
    `<path d="M${AXIS} ${2 * LINE}V${height - LINE / 2}" stroke="#555"/>`,
    ...lines.map((line, i) => `<g transform="translate(0 ${LINE * (i + 2)})">${line}</g>`),
    '</svg>\n',
  ].join('\n')
}
