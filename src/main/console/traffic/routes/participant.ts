/** What routes add to operations: new connections wait while writes pause, and a member is drained before a restart. */
import type { Route } from '#contract/routes'
import { listedNames, remedy, t, textOf } from '#core/base'
import type { AddedStep, Participant, ParticipantContext, PlannedOperation } from '../../operations'
import { ROUTE_IN_DOUBT_KEY } from '../../operations/progress'
import { memberName, OperationError } from '../../operations/verb'
import { waitUntil } from '../../platform/time/wait'
import { withTimeoutOr } from '../../platform/time/with-timeout'
import { ClientPauses } from './client-pause'
import {
  hasFollowed,
  leadsToPrimary,
  MOVABLE,
  movableCondition,
  movesPrimary,
  requireFollowed,
  unroutedWarnings,
} from './following'
import { withRole, type Resolution } from './ports'
import type { Reconciler } from './reconciler'

/** Connections that were just accepted get this long to finish. Pooled ones never do, and write meanwhile. */
const SETTLE_MS = 1_000
const HOLD_TIMEOUT_MS = 10_000
const DRAIN_MS = 10_000
const NEW_PRIMARY_MS = 15_000
const STEP_TIMEOUT_MS = 30_000

export interface ParticipantPorts {
  readonly reconcilersOf: (clusterId: string) => readonly Reconciler[]
  readonly resolve: (route: Route) => Resolution
  readonly setDraining: (clusterId: string, memberId: string, isDraining: boolean) => void
}

function stepsOf(operation: PlannedOperation, all: readonly Reconciler[]): AddedStep[] {
  const { cluster, input, pausesWrites, restartedIds, retiredIds = [] } = operation
  const namesOf = (some: readonly Reconciler[]): string =>
    some
      .map(({ route }) => route.name)
      .sort()
      .join(', ')
  const [held, names] = [namesOf(all.filter((each) => leadsToPrimary(each, input.group))), namesOf(all)]
  const step = { command: '', timeoutMs: STEP_TIMEOUT_MS, isRequired: false }
  const holding: AddedStep[] = [
    {
      ...step,
      id: 'hold',
      at: 'before-pause',
      isRequired: operation.verb !== 'failover',
      title: t`Hold new connections to ${listedNames(held)}`,
    },
    { ...step, id: 'release', at: 'after-pause', title: t`Release the connections to ${listedNames(held)}` },
  ]
  const verify: AddedStep = {
    ...step,
    id: 'verify',
    at: 'after',
    title: t`Verify that the primary is reachable through ${listedNames(held)}`,
    timeoutMs: 2 * STEP_TIMEOUT_MS,
    isRequired: true,
  }
  const draining = (memberId: string): AddedStep[] => {
    const name = memberName(cluster, memberId)
    const drain = t`Drain ${name} from ${listedNames(names)}`
    const restore = retiredIds.includes(memberId)
      ? t`Update the members of ${listedNames(names)}`
      : t`Return ${name} to ${listedNames(names)}`
    return [
      { ...step, id: 'drain', at: 'before-restart', memberId, title: drain },
      { ...step, id: 'restore', at: 'after-restart', memberId, title: restore },
    ]
  }
  return [
    ...(pausesWrites && held !== '' ? holding : []),
    ...(names === '' ? [] : restartedIds.flatMap(draining)),
    ...((movesPrimary(operation) || ['confirm-primary', 'bootstrap'].includes(operation.verb)) && held !== ''
      ? [verify]
      : []),
  ]
}

/** Waiting for such a proxy would prolong the pause of the others. */
function isOutOfReach(reconciler: Reconciler): boolean {
  const { state, problem } = reconciler.status()
  return state === 'unknown' && problem !== null
}

/** Resolves to false if the proxy may still accept connections. */
async function hold(reconciler: Reconciler, signal: AbortSignal): Promise<boolean> {
  if (!isOutOfReach(reconciler)) await reconciler.sync()
  if (reconciler.state === null) return reconciler.status().state !== 'unknown'
  await reconciler.hold(signal)
  const isIdle = async (): Promise<boolean> => {
    await reconciler.sync()
    return reconciler.status().traffic?.connections === 0
  }
  await waitUntil(isIdle, { timeoutMs: SETTLE_MS, intervalMs: 20, signal })
  return reconciler.status().state === 'holding'
}

/** A route that cannot be held cannot be moved either. That stops a run which relied on it, before its first pause. */
async function holdAll(
  reconcilers: readonly Reconciler[],
  context: ParticipantContext,
  pauses: ClientPauses,
): Promise<void> {
  const mayStop =
    !pauses.wasBegun(context) &&
    context.plan.conditions.some(({ code, status }) => code === MOVABLE && status === 'met')
  const signal = AbortSignal.any([context.signal, AbortSignal.timeout(HOLD_TIMEOUT_MS)])
  pauses.begin(context)
  const held = await Promise.all(
    reconcilers.map((each) =>
      withTimeoutOr(
        hold(each, signal).catch(() => false),
        HOLD_TIMEOUT_MS,
        false,
      ),
    ),
  )
  const names = reconcilers.flatMap(({ route }, i) => (held[i] ? [] : route.name)).join(', ')
  if (names === '') return
  const message = t`The connections to ${listedNames(names)} could not be held.`
  if (mayStop) throw new OperationError({ message, advice: remedy.see('route', 'list') })
  context.report(message)
}

async function verifyAll(
  reconcilers: readonly Reconciler[],
  context: ParticipantContext,
  pauses: ClientPauses,
): Promise<void> {
  const moved = context.outcome === 'done' ? reconcilers : []
  context.remember(ROUTE_IN_DOUBT_KEY, 'true')
  await pauses.report(
    context,
    Promise.all(moved.map((each) => requireFollowed(each, () => context.observe(), context.signal))),
  )
  const mayBeHeld =
    pauses.wasBegun(context) && reconcilers.some((each) => ['holding', 'unknown'].includes(each.status().state))
  context.remember(ROUTE_IN_DOUBT_KEY, String(mayBeHeld))
}

/** Waits until the proxy leads to the new primary, or after a rollback to the former one. */
async function release(reconciler: Reconciler, context: ParticipantContext, ports: ParticipantPorts): Promise<void> {
  const isReady = async (): Promise<boolean> => {
    await context.observe()
    await reconciler.sync()
    return reconciler.state?.limit !== 0 || (!ports.resolve(reconciler.route).isStale && reconciler.isConfirmed)
  }
  await waitUntil(isReady, { timeoutMs: NEW_PRIMARY_MS, intervalMs: 50, signal: context.signal }).finally(() =>
    reconciler.release(),
  )
}

export async function drain(
  reconciler: Reconciler,
  memberId: string,
  signal: AbortSignal,
  ports: Pick<ParticipantPorts, 'resolve'>,
): Promise<void> {
  const member = ports.resolve(withRole(reconciler.route, 'any')).destinations?.find(({ id }) => id === memberId)
  const isDrained = async (): Promise<boolean> => {
    await reconciler.sync()
    return member === undefined || (await reconciler.connectionsTo(member)) === 0
  }
  await waitUntil(isDrained, { timeoutMs: DRAIN_MS, intervalMs: 100, signal })
}

async function run(
  { id, memberId = '' }: AddedStep,
  context: ParticipantContext,
  ports: ParticipantPorts,
  pauses: ClientPauses,
): Promise<void> {
  const { clusterId, input } = context.plan
  const isPause = id !== 'drain' && id !== 'restore'
  const reconcilers = ports.reconcilersOf(clusterId).filter((each) => !isPause || leadsToPrimary(each, input.group))
  if (id === 'verify') return verifyAll(reconcilers, context, pauses)
  if (id === 'hold') return holdAll(reconcilers, context, pauses)
  if (!isPause) ports.setDraining(clusterId, memberId, id === 'drain')
  await Promise.all(
    reconcilers.map((each) => {
      if (isOutOfReach(each)) return Promise.resolve(void each.release().catch(() => undefined))
      if (isPause) return release(each, context, ports)
      return id === 'drain' ? drain(each, memberId, context.signal, ports) : each.sync()
    }),
  ).finally(() => id === 'release' && pauses.watch(context, () => reconcilers.every(hasFollowed)))
  for (const { name, problem } of reconcilers.map((each) => each.status()))
    if (problem !== null) throw new OperationError({ message: t`Route ${name}: ${textOf(problem, 'message')}` })
}

export function routesParticipant(ports: ParticipantPorts): Participant {
  const pauses = new ClientPauses()
  const movedBy = (operation: PlannedOperation): Reconciler[] =>
    ports
      .reconcilersOf(operation.cluster.info.id)
      .filter((each) => movesPrimary(operation) && leadsToPrimary(each, operation.input.group))
  return {
    name: 'routes',
    steps: (operation) => stepsOf(operation, ports.reconcilersOf(operation.cluster.info.id)),
    conditions: (operation) => {
      const moved = movedBy(operation)
      return moved.length === 0 ? [] : [movableCondition(moved, operation.candidateId, ports.resolve)]
    },
    warnings: (operation) => (movedBy(operation).length === 0 ? unroutedWarnings(operation) : []),
    run: (step, context) => run(step, context, ports, pauses),
  }
}
