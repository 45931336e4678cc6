/**
 * Lays out a minimal failing history: one lane per client, with requests ordered by their start and end. Distances show
 * order, not time.
 */
import type { ConsistencyTestRequest } from '#contract/consistency-test'

/** A request whose client is identified by number or name. */
export type DrawnRequest = Omit<ConsistencyTestRequest, 'client' | 'f'> & {
  readonly client: number | string
  readonly f: string
}

export const SIZES = { marginPx: 84, lanePx: 84, boxPx: 30, gapPx: 26, characterPx: 7.4, widthPxMin: 660 } as const

export type HistoryDimensions = Readonly<Record<'lanePx' | 'widthPxMin', number>>

export interface Box {
  readonly request: DrawnRequest
  readonly label: string
  readonly y: number
  left: number
  right: number
}

const middle = ({ left, right }: Box): number => (left + right) / 2
const hasRead = (read: DrawnRequest, write: DrawnRequest): boolean =>
  read.f === 'get' &&
  write.f === 'put' &&
  read.key === write.key &&
  write.values.some((value) => read.values.includes(value))

/**
 * Returns the path from the end of a write to the start of a read of its value. Within a lane it arches over the
 * requests between them.
 */
function arrow(write: Box, read: Box): string {
  const [leaves, enters] = [Math.sign(read.y - write.y) || -1, Math.sign(write.y - read.y) || -1]
  // If the two overlap, the arrow still points forward in time.
  const x0 = read.left < write.right ? write.left + 8 : write.right - 8
  const [y0, x1, y1] = [
    write.y + (leaves * SIZES.boxPx) / 2,
    Math.min(read.right, Math.max(read.left, x0) + 8),
    read.y + (enters * SIZES.boxPx) / 2,
  ]
  return `M${x0},${y0} C${x0},${y0 + leaves * 34} ${x1},${y1 + enters * 34} ${x1},${y1}`
}

export function layOutHistory(
  requests: readonly DrawnRequest[],
  labelOf: (request: DrawnRequest) => string,
  { lanePx, widthPxMin }: HistoryDimensions = SIZES,
) {
  const clients = [...new Set(requests.map(({ client }) => client))]
  const yOf = (client: DrawnRequest['client']): number => (clients.indexOf(client) + 0.55) * lanePx
  const boxes = requests.map((request): Box => ({
    request,
    label: labelOf(request),
    y: yOf(request.client),
    left: 0,
    right: 0,
  }))
  const events = boxes.flatMap(
    (box) =>
      [
        { box, side: 'left', atMs: box.request.fromMs },
        { box, side: 'right', atMs: box.request.untilMs },
      ] as const,
  )
  let x = 0
  for (const { box, side } of events.sort((one, other) => one.atMs - other.atMs)) {
    x = Math.max(x + SIZES.gapPx, side === 'right' ? box.left + (box.label.length + 4) * SIZES.characterPx : 0)
    box[side] = x
  }
  const widthPx = Math.max(widthPxMin, SIZES.marginPx + x + SIZES.gapPx)
  const stretched = (at: number): number => SIZES.marginPx + (at * (widthPx - SIZES.marginPx)) / (x + SIZES.gapPx)
  for (const box of boxes) [box.left, box.right] = [stretched(box.left), stretched(box.right)]
  return {
    widthPx,
    heightPx: clients.length * lanePx + 6,
    lanes: clients.map((client) => ({ client, y: yOf(client) })),
    boxes: boxes.map((box) => ({ ...box, x: middle(box) })),
    /** `step` is the index of the later of the arrow's two requests. */
    arrows: boxes.flatMap((read, to) =>
      boxes.flatMap((write, from) =>
        hasRead(read.request, write.request) ? [{ path: arrow(write, read), step: Math.max(from, to) }] : [],
      ),
    ),
  }
}
