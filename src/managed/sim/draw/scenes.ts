/**
 * Scenes: a few faults that belong together. Each of their parts is drawn alone as well; together, in this order and
 * this close, chance alone would bring them about too seldom.
 */
import type { Random } from '#core/base'
import type { MemberChange } from '../../core/machine'
import type { FaultEvent } from '../plan'
import { pick, shuffled } from '../streams'
import { SLOW } from './conditions'

export interface SceneRoom {
  readonly ids: readonly string[]
  readonly spares: readonly string[]
  readonly electionMs: number
  readonly delayMs: number
  /** The one that is only ever added as a witness. */
  readonly witness: string | undefined
}

type Scene = (atMs: number, room: SceneRoom, random: Random) => readonly FaultEvent[]

const ms = (value: number): number => Math.max(1, Math.round(value))

/**
 * A leader whose disk is slow is cut off, and comes back to another leader while its own writes are still under way.
 */
const deposedWithSlowDisk: Scene = (atMs, { electionMs }, random) => [
  { kind: 'disk-stall', node: 'leader', atMs, untilMs: ms(atMs + electionMs * (4 + 4 * random.next())) },
  {
    kind: 'partition',
    shape: 'isolate',
    node: 'leader',
    atMs: ms(atMs + electionMs * random.next()),
    untilMs: ms(atMs + electionMs * (2.5 + 1.5 * random.next())),
  },
]

/** One leader after the other is cut off, each for long enough that the others give up on it. */
const oneAfterTheOther: Scene = (atMs, { electionMs }, random) => {
  const eachMs = electionMs * (3 + 2 * random.next())
  return [0, 1, 2].map((i): FaultEvent => ({
    kind: 'partition',
    shape: 'isolate',
    node: 'leader',
    atMs: ms(atMs + i * eachMs),
    untilMs: ms(atMs + (i + 0.9) * eachMs),
  }))
}

/** Leadership is handed over, and the old leader hears nothing of it. */
const handedOverAndCut: Scene = (atMs, { electionMs, delayMs, ids }, random) => [
  { kind: 'transfer-leadership', to: random.next() < 0.5 ? null : (pick(random, ids) ?? null), atMs },
  {
    kind: 'partition',
    shape: 'isolate',
    node: 'leader',
    atMs: ms(atMs + delayMs * 1.5 * random.next()),
    untilMs: ms(atMs + electionMs * (1 + 2 * random.next())),
  },
]

/** Some do not hear the leader, and those who hear it forget that they did. */
const forgottenLeader: Scene = (atMs, { electionMs, ids }, random) => {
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

/** Members change, and whoever leads the change is gone at once. */
const abandonedChange: Scene = (atMs, { electionMs, delayMs, ids, spares: all, witness }, random) => {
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
const mostLeave: Scene = (atMs, { electionMs, ids }, random) => {
  const leaving = shuffled(random, ids).slice(1 + random.integer(0, 2))
  const darkAtMs = ms(atMs + electionMs * (0.2 + 2 * random.next()))
  return [
    { kind: 'change-members', changes: leaving.map((id) => ({ kind: 'remove', id })), mode: 'joint', atMs },
    { kind: 'power-loss', atMs: darkAtMs, untilMs: ms(darkAtMs + electionMs * random.next()) },
  ]
}

/** A node is away until others have forgotten what it lacks, and something happens while it is given their state. */
const leftBehind: Scene = (atMs, { electionMs, ids }, random) => {
  const node = pick(random, ids) ?? 'n1'
  const backAtMs = ms(atMs + electionMs * (2 + 4 * random.next()))
  const nextMs = ms(backAtMs + electionMs * random.next())
  const away: FaultEvent =
    random.next() < 0.5
      ? { kind: 'crash', node, atMs, untilMs: backAtMs }
      : { kind: 'partition', shape: 'isolate', node, atMs, untilMs: backAtMs }
  const meanwhile: FaultEvent =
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
  return [away, meanwhile]
}

/** All lose power right after something was promised to a client. */
const darkAfterCommit: Scene = (atMs, { electionMs }, random) => [
  {
    kind: 'power-loss',
    when: random.next() < 0.6 ? 'committed' : 'write-in-flight',
    atMs,
    untilMs: ms(atMs + electionMs * (0.2 + random.next())),
  },
]

/**
 * The member with the slow clock leads, and is cut off right after a quorum has answered it, for long enough that the
 * others elect another one.
 */
const cutAfterRound: Scene = (atMs, { electionMs }, random) => {
  const cutAtMs = ms(atMs + electionMs * (0.3 + 0.5 * random.next()))
  return [
    { kind: 'transfer-leadership', to: SLOW, atMs },
    {
      kind: 'partition',
      shape: 'isolate',
      node: SLOW,
      atMs: cutAtMs,
      untilMs: ms(cutAtMs + electionMs * (1.2 + random.next())),
    },
  ]
}

/**
 * One member does not hear the leader. Another one restarts quickly just as the leader is cut off, which still counts
 * on what that one answered.
 */
const restartAfterAnswer: Scene = (atMs, { electionMs, ids }, random) => {
  const [deaf = 'n1', restarted = 'n2'] = shuffled(random, ids)
  const cutAtMs = ms(atMs + electionMs * (1 + 2 * random.next()))
  const untilMs = ms(cutAtMs + electionMs * (1 + random.next()))
  return [
    { kind: 'partition', shape: 'one-way', from: ['leader'], to: [deaf], atMs, untilMs },
    { kind: 'crash', node: restarted, atMs: cutAtMs, untilMs: cutAtMs + 1 },
    { kind: 'partition', shape: 'isolate', node: 'leader', atMs: cutAtMs, untilMs },
  ]
}

/**
 * The others do not hear the leader from now on, and what they answered before comes to it late: by about as much as a
 * lease allows for.
 */
const answersComeLate: Scene = (atMs, { electionMs, ids, spares }, random) => {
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
const longSplit: Scene = (atMs, { electionMs, ids, spares }, random) => {
  const all = shuffled(random, [...ids, ...spares])
  const few = all.length >> 1
  return [
    {
      kind: 'partition',
      shape: 'groups',
      groups: [all.slice(0, few).sort(), all.slice(few).sort()],
      atMs,
      untilMs: ms(atMs + electionMs * (5 + 8 * random.next())),
    },
  ]
}

/** A member is left out and returns. While it joins somebody restarts, and the joiner may be cut off again. */
const upsetJoin: Scene = (atMs, { electionMs, ids }, random) => {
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

const SCENES = {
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
} as const satisfies Readonly<Record<string, Scene>>
export type SceneName = keyof typeof SCENES

/** One of `names`; null where there are none, or one of its faults cannot be. */
export function drawScene(
  names: readonly SceneName[],
  atMs: number,
  room: SceneRoom,
  random: Random,
  isPossible: (fault: FaultEvent) => boolean,
): readonly FaultEvent[] | null {
  const name = pick(random, names)
  if (name === undefined) return null
  const faults = SCENES[name](atMs, room, random)
  return faults.every(isPossible) ? faults : null
}
