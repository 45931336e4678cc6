/** The steps that stop one member, start it, and wait until it has caught up. */
import type { ControlledService } from '../../../../contract/operation-settings'
import type { Explanation } from '../../../../contract/plans'
import { isDown } from '../../../../core/observation'
import { waitUntil } from '../../platform/time/wait'
import { CHECK_COMMANDS, commandFailure } from '../command-failure'
import { memberName, OperationError, text, type ClusterSnapshot, type Context, type Step } from '../verb'
import { CatchUp } from '../../../../core/observe'
import { observationOf, responds } from './readiness'

/** systemd waits as long before it kills a service. */
const STOP_TIMEOUT_MS = 90_000
/** Allows for crash recovery, and for loading the data. */
const START_TIMEOUT_MS = 120_000
const CATCH_UP_TIMEOUT_MS = 600_000
const POLL_INTERVAL_MS = 100
/** Behind a proxy, a stopped member does not refuse connections. It counts as stopped after this long a silence. */
const SILENCE_MS = 5_000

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

  /** A start command may stay in the foreground, so it is awaited only until the member responds. */
  async function start(context: Context<Control>): Promise<void> {
    let failure: Error | null = null
    context.shell(memberId, service.start).then(
      (result) =>
        (failure =
          result.exitCode === 0 ? null : new OperationError(commandFailure({ name, service }, result, service.start))),
      (error: Error) => (failure = error),
    )
    const wait = { timeoutMs: START_TIMEOUT_MS, intervalMs: POLL_INTERVAL_MS, signal: context.signal }
    await waitUntil(async () => (await isUp(context)) || failure !== null, wait)
    if (!(await isUp(context))) throw failure ?? new Error(`${name} does not respond.`)
  }

  return [
    {
      id: `${prefix}stop`,
      memberId,
      host,
      title: text(`Stop ${name}`, `停止 ${name}`),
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
        const result = await context.shell(memberId, service.stop)
        // Some commands fail if the member is not running.
        if (result.exitCode !== 0 && !(await isRefusing(context)))
          throw new OperationError(commandFailure({ name, service }, result, service.stop), {
            hadNoEffect: await isUp(context),
          })
        context.remember(stoppedAt, String(Date.now()))
      },
      async undo(context) {
        if (!responds(cluster.moment, memberId) || (await isUp(context))) return
        await start(context)
        for (const step of afterStart) await step.send?.(context)
      },
    },
    {
      id: `${prefix}start`,
      memberId,
      host,
      title: text(`Start ${name}`, `启动 ${name}`),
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
  const [name, progress, before] = [memberName(cluster, memberId), new CatchUp(memberId), cluster.derivation]
  return {
    id: `${prefix}catch-up`,
    memberId,
    title: text(`Wait until ${name} has caught up`, `等待 ${name} 追上`),
    command: '',
    timeoutMs: CATCH_UP_TIMEOUT_MS,
    advice: text(
      'Check that it came back in its role and replicates. No further member was stopped.',
      '请确认它以原有角色恢复并正在复制。未再停止其他成员。',
    ),
    isSafePoint: true,
    async isDone(context) {
      const reason = await whyStuck?.(context)
      if (reason) throw new OperationError(reason)
      const view = await context.observe()
      const { state, margin } = view.derivation
      const isAsBefore =
        state === 'quorate' || (before.state !== 'quorate' && (margin.canLose ?? -1) >= (before.margin.canLose ?? -1))
      return progress.isComplete(view) && isAsBefore
    },
  }
}
