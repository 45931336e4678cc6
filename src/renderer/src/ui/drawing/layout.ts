/**
 * A position in a layout. Layouts are pure and stable: the same members in the same viewport get the same positions,
 * whoever leads. Only a chain is laid out in replication order.
 */

export interface Point {
  readonly x: number
  readonly y: number
}

export interface LayoutNode {
  readonly id: string
  /** A failure domain; its members are placed together. */
  readonly domain?: string | undefined
  readonly fedBy?: string | undefined
  readonly isHead?: boolean
}

export interface Region {
  readonly domain: string
  readonly nodeIds: readonly string[]
  /** Convex hull of the members' positions, which encloses them when drawn with a wide round stroke. */
  readonly outline: readonly Point[]
  readonly label: Point
}

export interface Layout {
  readonly kind: 'ring' | 'chain' | 'blocks'
  /** Size of the layout, in its own pixels. */
  readonly width: number
  readonly height: number
  readonly points: ReadonlyMap<string, Point>
  readonly regions: readonly Region[]
}

export interface Size {
  readonly width: number
  readonly height: number
}

/** Up to this many members are placed on a ring, with every link drawn. */
export const RING_NODES_MAX = 9
/**
 * Up to this size members and links are SVG elements; larger clusters use a canvas, with links between domains bundled.
 */
export const SVG_NODES_MAX = 40
export const SVG_LINKS_MAX = 320

export function drawingKindOf(nodes: number, links: number): 'svg' | 'canvas' {
  return nodes <= RING_NODES_MAX || (nodes <= SVG_NODES_MAX && links <= SVG_LINKS_MAX) ? 'svg' : 'canvas'
}

const RING_MARGIN_X = 96
/** In a narrow viewport the margin shrinks before the members get too close. */
const RING_MARGIN_SHARE = 0.16
const RING_MARGIN_Y = 72
const RING_MARGIN_Y_WITH_DOMAINS = 98
/** Distance from a member to its domain's label. */
const DOMAIN_LABEL_OFFSET_PX = 76
/** On a much wider ring, neighbours at its ends become unreadable. */
const RING_ASPECT_MAX = 1.75
/** Below this height the ring fills the space between its members' tops and labels, and may be flatter. */
const LOW_VIEWPORT_PX = 330
const LOW_MARGIN = { top: 42, bottom: 66 } as const
const LOW_RING_ASPECT_MAX = 4
/** Members closer than this in both directions overlap. */
const MEMBER_BOX = { width: 104, height: 92 } as const
/** Distance from a member's centre to the edge of its labels. */
const MEMBER_EXTENT = { side: 60, above: 40, below: 64 } as const
/** A viewport too small for its members is laid out larger and scaled down, by at most this factor. */
const ENLARGED_MAX = 6
const ENLARGED_STEP = 1.12
/** How far the middle of a chain sags below its ends, and how far other members are placed above them. */
const CHAIN = { marginPx: 76, sagPx: 84, risePx: 170 } as const

export function layoutOf(nodes: readonly LayoutNode[], viewport: Size, cell = 104): Layout {
  const isChain = nodes.some(({ isHead }) => isHead)
  if (nodes.length > RING_NODES_MAX && !isChain) return blockLayout(nodes, viewport, cell)
  const place = isChain ? chainLayout : ringLayout
  let layout = place(nodes, viewport)
  for (let by = ENLARGED_STEP; isCrowded(layout) && by <= ENLARGED_MAX; by *= ENLARGED_STEP) {
    layout = place(nodes, { width: Math.round(viewport.width * by), height: Math.round(viewport.height * by) })
  }
  return layout
}

/** Returns whether a member or its labels would leave the viewport or overlap another member. */
function isCrowded({ points, width, height }: Layout): boolean {
  const positions = [...points.values()]
  if (
    positions.some(
      ({ x, y }) =>
        x < MEMBER_EXTENT.side ||
        x > width - MEMBER_EXTENT.side ||
        y < MEMBER_EXTENT.above ||
        y > height - MEMBER_EXTENT.below,
    )
  )
    return true
  return positions.some((one, index) =>
    positions
      .slice(index + 1)
      .some((other) => Math.abs(one.x - other.x) < MEMBER_BOX.width && Math.abs(one.y - other.y) < MEMBER_BOX.height),
  )
}

/** Groups members by domain, otherwise preserving their order. */
export function byDomain<N extends LayoutNode>(
  nodes: readonly N[],
): readonly { readonly domain: string | undefined; readonly nodes: readonly N[] }[] {
  const groups = new Map<string | undefined, N[]>()
  for (const node of nodes) {
    const group = groups.get(node.domain)
    if (group) group.push(node)
    else groups.set(node.domain, [node])
  }
  return [...groups].map(([domain, members]) => ({ domain, nodes: members }))
}

export function ringLayout(nodes: readonly LayoutNode[], viewport: Size): Layout {
  const hasDomains = nodes.some((node) => node.domain !== undefined)
  const ordered = byDomain(nodes).flatMap((group) => group.nodes)
  // Two members are side by side; more start at the top and go clockwise. In a low viewport four use two rows, not
  // three.
  const start =
    ordered.length === 2
      ? Math.PI
      : ordered.length === 4 && viewport.height < LOW_VIEWPORT_PX
        ? -0.75 * Math.PI
        : -Math.PI / 2
  const directions = ordered
    .map((_, index) => start + (index * 2 * Math.PI) / ordered.length)
    .map((angle) => ({ x: Math.cos(angle), y: Math.sin(angle) }))
  const { centre, rx, ry } = ringIn(viewport, hasDomains, directions)
  const points = new Map<string, Point>()
  ordered.forEach((node, index) => {
    const direction = ordered.length === 1 ? { x: 0, y: 0 } : (directions[index] ?? { x: 0, y: 0 })
    points.set(node.id, { x: round(centre.x + rx * direction.x), y: round(centre.y + ry * direction.y) })
  })
  // A domain's label goes outside its region, away from the centre, and is clamped to the viewport.
  const outside = (positions: readonly Point[]): Point => {
    const middle = positions[Math.floor((positions.length - 1) / 2)] ?? centre
    const length = Math.max(1, Math.hypot(middle.x - centre.x, middle.y - centre.y))
    const x = middle.x + ((middle.x - centre.x) / length) * DOMAIN_LABEL_OFFSET_PX
    const y = middle.y + ((middle.y - centre.y) / length) * DOMAIN_LABEL_OFFSET_PX
    return {
      x: round(Math.min(viewport.width - 40, Math.max(40, x))),
      y: round(Math.min(viewport.height - 8, Math.max(14, y))),
    }
  }
  return {
    kind: 'ring',
    width: viewport.width,
    height: viewport.height,
    points,
    regions: regionsOf(nodes, points, outside),
  }
}

function ringIn(
  viewport: Size,
  hasDomains: boolean,
  directions: readonly Point[],
): { readonly centre: Point; readonly rx: number; readonly ry: number } {
  const isLow = !hasDomains && viewport.height < LOW_VIEWPORT_PX && directions.length > 2
  const [top, bottom] = isLow
    ? [Math.min(...directions.map(({ y }) => y)), Math.max(...directions.map(({ y }) => y))]
    : [-1, 1]
  const margin = hasDomains ? RING_MARGIN_Y_WITH_DOMAINS : RING_MARGIN_Y
  const ry = Math.max(
    40,
    isLow ? (viewport.height - LOW_MARGIN.top - LOW_MARGIN.bottom) / (bottom - top) : viewport.height / 2 - margin,
  )
  const rx = Math.max(
    60,
    Math.min(
      viewport.width / 2 - Math.min(RING_MARGIN_X, Math.max(60, viewport.width * RING_MARGIN_SHARE)),
      ry * (isLow ? LOW_RING_ASPECT_MAX : RING_ASPECT_MAX),
    ),
  )
  return { centre: { x: viewport.width / 2, y: isLow ? LOW_MARGIN.top - top * ry : viewport.height / 2 }, rx, ry }
}

/** Returns the members of a chain from head to tail; empty if there is no chain. */
export function chainOf(nodes: readonly LayoutNode[]): readonly string[] {
  const chain = new Set(nodes.filter(({ isHead }) => isHead).map(({ id }) => id))
  for (const sender of chain) for (const { id, fedBy } of nodes) if (fedBy === sender) chain.add(id)
  return [...chain]
}

/**
 * Lays out a chain as a sagging curve from left to right, so that no link crosses a member. Other members go above it.
 */
function chainLayout(nodes: readonly LayoutNode[], { width, height }: Size): Layout {
  const chain = chainOf(nodes)
  const others = nodes.map(({ id }) => id).filter((id) => !chain.includes(id))
  const free = Math.max(0, height - LOW_MARGIN.top - LOW_MARGIN.bottom)
  const [sag, rise] = [
    chain.length > 2 ? Math.min(CHAIN.sagPx, free * 0.35) : 0,
    others.length > 0 ? Math.min(CHAIN.risePx, free * 0.65) : 0,
  ]
  const endsY = LOW_MARGIN.top + (free - sag + rise) / 2
  const at = (share: number, y: number): Point => ({
    x: round(CHAIN.marginPx + share * (width - 2 * CHAIN.marginPx)),
    y: round(y),
  })
  const bow = (share: number): number => 4 * share * (1 - share)
  const hanging = (share: number): Point => at(share, endsY + sag * bow(share))
  const arching = (share: number): Point => at(share, endsY - rise * bow(share))
  const points = new Map([
    ...chain.map((id, i) => [id, hanging(i / Math.max(1, chain.length - 1))] as const),
    ...others.map((id, i) => [id, arching((i + 1) / (others.length + 1))] as const),
  ])
  // Members of one domain need not be neighbours, so each gets its own region.
  const regions = nodes.flatMap((node) =>
    regionsOf([node], points, ([place = at(0, 0)]) => ({
      x: place.x,
      y: Math.max(0, place.y - DOMAIN_LABEL_OFFSET_PX),
    })),
  )
  return { kind: 'chain', width, height, points, regions }
}

interface Block {
  readonly nodes: readonly LayoutNode[]
  readonly columns: number
  readonly width: number
  readonly height: number
}

/** Lays out one grid block per domain, with the number of blocks per row that fills the viewport best. */
export function blockLayout(nodes: readonly LayoutNode[], viewport: Size, cell: number): Layout {
  const groups = byDomain(nodes)
  const aspect = groups.length > 1 ? 1.4 : Math.max(0.5, Math.min(3, viewport.width / Math.max(1, viewport.height)))
  const blocks = groups.map((group): Block => {
    const columns = Math.max(1, Math.ceil(Math.sqrt(group.nodes.length * aspect)))
    return {
      nodes: group.nodes,
      columns,
      width: columns * cell,
      height: Math.ceil(group.nodes.length / columns) * cell,
    }
  })
  const scaleOf = (layout: Pick<Layout, 'width' | 'height'>): number =>
    Math.min(viewport.width / layout.width, viewport.height / layout.height)
  // With many blocks, similar counts give similar layouts, so a few candidates suffice.
  const rows = [1, 2, 3, 4, 5, 6, 8, 10, 12, 16, 24, 32].filter((perRow) => perRow <= Math.max(1, blocks.length))
  const candidates = rows.map((perRow) => arrange(blocks, perRow, cell))
  const best = candidates.reduce((one, other) => (scaleOf(other) > scaleOf(one) ? other : one))
  return {
    kind: 'blocks',
    ...best,
    regions: regionsOf(nodes, best.points, (positions) => ({
      x: Math.min(...positions.map((place) => place.x)),
      y: Math.min(...positions.map((place) => place.y)) - cell * 0.72,
    })),
  }
}

/** Leaves space for a domain's label between the blocks. */
const GAP_PX_MIN = 44

function arrange(blocks: readonly Block[], perRow: number, cell: number): Pick<Layout, 'width' | 'height' | 'points'> {
  const gap = Math.max(cell * 0.9, GAP_PX_MIN)
  const points = new Map<string, Point>()
  let [x, y, rowHeight, width] = [gap, gap, 0, 0]
  blocks.forEach((block, at) => {
    if (at > 0 && at % perRow === 0) [x, y, rowHeight] = [gap, y + rowHeight + gap, 0]
    block.nodes.forEach((node, index) => {
      points.set(node.id, {
        x: x + ((index % block.columns) + 0.5) * cell,
        y: y + (Math.floor(index / block.columns) + 0.5) * cell,
      })
    })
    x += block.width + gap
    width = Math.max(width, x)
    rowHeight = Math.max(rowHeight, block.height)
  })
  return { width, height: y + rowHeight + gap, points }
}

function regionsOf(
  nodes: readonly LayoutNode[],
  points: ReadonlyMap<string, Point>,
  labelAt: (positions: readonly Point[]) => Point,
): readonly Region[] {
  const regions: Region[] = []
  for (const group of byDomain(nodes)) {
    if (group.domain === undefined) continue
    const positions = group.nodes.map((node) => points.get(node.id)).filter((point) => point !== undefined)
    regions.push({
      domain: group.domain,
      nodeIds: group.nodes.map((node) => node.id),
      outline: hullOf(positions),
      label: labelAt(positions),
    })
  }
  return regions
}

/** The convex hull by Andrew's monotone chain. */
export function hullOf(points: readonly Point[]): readonly Point[] {
  if (points.length < 3) return points
  const sorted = [...points].sort((a, b) => a.x - b.x || a.y - b.y)
  const half = (sequence: readonly Point[]): Point[] => {
    const chain: Point[] = []
    for (const point of sequence) {
      for (;;) {
        const [before, last] = [chain.at(-2), chain.at(-1)]
        if (!before || !last || turn(before, last, point) > 0) break
        chain.pop()
      }
      chain.push(point)
    }
    return chain.slice(0, -1)
  }
  return [...half(sorted), ...half(sorted.reverse())]
}

/** Positive where c lies left of the line from a to b (with y pointing up). */
const turn = (a: Point, b: Point, c: Point): number => (b.x - a.x) * (c.y - a.y) - (b.y - a.y) * (c.x - a.x)

/** Returns the members on either side of a line; null if all are on one side. */
export function sidesOf(
  points: ReadonlyMap<string, Point>,
  a: Point,
  b: Point,
): readonly [readonly string[], readonly string[]] | null {
  const [left, right]: [string[], string[]] = [[], []]
  for (const [id, point] of points) (turn(a, b, point) >= 0 ? left : right).push(id)
  return left.length > 0 && right.length > 0 ? [left, right] : null
}

export type Direction = 'left' | 'right' | 'up' | 'down'

/** Returns the nearest member in a direction, for the arrow keys; `from` if there is none. */
export function nextInDirection(points: ReadonlyMap<string, Point>, from: string, direction: Direction): string {
  const origin = points.get(from)
  if (!origin) return from
  let best = from
  let bestCost = Infinity
  for (const [id, point] of points) {
    const [dx, dy] = [point.x - origin.x, point.y - origin.y]
    const along = direction === 'left' ? -dx : direction === 'right' ? dx : direction === 'up' ? -dy : dy
    const across = direction === 'left' || direction === 'right' ? Math.abs(dy) : Math.abs(dx)
    if (id === from || along <= 0.5 || across > along * 3) continue
    const cost = along + across * 2
    if (cost < bestCost) [best, bestCost] = [id, cost]
  }
  return best
}

/** Returns the member within `reach` of a point, or null. `reach` is in layout pixels. */
export function nodeAt(points: ReadonlyMap<string, Point>, place: Point, reach: number): string | null {
  let best: string | null = null
  let bestSquare = reach * reach
  for (const [id, point] of points) {
    const square = (point.x - place.x) ** 2 + (point.y - place.y) ** 2
    if (square <= bestSquare) [best, bestSquare] = [id, square]
  }
  return best
}

export interface HalfLine {
  readonly start: Point
  readonly end: Point
  /** Position and anchor of the label, beside the line and clear of it. */
  readonly label: Point
  readonly anchor: 'start' | 'middle' | 'end'
  /** Unit vector from the line towards its label. */
  readonly normal: Point
}

const LABEL_AT_SHARE = 0.58
const LABEL_OFFSET_PX = { beside: 8, above: 9, below: 17 } as const

/**
 * Returns the sender's half of a link: from the sender's edge to just before the middle. Its label goes on the side
 * away from `centre`.
 */
export function halfLine(
  from: Point,
  to: Point,
  nodeRadius: number,
  centre: Point,
  labelAtShare = LABEL_AT_SHARE,
): HalfLine {
  const length = Math.max(1, Math.hypot(to.x - from.x, to.y - from.y))
  const unit = { x: (to.x - from.x) / length, y: (to.y - from.y) / length }
  const outward = -unit.y * ((from.x + to.x) / 2 - centre.x) + unit.x * ((from.y + to.y) / 2 - centre.y) >= 0 ? 1 : -1
  const normal = { x: -unit.y * outward, y: unit.x * outward }
  const at = (distance: number, aside = 0): Point => ({
    x: round(from.x + unit.x * distance + normal.x * aside),
    y: round(from.y + unit.y * distance + normal.y * aside),
  })
  const reach = Math.max(nodeRadius, length / 2 - 3)
  const anchor = normal.x > 0.4 ? 'start' : normal.x < -0.4 ? 'end' : 'middle'
  const aside =
    anchor !== 'middle' ? LABEL_OFFSET_PX.beside : normal.y < 0 ? LABEL_OFFSET_PX.above : LABEL_OFFSET_PX.below
  return {
    start: at(nodeRadius),
    end: at(reach),
    label: at(nodeRadius + (reach - nodeRadius) * labelAtShare, aside),
    anchor,
    normal,
  }
}

const round = (value: number): number => Math.round(value * 10) / 10
