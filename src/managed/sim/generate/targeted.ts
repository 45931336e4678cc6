/**
 * Generates fault schedules that target cells of the coverage matrix (fault kind by phase) about evenly. Each step
 * provokes a phase and adds a fault that waits for it. Purely random schedules miss the rarest cells for thousands of
 * seeds.
 *
 * A phase is what the cluster is doing, such as an election. Spares are nodes that may join later, and damage is
 * permanent disk corruption.
 */
import type { Random } from '#core/base'
import type { MemberChange, ProtocolName } from '../../core/machine'
import { FAULT_KINDS, PHASES, type FaultEvent, type FaultKind, type Phase } from '../plan'
import { isLeaderless, LEADERLESS_PHASES } from '../leaderless/settings'
import { pick, shuffled, streamOf } from '../streams'
import { DAMAGING, generateChange, generateFault, isPossible, witnessOf, type ScheduleContext } from './fault'

/** Bounds on the steps of one plan, if its duration allows. */
const STEPS_MIN = 4
const STEPS_MAX = 12
/** Minimum spacing of steps, in election timeouts, so that the cluster has usually recovered. */
const SPACING_ELECTIONS = 2
/** These kinds often have no effect, so they get `RARE_WEIGHT` times the usual weight. */
const RARE: readonly FaultKind[] = ['bit-rot', 'misdirected-write', 'misdirected-read']
const RARE_WEIGHT = 2
/** A node reads its disk to send data or to start from a snapshot. Shares of misdirected reads for each case. */
const SENDER_SHARE = 0.4
const STARTING_SHARE = 0.4
/** Maximum downtime of the restarting node, in election timeouts. It must be back within the short snapshot phase. */
const AWAY_ELECTIONS = 0.5
const AWAY_IN_SNAPSHOT_ELECTIONS = 0.1
/** Share of the faults during a state transfer that hit the receiver. */
const RECEIVER_SHARE = 0.5

/** The target phases that the protocol has. With fixed membership there is no reconfiguration. */
function reachablePhases(protocol: ProtocolName, targets: readonly Phase[]): readonly Phase[] {
  if (isLeaderless(protocol)) return targets.filter((phase) => LEADERLESS_PHASES.includes(phase))
  const possible = protocol === 'pbft' ? targets.filter((phase) => phase !== 'reconfiguration') : targets
  return possible.length > 0 ? possible : reachablePhases(protocol, PHASES)
}

interface TargetedContext extends ScheduleContext {
  /** Disks may be damaged, so only learners are added and removed. */
  readonly isLearnersOnly: boolean
  /** The spares that are members by now, if all changes succeeded. */
  readonly joinedSpares: Set<string>
}

export function generateTargeted(targets: readonly Phase[], base: ScheduleContext): readonly FaultEvent[] {
  const random = streamOf(base.seed, `draw ${base.profile}`)
  const changesVoters = random.next() < 0.5 && base.protocol !== 'pbft'
  const context: TargetedContext = {
    ...base,
    isLearnersOnly: !changesVoters && base.damageMax > 0,
    joinedSpares: new Set(),
  }
  // As in swarm schedules, voters do not change if disks may be damaged.
  const mayChange = !context.isLearnersOnly || base.spares.length > 0
  const kinds = FAULT_KINDS.filter(
    (kind) =>
      isPossible(kind, base) && !(changesVoters && DAMAGING.includes(kind)) && (mayChange || kind !== 'change-members'),
  )
  const weighted = kinds.flatMap((kind) =>
    RARE.includes(kind) ? Array.from({ length: RARE_WEIGHT }, () => kind) : [kind],
  )
  const phases = reachablePhases(base.protocol, targets).filter((phase) => mayChange || phase !== 'reconfiguration')
  const damageable = shuffled(
    random,
    base.ids.filter((id) => !base.byzantineIds.includes(id)),
  ).slice(0, base.damageMax)
  const alreadyDamaged = new Set<string>()
  const spacingMs = Math.max(
    base.durationMs / random.integer(STEPS_MIN, STEPS_MAX + 1),
    SPACING_ELECTIONS * base.electionMs,
  )
  const events: FaultEvent[] = []
  for (
    let atMs = base.electionMs * (2 + random.next());
    atMs < base.durationMs * 0.9;
    atMs += spacingMs * (0.6 + 0.8 * random.next())
  ) {
    const phase = pick(random, phases) ?? 'idle'
    const kind = pick(random, weighted) ?? 'crash'
    events.push(...generateStep(phase, kind, Math.round(atMs), context, random, damageable, alreadyDamaged))
  }
  return events
}

function generateStep(
  phase: Phase,
  kind: FaultKind,
  atMs: number,
  context: TargetedContext,
  random: Random,
  damageable: readonly string[],
  alreadyDamaged: Set<string>,
): readonly FaultEvent[] {
  const fault = generateFault(kind, atMs, context, random, damageable, alreadyDamaged)
  if (fault === null) return []
  const faults = fault.kind === 'misdirected-read' ? generateMisdirectedRead(fault, phase, context, random) : [fault]
  const triggeredFaults = faults.map((each): FaultEvent => ({ ...each, when: `in-${phase}` }))
  switch (phase) {
    case 'idle':
    case 'snapshot':
      return triggeredFaults
    case 'election':
      return [...triggeredFaults, provokeElection(kind, atMs, context, random)]
    case 'reconfiguration':
      return [...triggeredFaults, ...generateChanges(atMs, context, random)]
    case 'state-transfer':
      return provokeStateTransfer(triggeredFaults, atMs, context, random)
  }
}

/** A misdirected read, directed at a node that is going to read its disk. */
function generateMisdirectedRead(
  fault: FaultEvent & { readonly kind: 'misdirected-read' },
  phase: Phase,
  { ids, electionMs, protocol }: TargetedContext,
  random: Random,
): readonly FaultEvent[] {
  const draw = random.next()
  // A leaderless member reads its disk only at startup.
  if (isLeaderless(protocol))
    return [
      { ...fault, node: 'n1', untilMs: fault.atMs + electionMs },
      { kind: 'crash', node: 'n1', atMs: fault.atMs, untilMs: fault.atMs + 1 },
    ]
  if (draw < SENDER_SHARE) return [{ ...fault, node: 'leader' }]
  if (draw >= SENDER_SHARE + STARTING_SHARE || phase === 'state-transfer') return [fault]
  const node = pick(random, ids) ?? 'n1'
  const untilMs = Math.round(fault.atMs + electionMs * (2 + random.next()))
  const away = phase === 'snapshot' ? AWAY_IN_SNAPSHOT_ELECTIONS : AWAY_ELECTIONS
  return [
    { ...fault, node, untilMs },
    { kind: 'crash', node, atMs: fault.atMs, untilMs: Math.round(fault.atMs + electionMs * random.next() * away) + 1 },
  ]
}

/**
 * A fault that provokes an election. Operator requests need a live leader, so for them the leader's outbound links are
 * cut, or a follower is isolated.
 */
function provokeElection(
  kind: FaultKind,
  atMs: number,
  { ids, spares, electionMs }: TargetedContext,
  random: Random,
): FaultEvent {
  const untilMs = Math.round(atMs + electionMs * (2 + 2 * random.next()))
  const draw = random.next()
  if (kind === 'transfer-leadership' || kind === 'change-members') {
    return draw < 0.7
      ? { kind: 'partition', shape: 'one-way', from: ['leader'], to: [...ids, ...spares], atMs, untilMs }
      : { kind: 'partition', shape: 'isolate', node: 'follower', atMs, untilMs }
  }
  return draw < 0.4
    ? { kind: 'crash', node: 'leader', atMs, untilMs }
    : { kind: 'partition', shape: 'isolate', node: draw < 0.8 ? 'leader' : 'follower', atMs, untilMs }
}

/** Several membership changes in a row, since a leader refuses one while it is new or has another in flight. */
function generateChanges(atMs: number, context: TargetedContext, random: Random): readonly FaultEvent[] {
  const intervalMs = context.electionMs * (0.3 + random.next())
  return Array.from({ length: 1 + random.integer(0, 3) }, (_, i) =>
    generateSpareChange(Math.round(atMs + 1 + i * intervalMs), context, random),
  )
}

/** Adds or removes a spare, or sometimes makes an arbitrary membership change. */
function generateSpareChange(atMs: number, context: TargetedContext, random: Random): FaultEvent {
  const { spares, joinedSpares, isLearnersOnly } = context
  const id = pick(random, spares)
  if (id === undefined || (!isLearnersOnly && random.next() < 0.2)) return generateChange(atMs, {}, context, random)
  const isWitness = id === witnessOf(context)
  const isJoining = !joinedSpares.has(id)
  if (isJoining) joinedSpares.add(id)
  else joinedSpares.delete(id)
  const member = isWitness ? 'witness' : isLearnersOnly || random.next() < 0.3 ? 'learner' : 'voter'
  const change: MemberChange = isJoining
    ? { kind: 'set', id, address: id, member, promote: !isLearnersOnly && random.next() < 0.5 }
    : { kind: 'remove', id }
  const modes = isLearnersOnly || isWitness ? (['auto'] as const) : (['auto', 'single', 'joint', 'joint'] as const)
  return { kind: 'change-members', changes: [change], mode: pick(random, modes) ?? 'auto', atMs }
}

/**
 * Provokes a state transfer: either a node is away until the entries it lacks are compacted, and the fault waits for
 * its return, or a new member is added.
 */
function provokeStateTransfer(
  triggeredFaults: readonly FaultEvent[],
  atMs: number,
  context: TargetedContext,
  random: Random,
): readonly FaultEvent[] {
  const { ids, spares, electionMs } = context
  const spare = pick(random, spares)
  if (spare !== undefined && spare !== witnessOf(context) && random.next() < 0.3)
    return [...triggeredFaults, ...generateChanges(atMs, context, random)]
  const node = pick(random, ids) ?? 'n1'
  const backAtMs = Math.round(atMs + electionMs * (1.5 + 2.5 * random.next()))
  const away: FaultEvent =
    random.next() < 0.5
      ? { kind: 'crash', node, atMs, untilMs: backAtMs }
      : { kind: 'partition', shape: 'isolate', node, atMs, untilMs: backAtMs }
  const isAtReceiver = random.next() < RECEIVER_SHARE
  return [
    away,
    ...triggeredFaults.map((fault) =>
      delayedAndRedirected(fault, backAtMs - atMs, isAtReceiver && fault.kind !== 'misdirected-read' ? node : null),
    ),
  ]
}

/**
 * Delays a fault and redirects it to `node`. Disk damage is not redirected: its victims are fixed for the whole plan.
 */
function delayedAndRedirected(fault: FaultEvent, byMs: number, node: string | null): FaultEvent {
  const delayedFault = {
    ...fault,
    atMs: fault.atMs + byMs,
    ...('untilMs' in fault ? { untilMs: fault.untilMs + byMs } : {}),
  }
  return node !== null && 'node' in delayedFault && !DAMAGING.includes(delayedFault.kind)
    ? { ...delayedFault, node }
    : delayedFault
}
