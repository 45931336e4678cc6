/** The faults of a probe: one at a time, with calm between them. */
import { setTimeout as sleep } from 'node:timers/promises'
import { isUnderWay } from '../../../contract/operations'
import type { ProbeFault, ProbeFaultKind, ProbeSettings } from '../../../contract/probe'
import type { SandboxState } from '../../../contract/sandbox'
import type { Random } from '../../../core/base'
import type { Target } from './target'

const LIMITS = {
  /** A fault lasts about this long, and so does the calm before it, unless elections need longer. */
  spanMs: 1_500,
  spanElections: 5,
  /** A long probe has longer faults, not more than about this many. */
  faultsMax: 200,
  undoTries: 3,
  undoPauseMs: 500,
} as const
const SLOW = {
  kind: 'link',
  bothWays: true,
  cut: false,
  latencyMs: 100,
  jitterMs: 50,
  loss: 0.05,
  bytesPerSecondMax: null,
} as const

export const electionMsOf = ({ timing }: SandboxState): number => timing.tickMs * timing.electionTicks

export interface FaultOptions {
  readonly target: Target
  readonly settings: ProbeSettings
  readonly random: Random
  readonly elapsedMs: () => number
  /** Ends the fault in force, and makes no more. */
  readonly signal: AbortSignal
  readonly onFaults: (faults: readonly ProbeFault[]) => void
}

/**
 * Returns null if the cluster has too few running members for this kind. Members that somebody else took down are left
 * alone.
 */
function draw(
  kind: ProbeFaultKind,
  { nodes }: SandboxState,
  aim: string | null,
  random: Random,
): { members: string[]; fault: Parameters<Target['harm']>[0] } | null {
  const running = nodes
    .filter(({ state }) => state === 'running')
    .map(({ nodeId }) => ({ nodeId, rank: nodeId === aim ? -1 : random.next() }))
    .sort((one, other) => one.rank - other.rank)
    .map(({ nodeId }) => nodeId)
  const [first, second] = running
  if (first === undefined) return null
  if (kind === 'kill' || kind === 'pause') return { members: [first], fault: { kind, nodeId: first } }
  if (second === undefined) return null
  if (kind === 'slow') return { members: [first, second], fault: { ...SLOW, from: first, to: second } }
  const members = running.slice(0, random.integer(1, Math.ceil(running.length / 2))).sort()
  return {
    members,
    fault: { kind, groups: [members, nodes.map(({ nodeId }) => nodeId).filter((each) => !members.includes(each))] },
  }
}

/** Returns why the fault is still in force; null if it is not. */
async function undo(target: Target, faultId: string): Promise<string | null> {
  for (let tries = 1; ; tries++) {
    const undone = await target.undo(faultId)
    if (undone.ok || undone.error.code === 'not-found') return null
    if (tries === LIMITS.undoTries) return `A fault could not be undone: ${undone.error.message}`
    await sleep(LIMITS.undoPauseMs)
  }
}

/** Resolves when the time is up and the last fault is undone; or earlier with the reason why a fault stays. */
export async function makeFaults({
  target,
  settings: { seconds, faults: kinds },
  random,
  elapsedMs,
  signal,
  onFaults,
}: FaultOptions): Promise<string | null> {
  const endMs = seconds * 1_000
  const usualMs = Math.max(
    LIMITS.spanMs,
    LIMITS.spanElections * electionMsOf(target.state()),
    endMs / LIMITS.faultsMax / 2,
  )
  // Even a short probe has every kind once.
  const spanMs = Math.min(usualMs, endMs / (2 * kinds.length + 1))
  const wait = (): Promise<void> =>
    sleep(Math.max(1, Math.min(spanMs * (0.8 + 0.4 * random.next()), endMs - elapsedMs())), undefined, {
      signal,
    }).catch(() => undefined)
  const hasTime = (neededMs: number): boolean => !signal.aborted && elapsedMs() + neededMs < endMs
  let made: readonly ProbeFault[] = []
  for (let turn = 0; hasTime(0); turn++) {
    await wait()
    const [kind, state] = [kinds[turn % kinds.length], target.state()]
    if (kind === undefined || !hasTime(spanMs / 2) || isUnderWay(state.operation)) continue
    // Every other round of the kinds hits the leader.
    const drawn = draw(kind, state, Math.floor(turn / kinds.length) % 2 === 0 ? target.leader() : null, random)
    const fromMs = elapsedMs()
    const inForce = drawn && (await target.harm(drawn.fault))
    if (!drawn || !inForce?.ok) continue
    const fault = { kind, members: drawn.members, fromMs, untilMs: null }
    onFaults([...made, fault])
    await wait()
    const trouble = await undo(target, inForce.value.faultId)
    if (trouble !== null) return trouble
    made = [...made, { ...fault, untilMs: elapsedMs() }]
    onFaults(made)
  }
  return null
}
