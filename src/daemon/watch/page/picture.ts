/** Draws the monitors on an ellipse, with their roles, leases and links. */
import type { MonitorView, View } from '../page-data.ts'
import { svg, whenChanged } from './dom.ts'
import { headline, roleWords } from './words.ts'

const WIDTH = 440
const HEIGHT = 390
/** More monitors get smaller circles, and no labels, which their neighbours would cover. */
const LABELLED_MAX = 5

/** A circle has room for this many characters of a name. */
const NAME_CHARS_MAX = 6
const SMALL_NAME_CHARS_MAX = 10

type Point = readonly [x: number, y: number]

interface Circle extends Pick<MonitorView, 'name' | 'role'> {
  readonly hasLease: boolean
  readonly label: string
  readonly radius: number
  readonly centre: Point
}

const centreOf = (index: number, count: number): Point => {
  if (count === 1) return [WIDTH / 2, HEIGHT / 2]
  const angle = (2 * Math.PI * index) / count - Math.PI / 2
  const y = HEIGHT / 2 + (count === 3 ? 25 : 0)
  return [WIDTH / 2 + 160 * Math.cos(angle), y + (count > LABELLED_MAX ? 145 : 118) * Math.sin(angle)]
}

const drawCircle = ({ name, role, hasLease, label, radius, centre: [x, y] }: Circle): Element => {
  const more = role === 'leader' ? ' on-leader' : ''
  // Host names usually differ at their end.
  const short = name.replace(/\..*/, '')
  const shownName = short.length > SMALL_NAME_CHARS_MAX ? `…${short.slice(1 - SMALL_NAME_CHARS_MAX)}` : short
  const size = shownName.length > NAME_CHARS_MAX ? ' long' : ''
  // The label faces away from the other monitors, whose links would cross it.
  const labelY = y < HEIGHT / 2 ? y - radius - 14 : y + radius + 26
  return svg(
    'g',
    {},
    svg('circle', { class: `node ${role}`, cx: x, cy: y, r: radius }),
    ...(hasLease ? [svg('circle', { class: 'lease', cx: x, cy: y, r: radius + 8 })] : []),
    svg('title', {}, `mon.${name}`),
    svg('text', { class: `name${size}${more}`, x, y: y - 2 }, shownName),
    svg('text', { class: `small${more}`, x, y: y + 18 }, role),
    svg('text', { class: 'small label', x, y: labelY }, label),
  )
}

export const showPicture = (view: View): void => {
  const { monitors, links } = view
  const isCrowded = monitors.length > LABELLED_MAX
  const circles = monitors.map((one, i): Circle => ({
    name: one.name,
    role: one.role,
    hasLease: one.leaseMs > 0,
    label: isCrowded ? '' : one.role === 'outside' ? roleWords(one) : one.version,
    radius: isCrowded ? 36 : 44,
    centre: centreOf(i, monitors.length),
  }))
  const centre = (name: string): Point => circles.find((one) => one.name === name)?.centre ?? [0, 0]
  const drawLink = ({ between: [a, b], reach }: View['links'][number]): Element => {
    const [[x1, y1], [x2, y2]] = [centre(a), centre(b)]
    return svg('line', { class: `link ${reach}`, x1, y1, x2, y2 })
  }
  const down = links.filter(({ reach }) => reach === 'down').map(({ between }) => between.join(' and '))
  const label = `${headline(view)}. ${down.length === 0 ? 'All links that are known are up' : `Not connected: ${down.join('; ')}`}`
  const attributes = { class: 'picture', viewBox: `0 0 ${WIDTH} ${HEIGHT}`, role: 'img', 'aria-label': label }
  whenChanged('picture', [circles, links], () => [
    svg('svg', attributes, ...links.map(drawLink), ...circles.map(drawCircle)),
  ])
}
