/** What is painted over the lines of a chart: marks of events, the moment of the time bar, the crosshair. */
import type { Chart } from 'chart.js'
import type { Stretch } from '../../../../contract/prometheus'
import { LENDER } from './borrowed'
import type { ChartMark } from './points'
import type { ChartColours } from './useThemeTokens'

export interface Overlay {
  readonly colours: ChartColours
  readonly marks: readonly ChartMark[]
  /** These are shaded, and named as the data of Prometheus. */
  readonly borrowed?: readonly Stretch[]
  /** Where the crosshair stands, and where the time bar does. */
  readonly crosshairMs: number | null
  readonly momentMs: number | null
  /** Stands in the top left corner of a chart without axes; null if it has axes. */
  readonly scaleText: string | null
}

const TEXT = { sizePx: 11, gapPx: 4, lettersMin: 10 } as const
const SHADE_OPACITY = 0.1
const DASHES = { lost: [], risk: [6, 2], plain: [2, 3] } as const

export function paintOverlay(
  { scales, chartArea: { top, bottom, left, right }, ctx: context }: Chart<'line'>,
  { colours, marks, borrowed = [], crosshairMs, momentMs, scaleText }: Overlay,
): void {
  const texts: { readonly text: string; readonly colour: string; readonly from: number; readonly to: number }[] = []
  const placeOf = (atMs: number | null): number =>
    (atMs === null ? undefined : scales['x']?.getPixelForValue(atMs)) ?? -Infinity
  const widthOf = (text: string): number => context.measureText(text).width + 2 * TEXT.gapPx
  /** A line begins below a text that is in its way. */
  const line = (place: number, colour: string, dash: readonly number[]): void => {
    if (place < left || place > right) return
    Object.assign(context, { strokeStyle: colour, lineWidth: 1 })
    context.setLineDash([...dash])
    context.beginPath()
    context.moveTo(
      Math.floor(place) + 0.5,
      texts.some(({ from, to }) => place > from && place < to) ? top + TEXT.sizePx + 1.5 * TEXT.gapPx : top,
    )
    context.lineTo(Math.floor(place) + 0.5, bottom)
    context.stroke()
  }
  context.save()
  Object.assign(context, { font: `${TEXT.sizePx}px ${colours.font}`, textBaseline: 'top', textAlign: 'left' })
  for (const { fromMs, toMs } of borrowed) {
    const [from, to] = [Math.max(left, placeOf(fromMs)), Math.min(right, placeOf(toMs))]
    Object.assign(context, { fillStyle: colours.text, globalAlpha: SHADE_OPACITY })
    context.fillRect(from, top, Math.max(0, to - from), bottom - top)
    context.globalAlpha = 1
    if (to - from >= widthOf(LENDER))
      context.fillText(LENDER, to - widthOf(LENDER) + TEXT.gapPx, bottom - TEXT.sizePx - TEXT.gapPx)
  }
  const placed = marks
    .map(({ atMs, label, tone = 'plain' }) => ({ label, tone, place: placeOf(atMs) }))
    .filter(({ place }) => place >= left && place <= right)
    .sort((one, other) => one.place - other.place)
  if (scaleText !== null)
    texts.push({ text: scaleText, colour: colours.text, from: left, to: left + widthOf(scaleText) })
  // A label stands right of its mark, shortened to end before the next label. Only the last one may stand left.
  const labelled = placed.filter(({ label }) => label !== undefined)
  for (const [at, { label = '', tone, place }] of labelled.entries()) {
    const [freeFrom, next] = [texts.at(-1)?.to ?? left, labelled[at + 1]?.place]
    const isLeft = next === undefined && place + widthOf(label) > right && place - freeFrom > right - place
    const text = shortened(label, (tried) => widthOf(tried) <= (isLeft ? place - freeFrom : (next ?? right) - place))
    if (text !== null && place >= freeFrom)
      texts.push({
        text,
        colour: colours.tones[tone],
        from: isLeft ? place - widthOf(text) : place,
        to: isLeft ? place : place + widthOf(text),
      })
  }
  for (const { place, tone } of placed) line(place, colours.tones[tone], DASHES[tone])
  line(placeOf(momentMs), colours.moment, [])
  line(placeOf(crosshairMs), colours.strong, [3, 3])
  context.setLineDash([])
  for (const { text, colour, from } of texts) {
    Object.assign(context, { fillStyle: colour, strokeStyle: colours.ground, lineWidth: 3, lineJoin: 'round' })
    context.strokeText(text, from + TEXT.gapPx, top + TEXT.gapPx)
    context.fillText(text, from + TEXT.gapPx, top + TEXT.gapPx)
  }
  context.restore()
}

/** Returns as much of a text as fits; null if that is too little to read. */
function shortened(text: string, fits: (text: string) => boolean): string | null {
  if (fits(text)) return text
  let best: string | null = null
  for (let length = TEXT.lettersMin; length < text.length && fits(`${text.slice(0, length)}…`); length++)
    best = `${text.slice(0, length).trimEnd()}…`
  return best
}
