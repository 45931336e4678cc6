/** The tray's icons. Each state has a shape of its own, in a colour that shows on light and dark panels. */
import type { Badge } from '#contract/host'

export const ICON_PIXELS = 32
/** Within a pixel, for smooth edges. */
const SAMPLES = [0.17, 0.5, 0.83]
const [RED, AMBER, GREEN, GREY] = [0xe5484d, 0xd98a00, 0x30a46c, 0x8b8d98]

const { abs, hypot, max } = Math
/** Both coordinates run from -1 to 1, and y downward. */
type Shape = (x: number, y: number) => boolean
const square: Shape = (x, y) => max(abs(x), abs(y)) < 0.82

const ICONS: Readonly<Record<Badge['worst'], readonly [rgb: number, Shape]>> = {
  down: [RED, (x, y) => square(x, y) && (abs(abs(x) - abs(y)) > 0.18 || abs(x) + abs(y) > 0.95)],
  'partly-down': [RED, (x, y) => square(x, y) && (y > 0 || !square(1.4 * x, 1.4 * y))],
  'at-risk': [AMBER, (x, y) => y < 0.8 && 1.75 * abs(x) < y + 0.9],
  degraded: [AMBER, (x, y) => abs(x) + abs(y) < 0.95],
  healthy: [GREEN, (x, y) => abs(x) < 0.8 && abs(y) + 0.58 * abs(x) < 0.92],
  stopped: [GREY, square],
  unknown: [GREY, (x, y) => abs(hypot(x, y) - 0.7) < 0.15],
}

/** Returns premultiplied BGRA. */
export function iconBitmap(state: Badge['worst']): Buffer {
  const [rgb, contains] = ICONS[state]
  const samplesOf = (pixel: number): number[] => SAMPLES.map((offset) => (2 * (pixel + offset)) / ICON_PIXELS - 1)
  const pixels = Array.from({ length: ICON_PIXELS ** 2 }, (_, at) => {
    const [xs, ys] = [samplesOf(at % ICON_PIXELS), samplesOf(Math.floor(at / ICON_PIXELS))]
    const alpha = xs.flatMap((x) => ys.filter((y) => contains(x, y))).length / SAMPLES.length ** 2
    return [rgb & 255, (rgb >> 8) & 255, rgb >> 16, 255].map((channel) => channel * alpha)
  })
  return Buffer.from(pixels.flat())
}
