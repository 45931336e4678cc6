/** The verbs `restart`, `stop` and `start`. A broker that is stopped cleanly hands its partitions over by itself. */
import type { ControlledService } from '#contract/operation-settings'
import type { Refusal } from '#contract/operations'
import type { Explanation } from '#contract/plans'
import { asTranslations, errorText, listedNames, t } from '#core/base'
import { startVerb } from '#console/operations/repair/start'
import { stopVerb, undoOfStop } from '#console/operations/repair/stop'
import { lacksCommands, restartVerb } from '#console/operations/restart'
import { firstReason } from '#console/operations/restart/hand-over'
import { catchUp, stopAndStart } from '#console/operations/restart/member-steps'
import { responds } from '#console/operations/restart/readiness'
import { memberName, OperationError } from '#console/operations/verb'
import type { ClusterSnapshot, Context, Procedure, Step, Verb, VerbRequest } from '#console/operations/verb'
import { retry } from '#console/platform/time/wait'
import { READ_TIMEOUT_MS, stopConditions } from './conditions'
import type { Control } from './control'
import { electStep, LEADER_MOVE, mayElect } from './rebalance'
import { explained, Reader, unlessDenied } from './state'
import { isReady, restartOrder, withoutSpare } from './verdict'

/** Kafka gives its controlled shutdown five minutes. */
const STOP_TIMEOUT_MS = 330_000
/** Includes log recovery. */
const CATCH_UP_TIMEOUT_MS = 3_600_000
const SETTLING = { timeoutMs: 12_000, intervalMs: 500 }
/** A node that waits for a quorum shows no sign of life, and exits after a minute. The next must start before that. */
const BLIND_START_MS = 5_000
/** The wait for a node ends once it has been gone for this long. */
const GONE_MS = 60_000
const OUTAGE = { expectedMs: 30_000 }

interface Facts {
  readonly order: readonly string[]
  readonly running: readonly string[]
  /** The brokers that are some partition's preferred leader; null if the login may not elect. */
  readonly preferred: readonly string[] | null
  readonly topicsWithoutSpare: readonly string[]
}

async function inspect(context: Context<Control>, cluster: ClusterSnapshot, { member }: VerbRequest): Promise<Facts> {
  const state = await new Reader(context, cluster).stateWithMinimums().catch(explained)
  const order = restartOrder(state, member === undefined ? cluster.moment.expected.map(({ id }) => id) : [member])
  const preferred = order.filter((id) => state.partitions.some(({ replicas }) => replicas[0] === id))
  return {
    order,
    running: order.filter((id) => state.running.has(id)),
    preferred: (await mayElect(context.control(state.source))) ? preferred : null,
    topicsWithoutSpare: [...new Set(withoutSpare(state, order).map(({ topic }) => topic))],
  }
}

function hostSteps(
  cluster: ClusterSnapshot,
  memberId: string,
  service: ControlledService,
  prefix: string,
  isUp = (context: Context<Control>): Promise<boolean> => new Reader(context, cluster).isRunning(memberId),
): [stop: Step<Control>, start: Step<Control>] {
  const own = { memberId, service, prefix, pausesWrites: false, afterStart: [], outlivesPort: true }
  const [stop, start] = stopAndStart(cluster, own, isUp)
  return [
    { ...stop, timeoutMs: STOP_TIMEOUT_MS },
    { ...start, changesTopology: true },
  ]
}

function inSyncStep(cluster: ClusterSnapshot, id: string, prefix: string): Step<Control> {
  const name = memberName(cluster, id)
  const advice = t`Check the node’s log. No further node was stopped.`
  let seenAtMs: number | undefined
  return {
    ...catchUp(cluster, id, prefix),
    title: t`Wait until ${name} is in sync`,
    timeoutMs: CATCH_UP_TIMEOUT_MS,
    advice,
    async isDone(context) {
      const state = await new Reader(context, cluster).state().catch(unlessDenied)
      if (seenAtMs === undefined || state?.running.has(id)) seenAtMs = performance.now()
      if (performance.now() - seenAtMs > GONE_MS) {
        const message = t`${name} has exited, or cannot reach a controller.`
        throw new OperationError({ message, advice })
      }
      return state !== null && isReady(state, id)
    },
  }
}

/** What `restart` and `stop` share. */
function planStops(
  cluster: ClusterSnapshot,
  { waive }: VerbRequest,
  { order, running, topicsWithoutSpare }: Facts,
  stepsOf: (id: string, service: ControlledService, prefix: string) => Step<Control>[],
): Omit<Procedure<Control>, 'summary' | 'undo'> | Refusal {
  const lacking = order.flatMap((id) => (cluster.services[id] ? [] : memberName(cluster, id)))
  if (lacking.length > 0) return { code: 'not-offered', ...lacksCommands(lacking.join(', ')) }
  const { canLose } = cluster.derivation.margin
  return {
    ...(running.length > 0 ? { pause: topicsWithoutSpare.length > 0 ? OUTAGE : LEADER_MOVE } : { risk: 'none' }),
    tolerates: { during: canLose && canLose - Math.sign(running.length), after: canLose },
    conditions: stopConditions(cluster, order, topicsWithoutSpare),
    steps: order.flatMap((id, at) => (cluster.services[id] ? stepsOf(id, cluster.services[id], `${at + 1}.`) : [])),
    async guard(context, { stopsMember, memberId }) {
      if (!stopsMember || memberId === null) return null
      const asked = stopConditions(cluster, [memberId], topicsWithoutSpare).filter(
        ({ code, canWaive }) => !(canWaive && waive.includes(code)),
      )
      const whyNot = (): Promise<Explanation | null> =>
        firstReason(asked, context).catch((error: Error) =>
          error instanceof OperationError ? error.explanation : { message: asTranslations(errorText(error)) },
        )
      return retry(whyNot, Boolean, { ...SETTLING, signal: context.signal })
    },
  }
}

export const RESTART: Verb<Control, Facts> = {
  ...restartVerb(),
  description: t`Restarts one node, or all nodes one at a time: standby controllers, the active controller, then brokers. Waits for each to be in sync.`,
  inputs: { member: 'optional', all: 'optional' },
  inspectTimeoutMs: READ_TIMEOUT_MS,
  inspect,
  plan(cluster, request, facts) {
    const { order, preferred } = facts
    const stops = planStops(cluster, request, facts, (id, service, prefix) => [
      ...hostSteps(cluster, id, service, prefix),
      inSyncStep(cluster, id, prefix),
      ...(preferred?.includes(id) ? [electStep(cluster, id, prefix)] : []),
    ])
    if ('code' in stops) return stops
    const names = order.map((id) => memberName(cluster, id)).join(', ')
    const unbalanced = t`The login lacks Alter on the cluster, so preferred leaders will be restored only if auto.leader.rebalance.enable is on.`
    return {
      ...stops,
      summary:
        order.length === 1 ? t`Restart ${listedNames(names)}.` : t`Restart ${listedNames(names)}, in this order.`,
      undo: t`A rollback starts the member that is stopped, and leaves the rest as they are.`,
      warnings: preferred === null ? [unbalanced] : [],
    }
  },
}

export const STOP: Verb<Control, Facts> = {
  ...stopVerb(),
  description: t`Stops a node, provided that the controller quorum and every partition can tolerate losing it.`,
  inputs: { member: 'required', forMs: 'optional' },
  inspectTimeoutMs: READ_TIMEOUT_MS,
  inspect,
  plan(cluster, request, facts) {
    const stops = planStops(cluster, request, facts, (id, service) => hostSteps(cluster, id, service, '').slice(0, 1))
    if ('code' in stops) return stops
    const name = memberName(cluster, request.member ?? '')
    // Without a spare, the pause lasts until the node is started.
    const { pause: _pause, tolerates, ...rest } = stops
    return {
      ...rest,
      summary: t`Stop ${name}.`,
      tolerates: { ...tolerates, after: tolerates.during },
      undo: undoOfStop(name, request),
    }
  },
}

export const START: Verb<Control, { readonly isRunning: boolean; readonly hasController: boolean }> = {
  ...startVerb(),
  description: t`Starts a node that is down, and waits until it is in sync.`,
  async inspect(context, cluster, { member = '' }) {
    const state = await new Reader(context, cluster).state().catch(() => null)
    return { hasController: state !== null, isRunning: state?.running.has(member) ?? responds(cluster.moment, member) }
  },
  plan(cluster, { member: id = '' }, { isRunning, hasController }) {
    const [name, service, { canLose }] = [memberName(cluster, id), cluster.services[id], cluster.derivation.margin]
    if (service === undefined) return { code: 'not-offered', ...lacksCommands(name) }
    const unverified = t`No active controller can be reached, so Quorate will not wait for ${name}. Start the other nodes immediately: if there is no quorum, a broker exits after a minute.`
    const [, start] = hostSteps(cluster, id, service, '')
    const blindStart: Step<Control> = {
      ...start,
      isDone: (context) => Promise.resolve(isRunning || context.recall('started') !== undefined),
      async send(context) {
        const endMs = performance.now() + BLIND_START_MS
        const [, timed] = hostSteps(cluster, id, service, '', () => Promise.resolve(performance.now() > endMs))
        await timed.send?.(context)
        context.remember('started', id)
        context.report(unverified)
      },
    }
    return {
      summary: isRunning ? t`${name} is already running.` : t`Start ${name}.`,
      tolerates: { during: canLose, after: isRunning ? canLose : null },
      undo: t`Stop ${name}.`,
      warnings: hasController ? [] : [unverified],
      conditions: [],
      isPersistent: true,
      steps: hasController ? [start, inSyncStep(cluster, id, '')] : [blindStart],
    }
  },
}
