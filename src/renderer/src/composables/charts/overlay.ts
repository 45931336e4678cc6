/** Elements drawn over a chart's lines: the selection, event marks, the time bar's position and the crosshair. */
import type { Chart } from 'chart.js'
import type { TimeInterval } from '#contract/prometheus'
import { BACKFILL_SOURCE } from './prometheus-backfill'
import type { ChartMark } from './points'
import type { TimeRange } from './range'
import type { ChartColours } from './useThemeTokens'

export interface Overlay {
  readonly colours: ChartColours
  readonly marks: readonly ChartMark[]
  /** Time ranges that are shaded and labelled as Prometheus data. */
  readonly borrowed?: readonly TimeInterval[]
  readonly selection?: TimeRange | null
  /** Positions of the crosshair and of the time bar. */
  readonly crosshairMs: number | null
  readonly momentMs: number | null
  /** Shown in the top left corner of a chart without axes; null if it has axes. */
  readonly scaleText: string | null
}

const TEXT = { sizePx: 11, gapPx: 4, lettersMin: 10 } as const
/** A mark without a label is a tick at the top, which covers no data. */
const TICK_PX = 7
const SHADE_OPACITY = 0.1
const DASHES = { lost: [], risk: [6, 2], plain: [2, 3] } as const

export function paintOverlay(
  { scales, chartArea: { top, bottom, left, right }, ctx: context }: Chart<'line'>,
  { colours, marks, borrowed = [], selection, crosshairMs, momentMs, scaleText }: Overlay,
): void {
  const texts: { readonly text: string; readonly colour: string; readonly from: number; readonly to: number }[] = []
  const pixelOf = (atMs: number | null): number =>
    (atMs === null ? undefined : scales['x']?.getPixelForValue(atMs)) ?? -Infinity
  const widthOf = (text: string): number => context.measureText(text).width + 2 * TEXT.gapPx
  /** Draws a vertical line, starting below any label that it would cross. */
  const line = (place: number, colour: string, dash: readonly number[], end = bottom): void => {
    if (place < left || place > right) return
    Object.assign(context, { strokeStyle: colour, lineWidth: 1 })
    context.setLineDash([...dash])
    context.beginPath()
    context.moveTo(
      Math.floor(place) + 0.5,
      texts.some(({ from, to }) => place > from && place < to) ? top + TEXT.sizePx + 1.5 * TEXT.gapPx : top,
    )
    context.lineTo(Math.floor(place) + 0.5, end)
    context.stroke()
  }
  context.save()
  Object.assign(context, { font: `${TEXT.sizePx}px ${colours.font}`, textBaseline: 'top', textAlign: 'left' })
  for (const { fromMs, toMs } of borrowed) {
    const [from, to] = [Math.max(left, pixelOf(fromMs)), Math.min(right, pixelOf(toMs))]
    Object.assign(context, { fillStyle: colours.text, globalAlpha: SHADE_OPACITY })
    context.fillRect(from, top, Math.max(0, to - from), bottom - top)
    context.globalAlpha = 1
    if (to - from >= widthOf(BACKFILL_SOURCE))
      context.fillText(BACKFILL_SOURCE, to - widthOf(BACKFILL_SOURCE) + TEXT.gapPx, bottom - TEXT.sizePx - TEXT.gapPx)
  }
  if (selection) {
    const [from, to] = [Math.max(left, pixelOf(selection.fromMs)), Math.min(right, pixelOf(selection.toMs))]
    Object.assign(context, { fillStyle: colours.tones.leader, globalAlpha: SHADE_OPACITY })
    context.fillRect(from, top, Math.max(0, to - from), bottom - top)
    context.globalAlpha = 1
    for (const edgeMs of [selection.fromMs, selection.toMs]) line(pixelOf(edgeMs), colours.tones.leader, [])
  }
  const placed = marks
    .map(({ atMs, label, tone = 'plain' }) => ({ label, tone, place: pixelOf(atMs) }))
    .filter(({ place }) => place >= left && place <= right)
    .sort((one, other) => one.place - other.place)
  if (scaleText !== null)
    texts.push({ text: scaleText, colour: colours.text, from: left, to: left + widthOf(scaleText) })
  // A label goes right of its mark, truncated before the next label. Only the last one may go left.
  const labelled = placed.filter(({ label }) => label !== undefined)
  for (const [at, { label = '', tone, place }] of labelled.entries()) {
    const [freeFrom, next] = [texts.at(-1)?.to ?? left, labelled[at + 1]?.place]
    const isLeft = next === undefined && place + widthOf(label) > right && place - freeFrom > right - place
    const text = truncateToFit(
      label,
      (tried) => widthOf(tried) <= (isLeft ? place - freeFrom : (next ?? right) - place),
    )
    if (text !== null && place >= freeFrom)
      texts.push({
        text,
        colour: colours.tones[tone],
        from: isLeft ? place - widthOf(text) : place,
        to: isLeft ? place : place + widthOf(text),
      })
  }
  for (const { place, tone, label } of placed)
    if (label === undefined && scaleText === null) line(place, colours.tones[tone], [], top + TICK_PX)
    else line(place, colours.tones[tone], DASHES[tone])
  line(pixelOf(momentMs), colours.moment, [])
  line(pixelOf(crosshairMs), colours.strong, [3, 3])
  context.setLineDash([])
  for (const { text, colour, from } of texts) {
    Object.assign(context, { fillStyle: colour, strokeStyle: colours.ground, lineWidth: 3, lineJoin: 'round' })
    context.strokeText(text, from + TEXT.gapPx, top + TEXT.gapPx)
    context.fillText(text, from + TEXT.gapPx, top + TEXT.gapPx)
  }
  context.restore()
}

/** Truncates a text to fit; null if too little remains to be readable. */
function truncateToFit(text: string, fits: (text: string) => boolean): string | null {
  if (fits(text)) return text
  let best: string | null = null
  for (let length = TEXT.lettersMin; length < text.length && fits(`${text.slice(0, length)}…`); length++)
    best = `${text.slice(0, length).trimEnd()}…`
  return best
}
