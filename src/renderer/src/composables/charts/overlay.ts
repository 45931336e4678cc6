/** What is painted over the lines of a chart: marks of events, the moment of the time bar, the crosshair. */
import type { Chart } from 'chart.js'
import type { ChartMark } from './points'
import type { ChartColours } from './useThemeTokens'

export interface Overlay {
  readonly colours: ChartColours
  readonly marks: readonly ChartMark[]
  /** Where the crosshair stands, and where the time bar does. */
  readonly crosshairMs: number | null
  readonly momentMs: number | null
  /** Stands in the top left corner of a chart without axes; null if it has axes. */
  readonly scaleText: string | null
}

const TEXT = { sizePx: 11, gapPx: 4 } as const
const DASHES = { lost: [], risk: [6, 2], plain: [2, 3] } as const

export function paintOverlay({ scales, chartArea: { top, bottom, left, right }, ctx: context }: Chart<'line'>, { colours, marks, crosshairMs, momentMs, scaleText }: Overlay): void {
  const taken: (readonly [number, number])[] = []
  /** Returns where the line stands; null if outside the chart. */
  const line = (atMs: number | null, colour: string, dash: readonly number[]): number | null => {
    const place = atMs === null ? undefined : scales['x']?.getPixelForValue(atMs)
    if (place === undefined || place < left || place > right) return null
    Object.assign(context, { strokeStyle: colour, lineWidth: 1 })
    context.setLineDash([...dash])
    context.beginPath()
    context.moveTo(Math.floor(place) + 0.5, top)
    context.lineTo(Math.floor(place) + 0.5, bottom)
    context.stroke()
    return place
  }
  /** Writes right of a place, else left of it, else not at all: texts never overlap. */
  const write = (text: string, place: number, colour: string): void => {
    const width = context.measureText(text).width + 2 * TEXT.gapPx
    const start = [place, place - width].find((at) => at >= left && at + width <= right && taken.every(([from, to]) => at >= to || at + width <= from))
    if (start === undefined) return
    taken.push([start, start + width])
    Object.assign(context, { fillStyle: colour, strokeStyle: colours.ground, lineWidth: 3, lineJoin: 'round' })
    context.setLineDash([])
    context.strokeText(text, start + TEXT.gapPx, top + TEXT.gapPx)
    context.fillText(text, start + TEXT.gapPx, top + TEXT.gapPx)
  }
  context.save()
  Object.assign(context, { font: `${TEXT.sizePx}px ${colours.font}`, textBaseline: 'top', textAlign: 'left' })
  const placed = marks.map(({ atMs, label, tone = 'plain' }) => ({ label, colour: colours.tones[tone], place: line(atMs, colours.tones[tone], DASHES[tone]) }))
  if (scaleText !== null) write(scaleText, left, colours.text)
  for (const { label, place, colour } of placed) if (label !== undefined && place !== null) write(label, place, colour)
  line(momentMs, colours.moment, [])
  line(crosshairMs, colours.strong, [3, 3])
  context.restore()
}
