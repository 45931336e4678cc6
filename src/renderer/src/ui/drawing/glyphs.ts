/** The appearance of a member. Glyphs differ by shape; colour is only redundant. */
import { EPOCH_HUES, epochColour } from '../epoch'

export type Glyph =
  | 'leader'
  | 'deposed'
  | 'follower'
  | 'candidate'
  | 'learner'
  | 'observer'
  | 'witness'
  | 'watcher'
  | 'primary'
  | 'standby'
  | 'replica'
  | 'byzantine'
  | 'down'
  | 'paused'
  | 'stopped'
  | 'unknown'

export interface DrawingNode {
  readonly id: string
  readonly name: string
  readonly glyph: Glyph
  /** Label of the role. */
  readonly roleText: string
  /** Short epoch label, such as "T7"; null if unknown. */
  readonly epochText: string | null
  readonly epoch: bigint | null
  readonly stale: boolean
  /** It responds, but has the fault that `roleText` names. */
  readonly isFaulty?: boolean
  readonly domain?: string | undefined
  /** The upstream member that sends it entries, if replication follows a route. */
  readonly fedBy?: string | undefined
  /** Whether it is the head of a chain. */
  readonly isHead?: boolean
  /** Full description, for screen readers. */
  readonly description: string
}

export interface DrawingLink {
  readonly from: string
  readonly to: string
  readonly state: 'up' | 'down' | 'unknown'
  /** Stroke width in pixels. */
  readonly weight: number
  readonly rttText: string | null
  /** Set only for links along a replication route. */
  readonly lagText?: string
  /** Set only for a link that loses messages, or comes and goes. */
  readonly unstableText?: string
  /** Whether a lab fault is active on the link. */
  readonly faulted: boolean
  readonly description: string
}

/** The link fields that a canvas draws. */
export type CanvasLink = Pick<DrawingLink, 'from' | 'to' | 'state'>

/** An in-flight message between two members. */
export interface DrawingMessage {
  readonly key: string
  readonly from: string
  readonly to: string
  /** From 0 (just sent) to 1 (arriving). */
  readonly progress: number
  /** The protocol's name for the message type; equal kinds look alike. */
  readonly kind: string
  /** Whether the message is dropped before it arrives. */
  readonly lost: boolean
}

/** An arrowhead that points to the right. */
export const MESSAGE_SHAPE = 'M7 0L-5 -5L-2.5 0L-5 5Z'

/** Returns a stable hue for a message kind. The hue has no other meaning. */
export function hueOfKind(kind: string): string {
  let sum = 0
  for (let i = 0; i < kind.length; i++) sum = (sum * 31 + kind.charCodeAt(i)) % 9973
  return epochColour(BigInt(sum % EPOCH_HUES))
}

const polygon = (corners: number, radius: number, turn: number): string =>
  Array.from({ length: corners }, (_, index) => {
    const angle = turn + (index * 2 * Math.PI) / corners
    return `${(radius * Math.cos(angle)).toFixed(1)},${(radius * Math.sin(angle)).toFixed(1)}`
  }).join(' ')

/** Returns the vertices of a glyph centred at 0,0; null for a circle. */
export function glyphCorners(glyph: Glyph, radius: number): string | null {
  if (glyph === 'leader' || glyph === 'deposed') return polygon(6, radius * 1.14, -Math.PI / 2)
  if (glyph === 'byzantine')
    return `0,${-radius * 1.1} ${radius * 1.1},${radius * 0.9} ${-radius * 1.1},${radius * 0.9}`
  if (glyph === 'stopped') return polygon(4, radius * 1.1, -Math.PI / 4)
  if (glyph === 'candidate') return polygon(4, radius * 1.22, -Math.PI / 2)
  if (glyph === 'primary' || glyph === 'standby' || glyph === 'replica') return polygon(4, radius * 1.22, -Math.PI / 4)
  return null
}

/** Returns the path of the symbol inside a glyph, centred at 0,0. */
export function glyphMark(glyph: Glyph, radius: number): string | null {
  const r = radius * 0.36
  if (glyph === 'down') return `M${-r} ${-r}L${r} ${r}M${-r} ${r}L${r} ${-r}`
  if (glyph === 'stopped') return `M${-r / 2} ${-r / 2}h${r}v${r}h${-r}Z`
  if (glyph === 'deposed') return `${glyphMark('leader', radius)}M${-r * 1.7} ${r * 1.5}L${r * 1.7} ${-r * 1.5}`
  if (glyph === 'byzantine') return `M0 ${-r}V${r * 0.6}M0 ${r * 1.5}v0.1`
  if (glyph === 'paused') return `M${-r * 0.6} ${-r}V${r}M${r * 0.6} ${-r}V${r}`
  if (glyph === 'leader' || glyph === 'primary')
    return `M${-r * 1.1} ${r * 0.75}V${-r * 0.55}L${-r * 0.5} ${r * 0.05}L0 ${-r}L${r * 0.5} ${r * 0.05}L${r * 1.1} ${-r * 0.55}V${r * 0.75}Z`
  if (glyph === 'candidate') return `M0 ${r}V${-r}M${-r * 0.7} ${-r * 0.3}L0 ${-r}L${r * 0.7} ${-r * 0.3}`
  if (glyph === 'learner') return `M0 ${-r}V${r}M${-r * 0.7} ${r * 0.3}L0 ${r}L${r * 0.7} ${r * 0.3}`
  if (glyph === 'observer' || glyph === 'witness' || glyph === 'watcher') return `M${-r} 0H${r}`
  return null
}
