/** A group on the ring. Slots run clockwise from the top, each group has a lane, and the centre is at 0, 0. */
import { knownOr } from '#core/observation'
import { isGroupUnavailable, isMoveFinished, type ShardGroup, type ShardMove } from '#core/observe'
import { SLOTS, slotsIn } from '#core/observation/slots'

export type RingGroup = Pick<ShardGroup, 'id' | 'slots' | 'state'>
export type RingMove = Pick<ShardMove, 'slots' | 'from' | 'to' | 'state'> &
  Partial<Pick<ShardMove, 'copiedBytes' | 'totalBytes'>>

export const RING = { half: 300, outer: 256, depthMax: 108, pitchMax: 24, lanesMax: 8 } as const
/** Gap at the top of the ring for the lane labels, in radians on each side. */
const OPENING = 0.13

export interface Lane {
  /** Null for the lane shared by all groups without their own. */
  readonly group: number | null
  readonly outer: number
  readonly inner: number
}

export interface Arc {
  readonly group: number
  /**
   * `owns`: owned slots. `stopped`, `unknown`: owned by a group that accepts no writes, or may not. `leaves`, `comes`:
   * source and target of a pending move. `moves`: being moved. `awaited`: reserved at the target.
   */
  readonly kind: 'owns' | 'stopped' | 'unknown' | 'leaves' | 'comes' | 'moves' | 'awaited'
  readonly path: string
}

const angleOf = (slot: number): number => OPENING + (slot / SLOTS) * 2 * (Math.PI - OPENING)

export const pointAt = (slot: number, radius: number): { x: number; y: number } => ({
  x: Math.round(100 * radius * Math.sin(angleOf(slot))) / 100,
  y: Math.round(-100 * radius * Math.cos(angleOf(slot))) / 100,
})

/** Returns the slot at a point; null in the gap at the top. */
export function slotAt(x: number, y: number): number | null {
  const slot = Math.floor(
    ((((Math.atan2(x, -y) + 2 * Math.PI) % (2 * Math.PI)) - OPENING) / (2 * (Math.PI - OPENING))) * SLOTS,
  )
  return slot >= 0 && slot < SLOTS ? slot : null
}

/** Returns the outline of the slots from `first` up to but excluding `end` in one lane. */
export function pathOf({ outer, inner }: Lane, first: number, end: number): string {
  const at = (slot: number, radius: number): string => Object.values(pointAt(slot, radius)).join(' ')
  const large = Number(angleOf(end) - angleOf(first) > Math.PI)
  return `M${at(first, outer)}A${outer} ${outer} 0 ${large} 1 ${at(end, outer)}L${at(end, inner)}A${inner} ${inner} 0 ${large} 0 ${at(first, inner)}Z`
}

/** Returns the lanes. With more than `lanesMax` groups, only `chosen` gets its own. */
export function lanesOf(groups: readonly RingGroup[], chosen: number | null): Lane[] {
  const ids = groups.length > RING.lanesMax ? [chosen ?? groups[0]?.id ?? null, null] : groups.map(({ id }) => id)
  const pitch = Math.min(RING.pitchMax, RING.depthMax / ids.length)
  return ids.map((group, at) => ({ group, outer: RING.outer - at * pitch, inner: RING.outer - (at + 0.84) * pitch }))
}

export const laneOf = (lanes: readonly Lane[], group: number): Lane | undefined =>
  lanes.find((lane) => lane.group === group || lane.group === null)

function runsOf(slots: readonly number[]): [first: number, end: number][] {
  const runs: [number, number][] = []
  for (const slot of slots) {
    const last = runs.at(-1)
    if (last?.[1] === slot) last[1] += 1
    else runs.push([slot, slot + 1])
  }
  return runs
}

/** Returns the copied fraction of a move, from 0 to 1. */
export function moveProgressOf({ state, copiedBytes = 0, totalBytes = 0 }: RingMove): number {
  const total = knownOr(totalBytes, 0)
  return state === 'done' || state === 'ending'
    ? 1
    : state === 'moving' && total > 0
      ? Math.min(1, knownOr(copiedBytes, 0) / total)
      : 0
}

/** Later arcs are drawn over earlier ones. */
export function arcsOf(lanes: readonly Lane[], groups: readonly RingGroup[], moves: readonly RingMove[]): Arc[] {
  const arc = (group: number, kind: Arc['kind'], slots: readonly number[]): Arc[] => {
    const lane = laneOf(lanes, group)
    return lane === undefined || slots.length === 0
      ? []
      : [
          {
            group,
            kind,
            path: runsOf(slots)
              .map(([first, end]) => pathOf(lane, first, end))
              .join(''),
          },
        ]
  }
  const owned = groups.flatMap((group) =>
    arc(
      group.id,
      isGroupUnavailable(group) ? 'stopped' : group.state === 'going' ? 'owns' : 'unknown',
      slotsIn(group.slots),
    ),
  )
  return [
    ...owned,
    ...moves
      .filter((move) => !isMoveFinished(move) && move.state !== 'taking-back')
      .flatMap((move) => {
        const slots = slotsIn(move.slots)
        const isStuck = groups.some((group) => group.id === move.from && isGroupUnavailable(group))
        if (move.state === 'waiting' || isStuck)
          return [...(isStuck ? [] : arc(move.from, 'leaves', slots)), ...arc(move.to, 'comes', slots)]
        return [
          ...(move.state === 'moving' ? arc(move.from, 'moves', slots) : []),
          ...arc(move.to, 'awaited', slots),
          ...arc(move.to, 'moves', slots.slice(0, Math.round(moveProgressOf(move) * slots.length))),
        ]
      }),
  ]
}
