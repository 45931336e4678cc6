/**
 * Runs a theory scenario's script on a simulated sharded cluster, and records it for the checks and for playback.
 *
 * Keys hash to slots, and the slot table assigns slots to replica groups. `table.plan` is the table's latest
 * rebalancing; any other `plan` is the simulation's input, which `calmPlan` builds with no random faults. A frame is
 * the cluster's state at one time, `figures` are the simulator's metrics, and `filled` describes the preloaded keys.
 */
import { present, utf8Encode } from '#core/base'
import { derive, type ShardCondition } from '#core/observe'
import { isPlanRunning } from '../../core/shards'
import { murmur3 } from '#core/observation/slots'
import {
  calmPlan,
  ShardSimulation,
  STARTED_MS,
  type Scripted,
  type ShardEvent,
  type ShardRunMetrics,
  type ShardPlan,
} from '../../sim'
import { describeResponse, stepOf } from './steps'
import type { Lock, Resize, ShardRecording, ShardFrame, ShardRequest, ShardScript } from './types'

/** A frame is recorded at this interval, and after every notable event. */
const FRAME_EVERY_MS = 500

interface Sample {
  readonly frame: ShardFrame
  readonly figures: ShardRunMetrics
}

/** `asks` is the operation, and `after` a protocol step that it waits for. */
const toSimulatorRequest = ({ atMs, after, asks }: ShardRequest): Scripted => ({
  atMs,
  ...(after && { after }),
  ...('key' in asks ? asks : { kind: asks.kind, text: JSON.stringify(asks.body) }),
})

function sampleOf(simulation: ShardSimulation): Sample {
  const { nowMs: atMs } = simulation
  const { figures } = simulation.report()
  // Deriving costs more than the run, and only transactions and sagas need it.
  const derived = simulation.plan.workload.script.length > 0 ? derive(simulation.moment(), atMs).shards : undefined
  // `going`: the group has a leader. By `STARTED_MS`, each initial group should have one.
  const stateOf = (id: number, slots: string): ShardCondition =>
    simulation.isLed(id) ? 'going' : slots === '' || atMs < STARTED_MS ? 'starting' : 'leaderless'
  const groups = figures.table.groups.map(({ id, slots }) => ({
    id,
    slots,
    state: stateOf(id, slots),
    keys: figures.keysByGroup[id] ?? 0,
  }))
  return {
    figures,
    frame: {
      atMs,
      groups,
      moves: figures.table.moves,
      inDoubt: derived?.inDoubt[0] ?? null,
      saga: derived?.sagas[0] ?? null,
    },
  }
}

/**
 * Each span from a group's prepare to its commit or abort. Assumes that a group has one prepared transaction at a time,
 * as it does in these scenarios.
 */
function locksOf(events: readonly ShardEvent[]): readonly Lock[] {
  return events.flatMap(({ step, group, atMs }, at) => {
    if (step !== 'prepare' || group === undefined) return []
    const end = events.slice(at).find((event) => event.group === group && event.outcome !== undefined)
    return [{ group, fromMs: atMs, untilMs: end?.atMs ?? null, outcome: end?.outcome ?? null }]
  })
}

/** The spans in which a group is down or cut off. A single member's fault or a false flush causes no outage. */
function outagesOf(events: readonly ShardEvent[]): ShardRecording['outages'] {
  return events.flatMap(({ kind, fault, group, atMs }) => {
    if (
      kind !== 'fault' ||
      fault === undefined ||
      group === undefined ||
      fault.kind === 'disk-lies' ||
      fault.nodes.length === 1
    )
      return []
    const end = events.find((event) => event.kind === 'healed' && event.fault === fault)
    return [
      {
        group,
        kind: fault.kind === 'cut' ? ('cut' as const) : ('down' as const),
        fromMs: atMs,
        untilMs: end?.atMs ?? null,
      },
    ]
  })
}

/** Counts the keys moved between quiescent samples, and those that hashing modulo N would have moved. */
function resizesOf(quiescent: readonly Sample[], { workload: { filled } }: ShardPlan): readonly Resize[] {
  const hashes = Array.from({ length: filled.keys }, (_, at) => murmur3(utf8Encode(`${filled.prefix}${at}`)))
  return quiescent.slice(1).map((after, at) => {
    const before = present(quiescent[at], 'a quiescent sample precedes each resize')
    const [from, to] = [before.frame.groups.length, after.frame.groups.length]
    return {
      fromMs: before.frame.atMs,
      untilMs: after.frame.atMs,
      from,
      to,
      keys: filled.keys,
      moved: after.figures.keysMoved - before.figures.keysMoved,
      movedByModulo: hashes.filter((hash) => hash % from !== hash % to).length,
    }
  })
}

/**
 * Records until the script and its slot moves have ended. With `isAudited`, it runs to the simulation's own end, when
 * all transactions are resolved and all keys have been read back.
 */
export function recordRun(
  { requests = [], ...overrides }: ShardScript,
  seed: number,
  isAudited = false,
): ShardRecording {
  const plan = calmPlan('transactions', seed, {
    ...overrides,
    workload: { ...overrides.workload, script: requests.map(toSimulatorRequest) },
  })
  const events: ShardEvent[] = []
  let nextFrameMs = 0
  const onEvent = (event: ShardEvent): void => {
    events.push(event)
    // Take a frame at once after a displayed event, a saga's progress record, or the end of a move.
    if (stepOf(event) !== null || event.step === 'saga-note' || event.step === 'finish') nextFrameMs = 0
  }
  const simulation = new ShardSimulation(plan, { onEvent, continuesAfterViolation: true })
  const samples: Sample[] = []
  const isOver = (): boolean =>
    !isAudited &&
    simulation.nowMs >= plan.durationMs &&
    !samples.slice(-1).some((sample) => isPlanRunning(sample.figures.table))
  do {
    if (simulation.nowMs < nextFrameMs) continue
    samples.push(sampleOf(simulation))
    nextFrameMs = simulation.nowMs + FRAME_EVERY_MS
  } while (!isOver() && simulation.step())
  samples.push(sampleOf(simulation))
  const { figures, violations, counts } = simulation.report()
  // The last sample before each new rebalancing, and the final one.
  const quiescent = samples.filter(
    (sample, at) => sample.figures.table.plan.id !== samples[at + 1]?.figures.table.plan.id,
  )
  const isPreloaded = ({ groups }: ShardFrame): boolean =>
    groups.reduce((sum, { keys }) => sum + keys, 0) >= plan.workload.filled.keys
  // The checks must know if a final read got no response. `at` is a request's index in the script.
  const unanswered = requests.flatMap(({ is, atMs }, at) =>
    is === 'last' && !figures.answers.some((answer) => answer.at === at)
      ? [{ at, askedAtMs: atMs, answeredAtMs: simulation.nowMs, outcome: 'unknown', values: [] }]
      : [],
  )
  return {
    durationMs: Math.ceil(simulation.nowMs),
    faultsUntilMs: plan.durationMs,
    frames: samples.map(({ frame }) => frame),
    steps: events.flatMap((event) => stepOf(event) ?? []),
    locks: locksOf(events),
    outages: outagesOf(events),
    resizes: resizesOf(quiescent, plan),
    quiescentFrames: quiescent.map(({ frame }) => frame).filter(isPreloaded),
    transactions: figures.transactions,
    answered: counts.operationsOk,
    violations,
    requests: [...figures.answers, ...unanswered].map((answer) => {
      const request = present(requests[answer.at], 'an answer has a request')
      return {
        ...answer,
        label: request.label,
        ...(request.is && { is: request.is }),
        answer: describeResponse(answer, request),
      }
    }),
  }
}
