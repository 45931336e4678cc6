/** The geometry of the ring. Slots run clockwise from the top, and each group has a lane. The centre is at 0, 0. */
import { knownOr } from '../../../../core/observation'
import { hasStopped, isMoveOver, type ShardGroup, type ShardMove } from '../../../../core/observe'
import { SLOTS, slotsIn } from '../../../../core/shards'

export type RingGroup = Pick<ShardGroup, 'id' | 'slots' | 'state'>
export type RingMove = Pick<ShardMove, 'slots' | 'from' | 'to' | 'state'> &
  Partial<Pick<ShardMove, 'copiedBytes' | 'totalBytes'>>

export const RING = { half: 300, outer: 256, depthMax: 108, pitchMax: 24, lanesMax: 8 } as const
/** The ring is open at the top, where the lanes have their names. In radians, on each side. */
const OPENING = 0.13

export interface Lane {
  /** Null: all groups that have no lane of their own. */
  readonly group: number | null
  readonly outer: number
  readonly inner: number
}

export interface Arc {
  readonly group: number
  /**
   * owns · stopped and unknown: owns, and takes or may take no writes · leaves and comes: will move · moves: moves now
   * · awaited: its place at the target.
   */
  readonly kind: 'owns' | 'stopped' | 'unknown' | 'leaves' | 'comes' | 'moves' | 'awaited'
  readonly path: string
}

const angleOf = (slot: number): number => OPENING + (slot / SLOTS) * 2 * (Math.PI - OPENING)

export const pointAt = (slot: number, radius: number): { x: number; y: number } => ({
  x: Math.round(100 * radius * Math.sin(angleOf(slot))) / 100,
  y: Math.round(-100 * radius * Math.cos(angleOf(slot))) / 100,
})

/** Returns null in the opening. */
export function slotAt(x: number, y: number): number | null {
  const slot = Math.floor(
    ((((Math.atan2(x, -y) + 2 * Math.PI) % (2 * Math.PI)) - OPENING) / (2 * (Math.PI - OPENING))) * SLOTS,
  )
  return slot >= 0 && slot < SLOTS ? slot : null
}

/** The outline of the slots from `first` to before `end` in one lane. */
export function pathOf({ outer, inner }: Lane, first: number, end: number): string {
  const at = (slot: number, radius: number): string => Object.values(pointAt(slot, radius)).join(' ')
  const large = Number(angleOf(end) - angleOf(first) > Math.PI)
  return `M${at(first, outer)}A${outer} ${outer} 0 ${large} 1 ${at(end, outer)}L${at(end, inner)}A${inner} ${inner} 0 ${large} 0 ${at(first, inner)}Z`
}

/** Of too many groups only `chosen` has a lane of its own. */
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

/** How much of a move is copied, from 0 to 1. */
export function shareOf({ state, copiedBytes = 0, totalBytes = 0 }: RingMove): number {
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
    arc(group.id, hasStopped(group) ? 'stopped' : group.state === 'going' ? 'owns' : 'unknown', slotsIn(group.slots)),
  )
  return [
    ...owned,
    ...moves
      .filter((move) => !isMoveOver(move) && move.state !== 'taking-back')
      .flatMap((move) => {
        const slots = slotsIn(move.slots)
        const isStuck = groups.some((group) => group.id === move.from && hasStopped(group))
        if (move.state === 'waiting' || isStuck)
          return [...(isStuck ? [] : arc(move.from, 'leaves', slots)), ...arc(move.to, 'comes', slots)]
        return [
          ...(move.state === 'moving' ? arc(move.from, 'moves', slots) : []),
          ...arc(move.to, 'awaited', slots),
          ...arc(move.to, 'moves', slots.slice(0, Math.round(shareOf(move) * slots.length))),
        ]
      }),
  ]
}
