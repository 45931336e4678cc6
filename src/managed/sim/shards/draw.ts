/** Draws the plan of a sharded cluster from a seed. What is overridden is fixed first, so that the rest fits it. */
import type { Random } from '#core/base'
import { rangesOf, slotOf, SLOTS } from '#core/observation/slots'
import { drawRealSessions } from '../draw/settings'
import type { DelayShape } from '../plan'
import { SESSION_TAG } from '../sessions/stage'
import { one, shuffled, streamOf } from '../streams'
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
  type TableWish,
  type Timed,
  type Whom,
} from './plan'
import { drawScene, LONG_MS, NO_SCENE } from './scenes'

const HOUR_MS = 3_600_000
/** Of the plans of `transactions`, the share that commits in three phases. */
const THREE_PHASE_SHARE = 0.2

export function drawShardPlan(profile: ShardProfile, seed: number, asked: ShardOverrides = {}): ShardPlan {
  if (profile === 'kills') return calmPlan(profile, seed, { ...killOf(seed), ...asked })
  const random = streamOf(seed, `draw ${profile}`)
  const isThreePhase = profile === 'three-phase' || (profile === 'transactions' && random.next() < THREE_PHASE_SHARE)
  const sized = calmPlan(profile, seed, {
    nodes: profile === 'shards' ? one(random, 3, 4, 4, 5) : one(random, 3, 5, 5),
    groups: profile === 'shards' ? one(random, 1, 2, 2, 3) : one(random, 2, 2, 3),
    commit: isThreePhase ? 'three-phase' : 'two-phase',
    durationMs: one(random, 3_500, 4_500),
    snapshotAfterEntries: one(random, 15, 40, 1_000),
    pageBytes: one(random, 60, 200, 2_000),
    ...asked,
    workload: {
      ...drawWorkload(profile, random),
      ...(profile === 'shards' && drawRealSessions(seed)),
      ...asked.workload,
    },
  })
  const staysBounded = asked.synchrony === undefined ? random.next() < 0.5 : asked.synchrony.kind === 'synchronous'
  const isBounded = sized.commit === 'three-phase' && staysBounded
  const faults = streamOf(seed, 'draw faults')
  const scene = isBounded ? NO_SCENE : drawScene(sized, streamOf(seed, 'draw scene'))
  const crossing = drawCrossing(sized, streamOf(seed, 'draw crossing'))
  const byTime = (first: Timed, second: Timed): number => first.atMs - second.atMs
  return {
    ...sized,
    ...(isBounded ? {} : drawConditions(sized, streamOf(seed, 'draw conditions'))),
    changes: [...drawChanges(sized, streamOf(seed, 'draw changes')), ...scene.changes, ...crossing.changes].sort(
      byTime,
    ),
    faults: (isBounded
      ? drawBoundedFaults(sized, faults)
      : [...drawFaults(sized, faults), ...scene.faults, ...crossing.faults]
    ).sort(byTime),
    ...asked,
    workload: sized.workload,
  }
}

/** The keys of the real sessions move, and a replica of their former owner does not hear of the hand-over. */
function drawCrossing({ workload, groups }: ShardPlan, random: Random): Pick<ShardPlan, 'changes' | 'faults'> {
  if (!workload.realSessions) return NO_SCENE
  const slots = rangesOf([slotOf(SESSION_TAG)])
  const atMs = STARTED_MS + random.integer(0, 300)
  const whom = { group: 'source', who: 'follower' } as const
  return {
    // The table refuses a move to the owner, and one while another is under way.
    changes: Array.from({ length: groups }, (_, nth) => ({ kind: 'move', slots, nth, atMs: atMs + 100 * nth })),
    faults: [{ kind: 'cut', whom, atMs, untilMs: atMs + 2_000, after: { step: 'freeze' } }],
  }
}

function drawWorkload(profile: ShardProfile, random: Random): Partial<ShardWorkload> {
  const some = (): number => one(random, 0, 1, 2)
  const common = {
    clients: one(random, 2, 3, 4),
    rushMs: one(random, 40, 80),
    patienceMs: one(random, 1_500, 4_000),
    filled: { keys: one(random, 10, 40), prefix: 'f' },
  }
  if (profile !== 'shards') {
    return {
      ...common,
      thinkMs: one(random, 150, 400),
      keys: one(random, 3, 5),
      mix: { 'list-append': 1 + some(), bank: some(), saga: some(), counter: one(random, 0, 0, 1) },
    }
  }
  const mix = {
    register: 1 + some(),
    kv: some(),
    queue: some(),
    counter: some(),
    level: some(),
    filled: 0.3,
    thinning: 0.7,
    scan: one(random, 0, 0.3),
  }
  return { ...common, thinkMs: one(random, 150, 400), keys: one(random, 2, 3, 6), mix }
}

function drawConditions(
  { nodes }: ShardPlan,
  random: Random,
): Pick<ShardPlan, 'synchrony' | 'network' | 'disk' | 'clocks' | 'commitTimes'> {
  const meanMs = one(random, 3, 8, 20)
  const flushMeanMs = one(random, 1, 3, 10)
  // Deadlines near the time that a commit takes make members and clients race. Safety must not depend on them.
  const hasty = {
    abortAfterMs: one(random, 8, 30) * meanMs + 4 * flushMeanMs,
    doubtAfterMs: 100,
    askMs: 400,
    againMs: 200,
    roundsPerSweep: 1,
  }
  const share = (max: number): number => one(random, 0, 0, max / 4, max)
  return {
    synchrony: { kind: 'asynchronous' },
    commitTimes: one<ShardPlan['commitTimes']>(random, {}, hasty, hasty),
    network: {
      delay: { shape: one<DelayShape>(random, 'uniform', 'exponential', 'heavy-tail'), minMs: meanMs / 4, meanMs },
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
      tornShare: one(random, 0, 0.5),
      capacityBytes: 64 * 1024 * 1024,
    },
    clocks: Array.from({ length: nodes }, (_, i) => ({
      node: `n${i + 1}`,
      rate: one(random, 1, 1, 0.9, 1.1),
      skewMs: one(random, 0, 1_000, HOUR_MS),
    })),
  }
}

const drawTime = ({ durationMs }: ShardPlan, random: Random): number =>
  random.integer(STARTED_MS, STARTED_MS + Math.max(1, Math.floor((durationMs - STARTED_MS) * 0.8)))

function drawChanges(plan: ShardPlan, random: Random): (Timed & TableWish)[] {
  const count = plan.profile === 'shards' ? random.integer(1, 5) : one(random, 0, 0, 1, 2)
  return Array.from({ length: count }).flatMap(() => {
    const atMs = drawTime(plan, random)
    const wish = { atMs, ...drawWish(plan, random) }
    if (random.next() < 0.65) return [wish]
    return [
      wish,
      {
        kind: 'cancel' as const,
        atMs,
        after: { step: one<Step>(random, 'plan', 'receive', 'send', 'page', 'page', 'freeze', 'freeze', 'own') },
      },
    ]
  })
}

function drawWish(plan: ShardPlan, random: Random): TableWish {
  const nth = random.integer(0, 6)
  const first = random.integer(0, SLOTS / 2)
  const busy = shuffled(random, keysOf(plan.workload).map(slotOf))
  return one<TableWish>(
    random,
    { kind: 'add' },
    { kind: 'add' },
    { kind: 'remove', nth },
    { kind: one(random, 'balance', 'undo', 'continue') },
    { kind: 'balance', without: plan.nodes > 3 ? [`n${random.integer(1, plan.nodes + 1)}`] : [] },
    { kind: 'move', nth, slots: `${first}-${first + random.integer(0, SLOTS / 2)}` },
    { kind: 'move', nth, slots: rangesOf(busy) },
    { kind: 'move', nth, slots: rangesOf(busy.slice(0, 4)) },
  )
}

/** Half of the faults wait for a step, and strike a group that has a part in it. */
function drawAim(plan: ShardPlan, random: Random): { readonly timed: Timed; readonly group: GroupName } {
  const atMs = drawTime(plan, random)
  if (random.next() < 0.4) return { timed: { atMs }, group: random.integer(0, plan.groups + 1) }
  if (plan.profile === 'shards' || random.next() < 0.15) {
    return {
      timed: {
        atMs: STARTED_MS,
        after: { step: one<Step>(random, ...MOVE_STEPS, 'page', 'freeze', 'own', ...CANCEL_STEPS) },
      },
      group: one<GroupName>(random, 'configuration', 'source', 'target', 'stepping'),
    }
  }
  const steps: readonly Step[] =
    plan.commit === 'three-phase'
      ? ['prepared', 'voted', 'voted', 'pre-commit']
      : [...COMMIT_STEPS, 'prepare', 'prepared', ...(plan.workload.mix.saga ? SAGA_STEPS : [])]
  return {
    timed: { atMs, after: { step: one(random, ...steps) } },
    group: one<GroupName>(random, 'coordinator', 'participant', 'stepping'),
  }
}

function drawFaults(plan: ShardPlan, random: Random): ShardFault[] {
  const ids = Array.from({ length: plan.nodes }, (_, i) => `n${i + 1}`)
  return Array.from({ length: random.integer(0, 5) }, (): ShardFault => {
    const { timed, group } = drawAim(plan, random)
    const lasting = {
      ...timed,
      untilMs:
        timed.atMs +
        one(random, 100, 100, 500, 500, 1_000, 1_000, 1_500, 3_000, plan.profile === 'shards' ? 1_000 : LONG_MS),
    }
    const whom: Whom = { group, who: one(random, 'leader', 'leader', 'leader', 'follower', 'majority') }
    const order = shuffled(random, ids)
    const late = { ...lasting, share: one(random, 0.1, 0.5), lateMs: one(random, 300, 1_000, 3_000, LONG_MS) }
    return one<ShardFault>(
      random,
      { ...lasting, kind: 'crash', whom },
      { ...lasting, kind: 'crash', whom },
      { ...lasting, kind: 'power-loss', whom },
      { ...lasting, kind: 'pause', whom },
      { ...lasting, kind: 'cut', whom },
      { ...lasting, kind: 'cut', whom },
      { ...lasting, kind: 'blackout' },
      { ...lasting, kind: 'client-crash' },
      { ...lasting, kind: one(random, 'disk-stall', 'disk-low'), whom },
      { ...late, kind: one(random, 'late-requests', 'late-answers') },
      { ...late, kind: 'late-copies' },
      { ...late, kind: 'late-copies' },
      one<ShardFault>(
        random,
        { ...lasting, kind: 'partition', shape: 'groups', groups: [order.slice(0, 2), order.slice(2)] },
        { ...lasting, kind: 'partition', shape: 'bridge', bridge: order[0] ?? 'n1' },
        { ...lasting, kind: 'partition', shape: 'one-way', from: order.slice(0, 2), to: order.slice(2) },
      ),
      { ...lasting, kind: one(random, 'loss', 'duplication', 'reordering'), share: one(random, 0.1, 0.3) },
      one<ShardFault>(
        random,
        { ...timed, kind: 'clock-jump', whom, byMs: one(random, 3_000, HOUR_MS) },
        { ...lasting, kind: 'clock-drift', whom, rate: one(random, 0.5, 2) },
      ),
    )
  })
}

/** Three-phase commit assumes that every group answers in time. So one member dies at most, and clients at any step. */
function drawBoundedFaults(plan: ShardPlan, random: Random): ShardFault[] {
  return Array.from({ length: random.integer(1, 4) }, (_, i): ShardFault => {
    const { timed, group } = drawAim(plan, random)
    const lasting = { ...timed, untilMs: timed.atMs + one(random, 100, 1_500) }
    return i === 1
      ? { ...lasting, kind: 'crash', whom: { group, who: 'leader' } }
      : { ...lasting, kind: 'client-crash' }
  })
}
