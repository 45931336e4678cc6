/** A seed decides one event. Consecutive seeds go through all kinds. */
import { present, seededRandom } from '#core/base'
import { POOL_MODES, type PoolMode } from './entry-point'
import { CLUSTERS, type Cluster } from './estate'
import { EVENTS, isHarmful, KINDS, type Kind } from './events'

/** Watching is the usual case, so it has half of the draws. */
const MODES = ['watching', 'watching', 'watching', 'restarted', 'closed', 'diagnose'] as const
export type Mode = (typeof MODES)[number]

export interface Draw {
  readonly seed: number
  readonly kind: Kind
  readonly victim: 'leaders' | 'followers'
  /** Whose process fails, in an event of one process. */
  readonly cluster: Cluster
  readonly mode: Mode
  /** How long the estate is healthy beforehand. It spans one cycle of Patroni. */
  readonly momentMs: number
  /** When a console is restarted, after the event has begun. */
  readonly restartMs: number
  readonly poolMode: PoolMode
}

function draw(seed: number): Draw {
  const random = seededRandom(seed)
  const pick = <Item>(items: readonly Item[]): Item => present(items[random.integer(0, items.length)], 'it is in range')
  const kind = present(KINDS[seed % KINDS.length], 'it is in range')
  return {
    seed,
    kind,
    victim: pick(['leaders', 'leaders', 'followers'] as const),
    cluster: pick(CLUSTERS),
    mode: 'needsConsole' in EVENTS[kind] ? 'watching' : pick(MODES),
    momentMs: random.integer(3_000, 13_000),
    restartMs: random.integer(2_000, 18_000),
    poolMode: pick(POOL_MODES),
  }
}

/** `only` has kinds, `harmful` or `harmless`. If it is empty, no seed is skipped. */
export function drawMany(firstSeed: number, count: number, only: readonly string[]): Draw[] {
  const known = [...KINDS, 'harmful', 'harmless']
  const unknown = only.find((name) => !known.includes(name))
  if (unknown !== undefined) throw new Error(`There is no kind ${unknown}. Choose from: ${known.join(', ')}.`)
  const draws: Draw[] = []
  for (let seed = firstSeed; draws.length < count; seed += 1) {
    const drawn = draw(seed)
    const names = [drawn.kind, isHarmful(drawn.kind) ? 'harmful' : 'harmless']
    if (only.length === 0 || names.some((name) => only.includes(name))) draws.push(drawn)
  }
  return draws
}
