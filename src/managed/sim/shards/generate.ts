/**
 * Generates the plan of a sharded cluster from a seed. Overrides are applied first, so that the generated parts fit
 * them.
 *
 * Keys hash to slots. The shard table, stored by the configuration group, assigns slots to Raft groups, and a move
 * transfers some. A fault hits its target (`whom`) at a time, or `after` a named step of a slot move, commit or saga.
 * The profile is the run's focus: `shards` tests moves, `transactions` and `three-phase` commits, and `kills`
 * enumerates crashes. A bounded plan keeps the synchrony that three-phase commit assumes. `oneOf` picks an argument at
 * random, so a repeated one is likelier.
 */
import type { Random } from '#core/base'
import { rangesOf, slotOf, SLOTS } from '#core/observation/slots'
import { generateRealSessions } from '../generate/settings'
import type { DelayShape } from '../plan'
import { SESSION_TAG } from '../sessions/environment'
import { oneOf, shuffled, streamOf } from '../streams'
import { calmPlan, STARTED_MS } from './calm'
import { killOf } from './kills'
import { keysOf } from './requests'
import {
  CANCEL_STEPS,
  COMMIT_STEPS,
  MOVE_STEPS,
  SAGA_STEPS,
  type GroupName,
  type ShardFault,
  type ShardOverrides,
  type ShardPlan,
  type ShardProfile,
  type ShardWorkload,
  type Step,
  type TableChangeRequest,
  type Timed,
  type FaultTarget,
} from './plan'
import { generateSequence, LONG_MS, NO_SEQUENCE } from './sequences'

const HOUR_MS = 3_600_000
/** Of the plans of `transactions`, the share that commits in three phases. */
const THREE_PHASE_SHARE = 0.2

export function generateShardPlan(profile: ShardProfile, seed: number, overrides: ShardOverrides = {}): ShardPlan {
  if (profile === 'kills') return calmPlan(profile, seed, { ...killOf(seed), ...overrides })
  const random = streamOf(seed, `draw ${profile}`)
  const isThreePhase = profile === 'three-phase' || (profile === 'transactions' && random.next() < THREE_PHASE_SHARE)
  const basePlan = calmPlan(profile, seed, {
    nodes: profile === 'shards' ? oneOf(random, 3, 4, 4, 5) : oneOf(random, 3, 5, 5),
    groups: profile === 'shards' ? oneOf(random, 1, 2, 2, 3) : oneOf(random, 2, 2, 3),
    commit: isThreePhase ? 'three-phase' : 'two-phase',
    durationMs: oneOf(random, 3_500, 4_500),
    snapshotAfterEntries: oneOf(random, 15, 40, 1_000),
    pageBytes: oneOf(random, 60, 200, 2_000),
    ...overrides,
    workload: {
      ...generateWorkload(profile, random),
      ...(profile === 'shards' && generateRealSessions(seed)),
      ...overrides.workload,
    },
  })
  const staysBounded =
    overrides.synchrony === undefined ? random.next() < 0.5 : overrides.synchrony.kind === 'synchronous'
  const isBounded = basePlan.commit === 'three-phase' && staysBounded
  const faults = streamOf(seed, 'draw faults')
  const sequence = isBounded ? NO_SEQUENCE : generateSequence(basePlan, streamOf(seed, 'draw scene'))
  const sessionMove = generateSessionMove(basePlan, streamOf(seed, 'draw crossing'))
  const byTime = (first: Timed, second: Timed): number => first.atMs - second.atMs
  return {
    ...basePlan,
    ...(isBounded ? {} : generateConditions(basePlan, streamOf(seed, 'draw conditions'))),
    changes: [
      ...generateChanges(basePlan, streamOf(seed, 'draw changes')),
      ...sequence.changes,
      ...sessionMove.changes,
    ].sort(byTime),
    faults: (isBounded
      ? generateBoundedFaults(basePlan, faults)
      : [...generateFaults(basePlan, faults), ...sequence.faults, ...sessionMove.faults]
    ).sort(byTime),
    ...overrides,
    workload: basePlan.workload,
  }
}

/**
 * Moves the keys of the production client's sessions while a replica of their old owner is isolated and misses the
 * handover.
 */
function generateSessionMove({ workload, groups }: ShardPlan, random: Random): Pick<ShardPlan, 'changes' | 'faults'> {
  if (!workload.realSessions) return NO_SEQUENCE
  const slots = rangesOf([slotOf(SESSION_TAG)])
  const atMs = STARTED_MS + random.integer(0, 300)
  const whom = { group: 'source', who: 'follower' } as const
  return {
    // One attempt per group: the table rejects a move to the current owner, or while another is in flight.
    changes: Array.from({ length: groups }, (_, nth) => ({ kind: 'move', slots, nth, atMs: atMs + 100 * nth })),
    faults: [{ kind: 'cut', whom, atMs, untilMs: atMs + 2_000, after: { step: 'freeze' } }],
  }
}

function generateWorkload(profile: ShardProfile, random: Random): Partial<ShardWorkload> {
  const randomWeight = (): number => oneOf(random, 0, 1, 2)
  const common = {
    clients: oneOf(random, 2, 3, 4),
    rushMs: oneOf(random, 40, 80),
    patienceMs: oneOf(random, 1_500, 4_000),
    filled: { keys: oneOf(random, 10, 40), prefix: 'f' },
  }
  if (profile !== 'shards') {
    return {
      ...common,
      thinkMs: oneOf(random, 150, 400),
      keys: oneOf(random, 3, 5),
      mix: {
        'list-append': 1 + randomWeight(),
        bank: randomWeight(),
        saga: randomWeight(),
        counter: oneOf(random, 0, 0, 1),
      },
    }
  }
  // Relative weights. `filled` reads a preloaded key, `thinning` deletes one, and `level` uses weaker consistency.
  const mix = {
    register: 1 + randomWeight(),
    kv: randomWeight(),
    queue: randomWeight(),
    counter: randomWeight(),
    level: randomWeight(),
    filled: 0.3,
    thinning: 0.7,
    scan: oneOf(random, 0, 0.3),
  }
  return { ...common, thinkMs: oneOf(random, 150, 400), keys: oneOf(random, 2, 3, 6), mix }
}

function generateConditions(
  { nodes }: ShardPlan,
  random: Random,
): Pick<ShardPlan, 'synchrony' | 'network' | 'disk' | 'clocks' | 'commitTimes'> {
  const meanMs = oneOf(random, 3, 8, 20)
  const flushMeanMs = oneOf(random, 1, 3, 10)
  // Deadlines near the time that a commit takes make members and clients race. Safety must not depend on them.
  const tightDeadlines = {
    abortAfterMs: oneOf(random, 8, 30) * meanMs + 4 * flushMeanMs,
    doubtAfterMs: 100,
    askMs: 400,
    againMs: 200,
    roundsPerSweep: 1,
  }
  const share = (max: number): number => oneOf(random, 0, 0, max / 4, max)
  return {
    synchrony: { kind: 'asynchronous' },
    commitTimes: oneOf<ShardPlan['commitTimes']>(random, {}, tightDeadlines, tightDeadlines),
    network: {
      delay: { shape: oneOf<DelayShape>(random, 'uniform', 'exponential', 'heavy-tail'), minMs: meanMs / 4, meanMs },
      lossShare: share(0.04),
      duplicationShare: share(0.1),
      reorderingShare: share(0.2),
      clogShare: share(0.002),
      clogMs: 1_000,
    },
    disk: {
      flushMinMs: 0.5,
      flushMeanMs,
      sectorBytes: 512,
      tornShare: oneOf(random, 0, 0.5),
      capacityBytes: 64 * 1024 * 1024,
    },
    clocks: Array.from({ length: nodes }, (_, i) => ({
      node: `n${i + 1}`,
      rate: oneOf(random, 1, 1, 0.9, 1.1),
      skewMs: oneOf(random, 0, 1_000, HOUR_MS),
    })),
  }
}

const generateTime = ({ durationMs }: ShardPlan, random: Random): number =>
  random.integer(STARTED_MS, STARTED_MS + Math.max(1, Math.floor((durationMs - STARTED_MS) * 0.8)))

function generateChanges(plan: ShardPlan, random: Random): (Timed & TableChangeRequest)[] {
  const count = plan.profile === 'shards' ? random.integer(1, 5) : oneOf(random, 0, 0, 1, 2)
  return Array.from({ length: count }).flatMap(() => {
    const atMs = generateTime(plan, random)
    const change = { atMs, ...generateTableChange(plan, random) }
    if (random.next() < 0.65) return [change]
    return [
      change,
      {
        kind: 'cancel' as const,
        atMs,
        after: { step: oneOf<Step>(random, 'plan', 'receive', 'send', 'page', 'page', 'freeze', 'freeze', 'own') },
      },
    ]
  })
}

function generateTableChange(plan: ShardPlan, random: Random): TableChangeRequest {
  const nth = random.integer(0, 6)
  const first = random.integer(0, SLOTS / 2)
  const usedSlots = shuffled(random, keysOf(plan.workload).map(slotOf))
  return oneOf<TableChangeRequest>(
    random,
    { kind: 'add' },
    { kind: 'add' },
    { kind: 'remove', nth },
    { kind: oneOf(random, 'balance', 'undo', 'continue') },
    { kind: 'balance', without: plan.nodes > 3 ? [`n${random.integer(1, plan.nodes + 1)}`] : [] },
    { kind: 'move', nth, slots: `${first}-${first + random.integer(0, SLOTS / 2)}` },
    { kind: 'move', nth, slots: rangesOf(usedSlots) },
    { kind: 'move', nth, slots: rangesOf(usedSlots.slice(0, 4)) },
  )
}

/** Picks a fault's time and group. About half of the faults wait for a protocol step and hit a group involved in it. */
function generateTarget(plan: ShardPlan, random: Random): { readonly timed: Timed; readonly group: GroupName } {
  const atMs = generateTime(plan, random)
  if (random.next() < 0.4) return { timed: { atMs }, group: random.integer(0, plan.groups + 1) }
  if (plan.profile === 'shards' || random.next() < 0.15) {
    return {
      timed: {
        atMs: STARTED_MS,
        after: { step: oneOf<Step>(random, ...MOVE_STEPS, 'page', 'freeze', 'own', ...CANCEL_STEPS) },
      },
      group: oneOf<GroupName>(random, 'configuration', 'source', 'target', 'stepping'),
    }
  }
  const steps: readonly Step[] =
    plan.commit === 'three-phase'
      ? ['prepared', 'voted', 'voted', 'pre-commit']
      : [...COMMIT_STEPS, 'prepare', 'prepared', ...(plan.workload.mix.saga ? SAGA_STEPS : [])]
  return {
    timed: { atMs, after: { step: oneOf(random, ...steps) } },
    group: oneOf<GroupName>(random, 'coordinator', 'participant', 'stepping'),
  }
}

function generateFaults(plan: ShardPlan, random: Random): ShardFault[] {
  const ids = Array.from({ length: plan.nodes }, (_, i) => `n${i + 1}`)
  return Array.from({ length: random.integer(0, 5) }, (): ShardFault => {
    const { timed, group } = generateTarget(plan, random)
    const lasting = {
      ...timed,
      untilMs:
        timed.atMs +
        oneOf(random, 100, 100, 500, 500, 1_000, 1_000, 1_500, 3_000, plan.profile === 'shards' ? 1_000 : LONG_MS),
    }
    const whom: FaultTarget = { group, who: oneOf(random, 'leader', 'leader', 'leader', 'follower', 'majority') }
    const order = shuffled(random, ids)
    const late = { ...lasting, share: oneOf(random, 0.1, 0.5), lateMs: oneOf(random, 300, 1_000, 3_000, LONG_MS) }
    return oneOf<ShardFault>(
      random,
      { ...lasting, kind: 'crash', whom },
      { ...lasting, kind: 'crash', whom },
      { ...lasting, kind: 'power-loss', whom },
      { ...lasting, kind: 'pause', whom },
      { ...lasting, kind: 'cut', whom },
      { ...lasting, kind: 'cut', whom },
      { ...lasting, kind: 'blackout' },
      { ...lasting, kind: 'client-crash' },
      { ...lasting, kind: oneOf(random, 'disk-stall', 'disk-low'), whom },
      { ...late, kind: oneOf(random, 'late-requests', 'late-answers') },
      { ...late, kind: 'late-copies' },
      { ...late, kind: 'late-copies' },
      oneOf<ShardFault>(
        random,
        { ...lasting, kind: 'partition', shape: 'groups', groups: [order.slice(0, 2), order.slice(2)] },
        { ...lasting, kind: 'partition', shape: 'bridge', bridge: order[0] ?? 'n1' },
        { ...lasting, kind: 'partition', shape: 'one-way', from: order.slice(0, 2), to: order.slice(2) },
      ),
      { ...lasting, kind: oneOf(random, 'loss', 'duplication', 'reordering'), share: oneOf(random, 0.1, 0.3) },
      oneOf<ShardFault>(
        random,
        { ...timed, kind: 'clock-jump', whom, byMs: oneOf(random, 3_000, HOUR_MS) },
        { ...lasting, kind: 'clock-drift', whom, rate: oneOf(random, 0.5, 2) },
      ),
    )
  })
}

/**
 * Three-phase commit assumes that every group responds in time. So at most one member crashes; clients may at any step.
 */
function generateBoundedFaults(plan: ShardPlan, random: Random): ShardFault[] {
  return Array.from({ length: random.integer(1, 4) }, (_, i): ShardFault => {
    const { timed, group } = generateTarget(plan, random)
    const lasting = { ...timed, untilMs: timed.atMs + oneOf(random, 100, 1_500) }
    return i === 1
      ? { ...lasting, kind: 'crash', whom: { group, who: 'leader' } }
      : { ...lasting, kind: 'client-crash' }
  })
}
