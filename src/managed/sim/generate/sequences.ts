/**
 * Fault sequences: a few faults with a specific order and timing. Each fault is also generated alone, but chance would
 * rarely combine them like this.
 *
 * A fault lasts from `atMs` to `untilMs`. A fault's trigger (`when`) delays it until an event or phase, such as an
 * election. `electionMs` is the election timeout, `delayMs` the mean message delay, and spares are nodes that may join
 * later. A `clog` holds back a link's messages.
 */
import type { Random } from '#core/base'
import type { MemberChange } from '../../core/machine'
import type { FaultEvent } from '../plan'
import { pick, shuffled } from '../streams'
import { SLOW_NODE } from './conditions'

export interface SequenceContext {
  readonly ids: readonly string[]
  readonly spares: readonly string[]
  readonly electionMs: number
  readonly delayMs: number
  /** The spare that is only ever added as a witness. */
  readonly witness: string | undefined
}

type FaultSequence = (atMs: number, context: SequenceContext, random: Random) => readonly FaultEvent[]

const ms = (value: number): number => Math.max(1, Math.round(value))

/**
 * A leader with a stalled disk is isolated, and rejoins under a new leader while its own writes are still in flight.
 */
const deposedWithSlowDisk: FaultSequence = (atMs, { electionMs }, random) => [
  { kind: 'disk-stall', node: 'leader', atMs, untilMs: ms(atMs + electionMs * (4 + 4 * random.next())) },
  {
    kind: 'partition',
    shape: 'isolate',
    node: 'leader',
    atMs: ms(atMs + electionMs * random.next()),
    untilMs: ms(atMs + electionMs * (2.5 + 1.5 * random.next())),
  },
]

/** Three successive leaders are isolated, each long enough to be replaced. */
const oneAfterTheOther: FaultSequence = (atMs, { electionMs }, random) => {
  const eachMs = electionMs * (3 + 2 * random.next())
  return [0, 1, 2].map((i): FaultEvent => ({
    kind: 'partition',
    shape: 'isolate',
    node: 'leader',
    atMs: ms(atMs + i * eachMs),
    untilMs: ms(atMs + (i + 0.9) * eachMs),
  }))
}

/** Leadership is transferred, and the old leader is isolated before it learns the result. */
const handedOverAndCut: FaultSequence = (atMs, { electionMs, delayMs, ids }, random) => [
  { kind: 'transfer-leadership', to: random.next() < 0.5 ? null : (pick(random, ids) ?? null), atMs },
  {
    kind: 'partition',
    shape: 'isolate',
    node: 'leader',
    atMs: ms(atMs + delayMs * 1.5 * random.next()),
    untilMs: ms(atMs + electionMs * (1 + 2 * random.next())),
  },
]

/**
 * A bridge partition hides the leader from some nodes, and the bridge restarts, forgetting its contact with the leader.
 */
const forgottenLeader: FaultSequence = (atMs, { electionMs, ids }, random) => {
  const bridge = pick(random, ids) ?? 'n1'
  const crashes = Array.from({ length: 1 + random.integer(0, 3) }, (_, i): FaultEvent => {
    const crashAtMs = ms(atMs + electionMs * (0.8 + i * 0.7 + 0.6 * random.next()))
    return { kind: 'crash', node: bridge, atMs: crashAtMs, untilMs: ms(crashAtMs + electionMs * 0.1 * random.next()) }
  })
  return [
    { kind: 'partition', shape: 'bridge', bridge, atMs, untilMs: ms(atMs + electionMs * (3 + 3 * random.next())) },
    ...crashes,
  ]
}

/** The leader crashes or is isolated right after it starts a membership change. */
const abandonedChange: FaultSequence = (atMs, { electionMs, delayMs, ids, spares: all, witness }, random) => {
  const spares = all.filter((id) => id !== witness)
  const [first, second] = shuffled(random, [...spares, ...ids])
  const change = (id: string): MemberChange =>
    spares.includes(id)
      ? { kind: 'set', id, address: id, member: random.next() < 0.8 ? 'voter' : 'learner', promote: true }
      : { kind: 'remove', id }
  const mode = random.next() < 0.5 ? 'joint' : 'auto'
  const changes = [change(first ?? 'n1'), ...(mode === 'joint' && second !== undefined ? [change(second)] : [])]
  const goneAtMs = ms(atMs + delayMs * 2 * random.next())
  const untilMs = ms(atMs + electionMs * (2 + 2 * random.next()))
  return [
    { kind: 'change-members', changes, mode, atMs },
    random.next() < 0.4
      ? { kind: 'crash', node: 'leader', atMs: goneAtMs, untilMs }
      : { kind: 'partition', shape: 'isolate', node: 'leader', atMs: goneAtMs, untilMs },
  ]
}

/**
 * Most members are removed, then the remaining ones lose power. After the restart they must not need the removed
 * members.
 */
const mostLeave: FaultSequence = (atMs, { electionMs, ids }, random) => {
  const leaving = shuffled(random, ids).slice(1 + random.integer(0, 2))
  const powerLossAtMs = ms(atMs + electionMs * (0.2 + 2 * random.next()))
  return [
    { kind: 'change-members', changes: leaving.map((id) => ({ kind: 'remove', id })), mode: 'joint', atMs },
    { kind: 'power-loss', atMs: powerLossAtMs, untilMs: ms(powerLossAtMs + electionMs * random.next()) },
  ]
}

/** A node is away until the entries it lacks are compacted, and another fault hits during its state transfer. */
const leftBehind: FaultSequence = (atMs, { electionMs, ids }, random) => {
  const node = pick(random, ids) ?? 'n1'
  const backAtMs = ms(atMs + electionMs * (2 + 4 * random.next()))
  const nextMs = ms(backAtMs + electionMs * random.next())
  const outage: FaultEvent =
    random.next() < 0.5
      ? { kind: 'crash', node, atMs, untilMs: backAtMs }
      : { kind: 'partition', shape: 'isolate', node, atMs, untilMs: backAtMs }
  const secondFault: FaultEvent =
    random.next() < 0.5
      ? {
          kind: 'crash',
          node: random.next() < 0.6 ? node : 'leader',
          when: 'state-transfer',
          atMs: backAtMs,
          untilMs: nextMs,
        }
      : {
          kind: 'partition',
          shape: 'isolate',
          node: 'leader',
          when: 'state-transfer',
          atMs: backAtMs,
          untilMs: ms(nextMs + electionMs),
        }
  return [outage, secondFault]
}

/** All nodes lose power right after a commit, or during a write. */
const darkAfterCommit: FaultSequence = (atMs, { electionMs }, random) => [
  {
    kind: 'power-loss',
    when: random.next() < 0.6 ? 'committed' : 'write-in-flight',
    atMs,
    untilMs: ms(atMs + electionMs * (0.2 + random.next())),
  },
]

/**
 * The node with the slow clock becomes leader, and is isolated right after a quorum round, long enough to be replaced.
 */
const cutAfterRound: FaultSequence = (atMs, { electionMs }, random) => {
  const cutAtMs = ms(atMs + electionMs * (0.3 + 0.5 * random.next()))
  return [
    { kind: 'transfer-leadership', to: SLOW_NODE, atMs },
    {
      kind: 'partition',
      shape: 'isolate',
      node: SLOW_NODE,
      atMs: cutAtMs,
      untilMs: ms(cutAtMs + electionMs * (1.2 + random.next())),
    },
  ]
}

/**
 * One member receives nothing from the leader. Another restarts just as the leader is isolated, while the leader's
 * lease still relies on that member's acknowledgement.
 */
const restartAfterAnswer: FaultSequence = (atMs, { electionMs, ids }, random) => {
  const [unreachable = 'n1', restarted = 'n2'] = shuffled(random, ids)
  const cutAtMs = ms(atMs + electionMs * (1 + 2 * random.next()))
  const untilMs = ms(cutAtMs + electionMs * (1 + random.next()))
  return [
    { kind: 'partition', shape: 'one-way', from: ['leader'], to: [unreachable], atMs, untilMs },
    { kind: 'crash', node: restarted, atMs: cutAtMs, untilMs: cutAtMs + 1 },
    { kind: 'partition', shape: 'isolate', node: 'leader', atMs: cutAtMs, untilMs },
  ]
}

/**
 * The leader's outbound links are cut, and earlier acknowledgements reach it late, by about the lease's safety margin.
 */
const answersComeLate: FaultSequence = (atMs, { electionMs, ids, spares }, random) => {
  const all = [...ids, ...spares]
  const lateMs = ms(atMs + electionMs * (0.1 + 0.3 * random.next()))
  const untilMs = ms(lateMs + electionMs * (1.5 + random.next()))
  return [
    ...all.map((from): FaultEvent => ({ kind: 'clog', from, to: 'leader', atMs, untilMs: lateMs })),
    { kind: 'partition', shape: 'one-way', from: ['leader'], to: all, atMs: ms(atMs + electionMs * 0.1), untilMs },
    { kind: 'partition', shape: 'isolate', node: 'leader', atMs: lateMs + 1, untilMs },
  ]
}

/**
 * A long partition with the majority of the votes on one side. The other side may have the head, the tail, or most of
 * the data.
 */
const longSplit: FaultSequence = (atMs, { electionMs, ids, spares }, random) => {
  const all = shuffled(random, [...ids, ...spares])
  const minority = all.length >> 1
  return [
    {
      kind: 'partition',
      shape: 'groups',
      groups: [all.slice(0, minority).sort(), all.slice(minority).sort()],
      atMs,
      untilMs: ms(atMs + electionMs * (5 + 8 * random.next())),
    },
  ]
}

/** A member is excluded and returns. While it rejoins, a node restarts, and the joiner may be isolated again. */
const upsetJoin: FaultSequence = (atMs, { electionMs, ids }, random) => {
  const node = pick(random, ids) ?? 'n1'
  const backAtMs = ms(atMs + electionMs * (2 + 2 * random.next()))
  const during = (elections: number) => {
    const fromMs = ms(backAtMs + electionMs * random.next())
    return {
      atMs: fromMs,
      untilMs: fromMs + ms(electionMs * elections * random.next()),
      when: 'in-reconfiguration' as const,
    }
  }
  const faults: FaultEvent[] = [
    { kind: 'crash', node, atMs, untilMs: backAtMs },
    { kind: 'crash', node: pick(random, ['leader', ...ids]) ?? node, ...during(0.3) },
    { kind: 'partition', shape: 'isolate', node, ...during(4) },
  ]
  return faults.slice(0, random.integer(2, 4))
}

const SEQUENCES = {
  longSplit,
  upsetJoin,
  cutAfterRound,
  restartAfterAnswer,
  answersComeLate,
  oneAfterTheOther,
  deposedWithSlowDisk,
  handedOverAndCut,
  forgottenLeader,
  abandonedChange,
  mostLeave,
  leftBehind,
  darkAfterCommit,
} as const satisfies Readonly<Record<string, FaultSequence>>
export type SequenceName = keyof typeof SEQUENCES

/**
 * Generates one of the sequences `names`. Returns null if there are none, or if the plan rules out one of its faults.
 */
export function generateSequence(
  names: readonly SequenceName[],
  atMs: number,
  context: SequenceContext,
  random: Random,
  isPossible: (fault: FaultEvent) => boolean,
): readonly FaultEvent[] | null {
  const name = pick(random, names)
  if (name === undefined) return null
  const faults = SEQUENCES[name](atMs, context, random)
  return faults.every(isPossible) ? faults : null
}
