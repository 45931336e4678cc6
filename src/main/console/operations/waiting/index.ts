/** Watches the steps of one run while they wait: shows what the member is doing, and ends a wait that is in vain. */
import type { Explanation } from '#contract/plans'
import { reportsPosition } from '#core/leadership'
import type { ClusterMoment, NodeObservation } from '#core/observation'
import { sleep } from '../../platform/time/wait'
import { withNewcomer } from '../add/newcomer'
import { ofKind } from '../effects'
import type { Execution } from '../execution'
import type { Fleet } from '../gate/fleet'
import type { Question } from '../gate/probe'
import { runsCommand } from '../gate/step-effects'
import { factsOf } from '../member-facts'
import type { AttemptTracking } from '../pending-commands'
import { ACTIVITY_KEY } from '../progress'
import { addressOf } from '../repair/address'
import { observationOf } from '../restart/readiness'
import type { StepRun } from '../step-run'
import { memberName, type ClusterSnapshot, type Step } from '../verb'
import { activityOf, type Doing } from './activity'
import { parseServer, serverScript, type ServerReading } from './host'
import { copyFailed, exited, isCopyLooping, primariesOf, repeatedError, whyLeaderGone } from './premises'

/** A step that has waited for long is looked at less often. */
const LOOK = { msMin: 1_000, shareOfAge: 0.02, msMax: 30_000 }
const HOST_TIMEOUT_MS = 5_000
/** A step that follows any primary gets this long to end by itself. */
const SUCCESSION_MS = 3_000
/**
 * How long a started server is absent before it counts as exited. One that was never seen may still be in its launcher.
 * A change of settings first gets to rescue its start.
 */
const ABSENCE_MS = { seen: 3_000, unseen: 10_000, rescued: 15_000 }

/** Tells how long something has been so without a break. */
class Streak {
  #sinceMs = Infinity

  hasLasted(isSo: boolean, ms: number): boolean {
    this.#sinceMs = isSo ? Math.min(this.#sinceMs, performance.now()) : Infinity
    return performance.now() - this.#sinceMs >= ms
  }
}

/** Repeats `look` until it finds a cause. Resolves to null once the signal aborts. */
async function repeat(
  signal: AbortSignal,
  look: (ageMs: number) => Promise<Explanation | null>,
): Promise<Explanation | null> {
  for (const beganMs = performance.now(); ;) {
    await sleep(Math.min(LOOK.msMax, Math.max(LOOK.msMin, (performance.now() - beganMs) * LOOK.shareOfAge)), signal)
    const cause = signal.aborted ? null : await look(performance.now() - beganMs)
    if (signal.aborted) return null
    if (cause !== null) return cause
  }
}

export class Waiting {
  readonly #execution: Execution
  readonly #fleet: Fleet
  readonly #planned: ClusterSnapshot
  /** Shows the primaries that the run counts on. Null from a step that replaces them until the next look. */
  #led: ClusterMoment | null

  constructor(execution: Execution, fleet: Fleet) {
    this.#execution = execution
    this.#fleet = fleet
    this.#planned = withNewcomer(execution.session.snapshot)
    this.#led = execution.session.cluster.view().moment
  }

  /** Ends the step if it waits in vain. Resolves then, or once the signal aborts. */
  async watch(run: StepRun, signal: AbortSignal): Promise<void> {
    const { step, index } = run
    if (step.pausesWrites ?? step.promotes ?? step.isPointOfNoReturn ?? step.resumesWrites) this.#led = null
    const [whyExited, whyCopyFailed] = [this.#exitCheck(step), this.#copyCheck(run)]
    const succession = new Streak()
    const cause = await repeat(signal, async (ageMs) => {
      const lastCommand = run.tracking?.lastCommand
      const isStarted = lastCommand ? lastCommand === 'start' : this.#awaitsStarted(index)
      const isAwaited = isStarted || step.command === ''
      const server = isAwaited && !run.isHostLost ? await this.#readServer(step, ageMs).catch(() => null) : null
      if (signal.aborted) return null
      this.#show(run, run.isHostLost ? { state: 'host-lost' } : this.#activityOf(step, isAwaited, server))
      const replaced = this.#whyReplaced(step)
      if (succession.hasLasted(replaced !== null, SUCCESSION_MS)) return replaced
      return (isStarted ? whyExited(server, run.tracking) : null) ?? whyCopyFailed(isStarted ? server : null)
    })
    if (cause !== null) run.end(cause)
  }

  /** Resolves to why a server that an undo has started will not come up, or to null once the signal aborts. */
  watchUndo(step: Step<unknown>, tracking: AttemptTracking, signal: AbortSignal): Promise<Explanation | null> {
    const whyExited = this.#exitCheck(step)
    return repeat(signal, async (ageMs) =>
      tracking.lastCommand === 'start'
        ? whyExited(await this.#readServer(step, ageMs).catch(() => null), tracking)
        : null,
    )
  }

  #exitCheck(
    step: Step<unknown>,
  ): (server: ServerReading | null, tracking: AttemptTracking | null) => Explanation | null {
    const mayRescue = this.#execution.procedure.settings !== undefined && step.command !== ''
    const absence = new Streak()
    let wasSeen = step.command === ''
    return (server, tracking) => {
      wasSeen ||= server?.process === 'running'
      const patienceMs = ABSENCE_MS[mayRescue ? 'rescued' : wasSeen ? 'seen' : 'unseen']
      const idleMs = tracking?.idleMs() ?? Infinity
      const isAbsent = idleMs > 0 && server?.process === 'absent' && this.#observationOf(step)?.reachability !== 'ok'
      const hasExited = absence.hasLasted(isAbsent, patienceMs) && idleMs >= patienceMs
      return hasExited ? exited(this.#nameOf(step), server?.errors ?? []) : null
    }
  }

  #copyCheck(run: StepRun): (server: ServerReading | null) => Explanation | null {
    const [{ step }, { cluster }] = [run, this.#execution.session]
    const beganAtMs = cluster.view().moment.atMs
    let firstErrors: readonly string[] | undefined
    return (server) => {
      const own = this.#observationOf(step)
      // A step that can send ends a failing copy itself.
      if (step.send !== undefined) return null
      firstErrors ??= server?.errors
      const error = run.isUnanswered && firstErrors && server ? repeatedError(firstErrors, server.errors) : undefined
      const hasFailed = error !== undefined || (own && isCopyLooping(cluster.view().moment, own.nodeId, beganAtMs))
      return hasFailed ? copyFailed(this.#nameOf(step), error) : null
    }
  }

  #nameOf({ memberId }: Step<unknown>): string {
    return memberName(this.#planned, memberId ?? '')
  }

  #whyReplaced(step: Step<unknown>): Explanation | null {
    const { session, procedure, progress } = this.#execution
    // The clean-up after a retirement follows any primary.
    const retires = procedure.steps.some(({ effects = [] }) => ofKind(effects, 'retires').length > 0)
    if (step.command !== '' || step.isPointOfNoReturn || retires) return null
    const { moment } = session.cluster.view()
    const memberId = step.memberId && session.ownId(step.memberId)
    if (this.#led === null || primariesOf(this.#led, memberId).length === 0) this.#led = moment
    return whyLeaderGone(this.#led, moment, memberId, [memberId, progress.plan.candidate?.memberId])
  }

  /** True if the step waits for a member that the run has started, and not taken down since. */
  #awaitsStarted(index: number): boolean {
    const { procedure, progress } = this.#execution
    const { memberId, command } = procedure.steps[index] ?? {}
    const runs = (step: Step<unknown>, kind: 'start' | 'stop'): boolean => runsCommand(step, kind, this.#planned)
    const takesDown = (step: Step<unknown>): boolean =>
      step.stopsMember ?? (runs(step, 'stop') || ofKind(step.effects ?? [], 'replaces-data').length > 0)
    const last = procedure.steps.findLastIndex(
      (step, i) => i < index && step.memberId === memberId && (runs(step, 'start') || takesDown(step)),
    )
    const step = procedure.steps[last]
    // The plan of a stop also shows the start of its rollback.
    const isStart = step !== undefined && runs(step, 'start') && !runs(step, 'stop')
    return isStart && progress.sent.has(last) && command === ''
  }

  /** The polls know a newcomer under the engine's own id. */
  #observationOf({ memberId }: Step<unknown>): NodeObservation | undefined {
    const { session } = this.#execution
    const [{ moment }, { newcomer }] = [session.cluster.view(), this.#planned]
    if (memberId === null) return undefined
    const found = newcomer?.id === memberId && moment.expected.find(({ endpoint }) => endpoint === newcomer.endpoint)
    return observationOf(moment, found ? found.id : session.ownId(memberId))
  }

  /** A member that is down on purpose does nothing. */
  #activityOf(step: Step<unknown>, isAwaited: boolean, server: ServerReading | null): Doing | null {
    const own = this.#observationOf(step)
    const isShown = isAwaited ? own !== undefined || server !== null : own?.reachability === 'ok' && !step.stopsMember
    return isShown ? activityOf(this.#execution.session.cluster.view(), own, server) : null
  }

  /** Null while the member replicates, or if it has no host to ask. */
  async #readServer(step: Step<unknown>, ageMs: number): Promise<ServerReading | null> {
    const [{ session }, planned, memberId] = [this.#execution, this.#planned, step.memberId ?? '']
    const [service, own, { newcomer }] = [planned.services[memberId], this.#observationOf(step), planned]
    if (service === undefined || reportsPosition(own)) return null
    const { id: clusterId, kind } = session.cluster.info
    if (service.daemon !== undefined)
      return {
        process: (await this.#fleet.isContainerDown(clusterId, memberId, service)) ? 'absent' : 'unknown',
        errors: [],
      }
    const signatures = new Map([...(await this.#fleet.signatures())].filter(([each]) => each === kind))
    const question: Question = { addresses: [addressOf(planned, memberId).host], sockets: '', paths: [], signatures }
    const member = { id: memberId, name: memberName(planned, memberId) }
    const logFiles = factsOf({ cluster: planned, member, service }).logFiles.map(({ value }) => value)
    const script = serverScript(question, service, logFiles, 1 + Math.ceil(ageMs / 60_000))
    const { output } = await session.attempt((context) => context.shell(memberId, script), HOST_TIMEOUT_MS)
    const beside =
      newcomer?.id === memberId
        ? this.#fleet.serversBesideNew(clusterId, newcomer)
        : this.#fleet.serversBeside(clusterId, session.ownId(memberId))
    const others = beside.filter(({ id, state }) => state === 'up' && id !== own?.nodeId)
    return parseServer(output, question, others)
  }

  #show({ step, index }: StepRun, doing: Doing | null): void {
    const { progress, record } = this.#execution
    const value = doing ? JSON.stringify({ step: index, member: this.#nameOf(step), ...doing }) : ''
    if (value !== (progress.memory.get(ACTIVITY_KEY) ?? '')) record({ type: 'remembered', key: ACTIVITY_KEY, value })
  }
}
