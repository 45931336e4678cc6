/**
 * Generates one random fault of a given kind: its target, parameters, duration and trigger.
 *
 * A fault's trigger (`when`) delays it until an event or phase, such as an election. A profile is a named focus, such
 * as `reads`, that biases the generated settings and faults. Damage is permanent disk corruption. Spares are nodes that
 * may join later. The literal probabilities only shape the mix of faults.
 */
import type { Random } from '#core/base'
import type { MemberChange, ProtocolName } from '../../core/machine'
import {
  PHASES,
  type DiskFault,
  type FaultEvent,
  type FaultKind,
  type NodeName,
  type Trigger,
  type Profile,
} from '../plan'
import { isTargeted, traitsOf } from '../profiles'
import { isLeaderless } from '../leaderless/settings'
import { exponential, pick, shuffled } from '../streams'

/** What fault generation needs to know about the plan. */
export interface ScheduleContext {
  readonly protocol: ProtocolName
  readonly profile: Profile
  readonly ids: readonly string[]
  readonly spares: readonly string[]
  readonly durationMs: number
  readonly electionMs: number
  readonly delayMs: number
  /** How many nodes may be permanently damaged, in addition to the Byzantine ones. */
  readonly damageMax: number
  readonly byzantineIds: readonly string[]
  readonly isLeased: boolean
  readonly seed: number
}

export const DAMAGING: readonly FaultEvent['kind'][] = ['bit-rot', 'misdirected-write']
/** Share of the faults that wait for a trigger. */
const TRIGGERED_SHARE = 0.35
const TRIGGERS: readonly Trigger[] = [...PHASES, 'write-in-flight', 'elected', 'committed']
/** Share of those that use one of the profile's preferred triggers, if it has any. */
const FAVOURED_SHARE = 0.7

function generateTrigger(random: Random, profile: Profile): Trigger {
  const traits = traitsOf(profile)
  const favoured = random.next() < FAVOURED_SHARE && 'faults' in traits ? traits.triggers : undefined
  return pick(random, favoured ?? TRIGGERS) ?? 'idle'
}

export function isPossible(kind: FaultEvent['kind'], context: ScheduleContext): boolean {
  if (DAMAGING.includes(kind)) return context.damageMax > 0
  if (isLeaderless(context.protocol)) return kind !== 'change-members' && kind !== 'transfer-leadership'
  // Leases assume bounded clock drift, and the clock of a paused process stands still.
  if (kind === 'clock-jump' || kind === 'clock-drift' || kind === 'pause') return !context.isLeased
  if (kind === 'change-members') return context.protocol !== 'pbft'
  return kind !== 'transfer-leadership' || context.protocol !== 'pbft' || isTargeted(context.profile)
}

function generateTarget(random: Random, context: ScheduleContext): NodeName {
  const draw = random.next()
  if (draw < 0.4) return 'leader'
  if (draw < 0.5) return 'follower'
  return pick(random, context.ids) as string
}

/** Returns null for disk damage if no eligible node was picked. */
export function generateFault(
  kind: FaultKind,
  atMs: number,
  context: ScheduleContext & { readonly isLearnersOnly: boolean },
  random: Random,
  damageable: readonly string[],
  alreadyDamaged: Set<string>,
): FaultEvent | null {
  const isShort = random.next() < 0.5
  const lengthMs = Math.round(
    isShort ? exponential(random, context.electionMs / 2) : context.electionMs * (1 + 4 * random.next()),
  )
  const untilMs = atMs + Math.max(1, lengthMs)
  const triggerDraw = random.next()
  const trigger = generateTrigger(random, context.profile)
  const when = triggerDraw < TRIGGERED_SHARE ? { when: trigger } : {}
  const node = generateTarget(random, context)
  const timed = { atMs, untilMs, ...when }
  switch (kind) {
    case 'crash':
    case 'pause':
    case 'fsync-error':
    case 'disk-full':
    case 'disk-stall':
    case 'misdirected-read':
      return { kind, node, ...timed }
    case 'torn-write':
      return { kind, node, atMs, untilMs, when: 'write-in-flight' }
    case 'power-loss':
      return { kind, ...timed }
    case 'bit-rot':
    case 'misdirected-write':
      return generateDamage(kind, timed, random, damageable, alreadyDamaged)
    case 'partition':
      return generatePartition(timed, context, random)
    case 'loss':
    case 'duplication':
    case 'reordering':
      return { kind, share: Math.round(random.next() * 500) / 1000, ...timed }
    case 'clog': {
      const [from, to] = shuffled(random, context.ids)
      return { kind, from: random.next() < 0.4 ? 'leader' : (from as string), to: to as string, ...timed }
    }
    case 'delay':
      return {
        kind,
        factor: 2 + random.integer(0, 8),
        shape: random.next() < 0.5 ? 'heavy-tail' : 'exponential',
        ...timed,
      }
    case 'drop': {
      const [from, to] = shuffled(random, context.ids)
      return { kind, from: from as string, to: to as string, nth: 1 + random.integer(0, 4), atMs, ...when }
    }
    case 'clock-jump':
      return { kind, node, byMs: Math.round(context.electionMs * (random.next() * 4 - 1.5)), atMs, ...when }
    case 'clock-drift':
      return { kind, node, rate: Math.round((0.5 + random.next()) * 100) / 100, ...timed }
    case 'transfer-leadership':
      return { kind, to: random.next() < 0.3 ? null : (pick(random, context.ids) as string), atMs, ...when }
    case 'change-members':
      return context.isLearnersOnly
        ? generateLearner(atMs, when, context, random)
        : generateChange(atMs, when, context, random)
  }
}

function generateDamage(
  kind: DiskFault['kind'] & ('bit-rot' | 'misdirected-write'),
  timed: { atMs: number; untilMs: number },
  random: Random,
  damageable: readonly string[],
  alreadyDamaged: Set<string>,
): FaultEvent | null {
  const node = pick(random, damageable)
  // Damaging a disk twice tests nothing new.
  if (node === undefined || alreadyDamaged.has(node)) return null
  alreadyDamaged.add(node)
  return { kind, node, ...timed }
}

function generatePartition(
  timed: { atMs: number; untilMs: number },
  context: ScheduleContext,
  random: Random,
): FaultEvent {
  const all = [...context.ids, ...context.spares]
  const draw = random.next()
  if (draw < (context.profile === 'reads' ? 0.6 : 0.3))
    return {
      kind: 'partition',
      shape: 'isolate',
      node: random.next() < (context.profile === 'reads' ? 0.9 : 0.6) ? 'leader' : (pick(random, all) as string),
      ...timed,
    }
  if (draw < 0.65) {
    const shuffledIds = shuffled(random, all)
    const cut = random.next() < 0.5 ? Math.floor(all.length / 2) : random.integer(1, all.length)
    return {
      kind: 'partition',
      shape: 'groups',
      groups: [shuffledIds.slice(0, cut).sort(), shuffledIds.slice(cut).sort()],
      ...timed,
    }
  }
  if (draw < 0.85) {
    const shuffledIds = shuffled(random, all)
    const cut = random.integer(1, all.length)
    const from = random.next() < 0.4 ? ['leader'] : shuffledIds.slice(0, cut).sort()
    return { kind: 'partition', shape: 'one-way', from, to: shuffledIds.slice(cut).sort(), ...timed }
  }
  return draw < 0.92 || all.length < 4
    ? { kind: 'partition', shape: 'bridge', bridge: pick(random, all) as string, ...timed }
    : { kind: 'partition', shape: 'ring', ...timed }
}

/** The spare that is only ever added as a witness. */
export const witnessOf = ({ seed, spares }: ScheduleContext): string | undefined =>
  seed % 3 === 0 ? spares.at(-1) : undefined

export function generateLearner(
  atMs: number,
  when: { when?: Trigger },
  context: ScheduleContext,
  random: Random,
): FaultEvent {
  const id = pick(random, context.spares) ?? 'n1'
  const change: MemberChange =
    random.next() < 0.6 ? { kind: 'set', id, address: id, member: 'learner', promote: false } : { kind: 'remove', id }
  return { kind: 'change-members', changes: [change], mode: 'auto', atMs, ...when }
}

export function generateChange(
  atMs: number,
  when: { when?: Trigger },
  context: ScheduleContext,
  random: Random,
): FaultEvent {
  const all = [...context.ids, ...context.spares]
  const id = pick(random, random.next() < 0.6 && context.spares.length > 0 ? context.spares : all) as string
  // A witness's disk has a log but no state, so a witness never takes another role.
  const witness = witnessOf(context)
  const set = (target: string): MemberChange => ({
    kind: 'set',
    id: target,
    address: target,
    member: target === witness ? 'witness' : random.next() < 0.7 ? 'voter' : 'learner',
    promote: random.next() < 0.5,
  })
  const draw = random.next()
  const mode = draw < 0.4 ? 'auto' : draw < 0.7 ? 'single' : 'joint'
  const first: MemberChange = random.next() < 0.6 ? set(id) : { kind: 'remove', id }
  if (mode !== 'joint' || random.next() < 0.4) return { kind: 'change-members', changes: [first], mode, atMs, ...when }
  const others = shuffled(
    random,
    all.filter((each) => each !== id),
  ).slice(0, 1 + random.integer(0, 2))
  const more = others.map((other): MemberChange => (random.next() < 0.5 ? set(other) : { kind: 'remove', id: other }))
  return { kind: 'change-members', changes: [first, ...more], mode, atMs, ...when }
}
