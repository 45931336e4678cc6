/** The steps that stop one member, start it, and wait until it has caught up. */
import type { ControlledService } from '#contract/operation-settings'
import type { Explanation } from '#contract/plans'
import { t, TextError } from '#core/base'
import { isDown } from '#core/observation'
import { waitUntil } from '../../platform/time/wait'
import { CHECK_COMMANDS, commandFailure } from '../command-failure'
import { currentIdOf } from '../unidentified'
import { memberName, OperationError, type ClusterSnapshot, type Context, type Step } from '../verb'
import { CatchUp } from '#core/observe'
import { observationOf, responds } from './readiness'
import { runStart, runStop, untilUnitStops } from './transition'

/** Both count from when the host was last seen at work on the member. */
const STOP_TIMEOUT_MS = 90_000
const START_TIMEOUT_MS = 120_000
const CATCH_UP_TIMEOUT_MS = 600_000
const POLL_INTERVAL_MS = 100
/** Behind a proxy, a stopped member does not refuse connections. It counts as stopped after this long a silence. */
const SILENCE_MS = 5_000
/** After its stop command was interrupted, a silent member may be writing its data for this long. */
const LAST_SAVE_MS = 300_000

interface HostRestart<Control> {
  readonly memberId: string
  readonly service: ControlledService
  /** Makes the ids of its steps unique. */
  readonly prefix: string
  readonly pausesWrites: boolean
  /** It goes on shutting down once it refuses connections, so only `isUp` shows its end. */
  readonly outlivesPort?: boolean
  /** The engine's own steps, once the member responds again. */
  readonly afterStart: readonly Step<Control>[]
}

export function stopAndStart<Control>(
  cluster: ClusterSnapshot,
  { memberId, service, prefix, pausesWrites, afterStart, outlivesPort }: HostRestart<Control>,
  isUp = async (context: Context<Control>): Promise<boolean> => responds((await context.observe()).moment, memberId),
): [stop: Step<Control>, start: Step<Control>, ...Step<Control>[]] {
  const [name, { host }, stoppedAt] = [memberName(cluster, memberId), service, `${prefix}stopped-at`]
  const isRefusing = async (context: Context<Control>): Promise<boolean> =>
    isDown(observationOf((await context.observe()).moment, memberId)?.reachability)

  async function start(context: Context<Control>): Promise<void> {
    const result = await runStart(context, memberId, service, () => isUp(context))
    if (result !== null && result.exitCode !== 0 && !(await isUp(context)))
      throw new OperationError(commandFailure({ name, service }, result, service.start))
    const wait = { timeoutMs: START_TIMEOUT_MS, intervalMs: POLL_INTERVAL_MS, signal: context.signal }
    if (!(await waitUntil(() => isUp(context), wait))) throw new TextError(t`${name} is not responding.`)
  }

  /** A start must not overlap with the stop that it reverses. */
  async function awaitInterruptedStop(context: Context<Control>): Promise<void> {
    await untilUnitStops(context, memberId, service)
    if (context.recall(stoppedAt) !== undefined) return
    const isSettled = async (): Promise<boolean> => {
      if ((await isUp(context)) || (await isRefusing(context))) return true
      // It throws if the host is silent too.
      await context.shell(memberId, ':')
      context.keepWaiting()
      return false
    }
    await waitUntil(isSettled, { timeoutMs: LAST_SAVE_MS, intervalMs: SILENCE_MS, signal: context.signal })
  }

  return [
    {
      id: `${prefix}stop`,
      memberId,
      host,
      title: t`Stop ${name}`,
      command: service.stop,
      timeoutMs: STOP_TIMEOUT_MS,
      advice: CHECK_COMMANDS,
      changesTopology: true,
      stopsMember: true,
      // No budget can shorten this pause: the way back is to start the member, like the way forward.
      ...(pausesWrites && { pausesWrites, isPointOfNoReturn: true }),
      async isDone(context) {
        const sinceMs = Number(context.recall(stoppedAt) ?? NaN)
        if (Number.isNaN(sinceMs)) return false
        return !outlivesPort && Date.now() - sinceMs < SILENCE_MS ? isRefusing(context) : !(await isUp(context))
      },
      async send(context) {
        const result = await runStop(context, memberId, service)
        // Some commands fail if the member is not running.
        if (result.exitCode !== 0 && !(await isRefusing(context)))
          throw new OperationError(commandFailure({ name, service }, result, service.stop), {
            hadNoEffect: await isUp(context),
          })
        context.remember(stoppedAt, String(Date.now()))
      },
      async undo(context) {
        if (!responds(cluster.moment, memberId)) return
        await awaitInterruptedStop(context)
        if (await isUp(context)) return
        await start(context)
        for (const step of afterStart) await step.send?.(context)
      },
    },
    {
      id: `${prefix}start`,
      memberId,
      host,
      title: t`Start ${name}`,
      command: service.start,
      timeoutMs: START_TIMEOUT_MS,
      advice: CHECK_COMMANDS,
      ...(pausesWrites && { resumesWrites: true }),
      isDone: isUp,
      send: start,
    },
    ...afterStart.map((step) => ({ ...step, id: prefix + step.id })),
  ]
}

export function catchUp<Control>(
  cluster: ClusterSnapshot,
  memberId: string,
  prefix: string,
  whyStuck?: (context: Context<Control>) => Promise<Explanation | null>,
): Step<Control> {
  const name = memberName(cluster, memberId)
  const before = cluster.derivation
  let progress: CatchUp | undefined
  return {
    id: `${prefix}catch-up`,
    memberId,
    title: t`Wait until ${name} has caught up`,
    command: '',
    timeoutMs: CATCH_UP_TIMEOUT_MS,
    advice: t`Check that the member came back in its role and is replicating. No further member was stopped.`,
    isSafePoint: true,
    async isDone(context) {
      const reason = await whyStuck?.(context)
      if (reason) throw new OperationError(reason)
      const view = await context.observe()
      progress ??= new CatchUp(currentIdOf(view.moment, memberId))
      const { state, margin } = view.derivation
      const isAsBefore =
        state === 'quorate' || (before.state !== 'quorate' && (margin.canLose ?? -1) >= (before.margin.canLose ?? -1))
      return progress.isComplete(view) && isAsBefore
    },
  }
}
