/** Fault injection for a consistency test: one fault at a time, with fault-free intervals in between. */
import { setTimeout as sleep } from 'node:timers/promises'
import { isOperationInProgress } from '#contract/managed-change'
import type {
  ConsistencyTestFault,
  ConsistencyTestFaultKind,
  ConsistencyTestSettings,
} from '#contract/consistency-test'
import type { ManagedClusterState } from '#contract/managed'
import { t, textOf, type Random, type Text } from '#core/base'
import type { ConsistencyTestTarget } from './target'

const LIMITS = {
  /** Approximate duration of a fault and of the interval before it, unless elections need longer. */
  spanMs: 1_500,
  spanElections: 5,
  /** Approximate maximum number of faults. A long test uses longer faults instead of more. */
  faultsMax: 200,
  undoTries: 3,
  undoPauseMs: 500,
} as const
const SLOW_LINK = {
  kind: 'link',
  bothWays: true,
  cut: false,
  latencyMs: 100,
  jitterMs: 50,
  loss: 0.05,
  bytesPerSecondMax: null,
} as const

export const electionTimeoutMs = ({ timing }: ManagedClusterState): number => timing.tickMs * timing.electionTicks

export interface NemesisOptions {
  readonly target: ConsistencyTestTarget
  readonly settings: ConsistencyTestSettings
  readonly random: Random
  readonly elapsedMs: () => number
  /** Removes the active fault and stops injecting. */
  readonly signal: AbortSignal
  readonly onFaults: (faults: readonly ConsistencyTestFault[]) => void
}

/**
 * Chooses the members to hit. Returns null if too few are running for this kind of fault. Members that are already down
 * are skipped.
 */
function chooseFault(
  kind: ConsistencyTestFaultKind,
  { nodes }: ManagedClusterState,
  preferredVictim: string | null,
  random: Random,
): { members: string[]; fault: Parameters<ConsistencyTestTarget['injectFault']>[0] } | null {
  const running = nodes
    .filter(({ state }) => state === 'running')
    .map(({ nodeId }) => ({ nodeId, rank: nodeId === preferredVictim ? -1 : random.next() }))
    .sort((one, other) => one.rank - other.rank)
    .map(({ nodeId }) => nodeId)
  const [first, second] = running
  if (first === undefined) return null
  if (kind === 'kill' || kind === 'pause') return { members: [first], fault: { kind, nodeId: first } }
  if (second === undefined) return null
  if (kind === 'slow') return { members: [first, second], fault: { ...SLOW_LINK, from: first, to: second } }
  const members = running.slice(0, random.integer(1, Math.ceil(running.length / 2))).sort()
  return {
    members,
    fault: { kind, groups: [members, nodes.map(({ nodeId }) => nodeId).filter((each) => !members.includes(each))] },
  }
}

/** Removes a fault, with retries. Returns the error message if it is still active, otherwise null. */
async function removeFault(target: ConsistencyTestTarget, faultId: string): Promise<Text | null> {
  for (let tries = 1; ; tries++) {
    const removed = await target.removeFault(faultId)
    if (removed.ok || removed.error.code === 'not-found') return null
    if (tries === LIMITS.undoTries) return t`A fault could not be cleared: ${textOf(removed.error, 'message')}`
    await sleep(LIMITS.undoPauseMs)
  }
}

/**
 * Injects faults until the time is up and the last one is removed. Resolves early with an error message if a fault
 * cannot be removed.
 */
export async function runNemesis({
  target,
  settings: { seconds, faults: kinds },
  random,
  elapsedMs,
  signal,
  onFaults,
}: NemesisOptions): Promise<Text | null> {
  const endMs = seconds * 1_000
  const usualMs = Math.max(
    LIMITS.spanMs,
    LIMITS.spanElections * electionTimeoutMs(target.state()),
    endMs / LIMITS.faultsMax / 2,
  )
  // Even a short test injects every kind once.
  const spanMs = Math.min(usualMs, endMs / (2 * kinds.length + 1))
  const wait = (): Promise<void> =>
    sleep(Math.max(1, Math.min(spanMs * (0.8 + 0.4 * random.next()), endMs - elapsedMs())), undefined, {
      signal,
    }).catch(() => undefined)
  const hasTime = (neededMs: number): boolean => !signal.aborted && elapsedMs() + neededMs < endMs
  let completed: readonly ConsistencyTestFault[] = []
  for (let turn = 0; hasTime(0); turn++) {
    await wait()
    const [kind, state] = [kinds[turn % kinds.length], target.state()]
    if (kind === undefined || !hasTime(spanMs / 2) || isOperationInProgress(state.operation)) continue
    // Every other cycle through the kinds targets the leader.
    const chosen = chooseFault(kind, state, Math.floor(turn / kinds.length) % 2 === 0 ? target.leader() : null, random)
    const fromMs = elapsedMs()
    const injected = chosen && (await target.injectFault(chosen.fault))
    if (!chosen || !injected?.ok) continue
    const fault = { kind, members: chosen.members, fromMs, untilMs: null }
    onFaults([...completed, fault])
    await wait()
    const failure = await removeFault(target, injected.value.faultId)
    if (failure !== null) return failure
    completed = [...completed, { ...fault, untilMs: elapsedMs() }]
    onFaults(completed)
  }
  return null
}
