/** Whether the routes to a primary can follow an operation that moves it, and whether they did. */
import { asTranslations, joined, remedy, t, textOf, type Translations } from '#core/base'
import type { Route } from '#contract/routes'
import type { PlannedOperation } from '../../operations'
import { memberName, OperationError, type Condition } from '../../operations/verb'
import { waitUntil } from '../../platform/time/wait'
import { withTimeoutOr } from '../../platform/time/with-timeout'
import { failureOf, type Resolution } from './ports'
import type { Reconciler } from './reconciler'

export const MOVABLE = 'routes-movable'
const REACH_MS = 6_000
const FOLLOW_MS = 15_000
const SILENT = t`The route’s proxy is not responding.`

export const movesPrimary = ({ pausesWrites, candidateId }: PlannedOperation): boolean =>
  pausesWrites || candidateId !== null

export const leadsToPrimary = ({ route }: Reconciler, group: string | undefined): boolean =>
  route.to === 'primary' && (route.group ?? group) === (group ?? route.group)

async function whyUnmovable(
  reconciler: Reconciler,
  candidateId: string | null,
  { others = [] }: Resolution,
): Promise<Translations | null> {
  await reconciler.retry()
  const problem =
    reconciler.status().problem ??
    (await reconciler.requireReachable(others.filter(({ id }) => id === candidateId)).then(() => null, failureOf))
  return problem && asTranslations(textOf(problem, 'message'))
}

export const movableCondition = (
  reconcilers: readonly Reconciler[],
  candidateId: string | null,
  resolve: (route: Route) => Resolution,
): Condition<unknown> => ({
  code: MOVABLE,
  text: t`Every route to the primary can be redirected`,
  canWaive: true,
  timeoutMs: 2 * REACH_MS,
  async check() {
    const requireMovable = async (each: Reconciler): Promise<void> => {
      const { name } = each.route
      const why = await withTimeoutOr(whyUnmovable(each, candidateId, resolve(each.route)), REACH_MS, SILENT)
      // Only a condition that throws can be waived.
      if (why !== null)
        throw new OperationError({
          message: joined(t`The route ${name} may not switch to the new primary.`, why),
          advice: t`Repair or remove the route. To continue even though its clients may be unable to write, use ${remedy.flag('--waive', MOVABLE)}.`,
        })
    }
    await Promise.all(reconcilers.map(requireMovable))
    return null
  },
})

/** For a cluster without a route. Where failovers are automatic, clients have a way to follow them. */
export function unroutedWarnings({ cluster, candidateId }: PlannedOperation): Translations[] {
  const isAutomatic = cluster.moment.observations.some(
    ({ groups, manager }) => manager?.failsOver === true || groups.some(({ failover }) => failover === 'automatic'),
  )
  if (candidateId === null || isAutomatic || cluster.info.isManaged || cluster.derivation.rule !== 'primary') return []
  const name = memberName(cluster, candidateId)
  return [
    t`This cluster has no route, so Quorate will not redirect clients: they or their proxy must discover ${name} on their own.`,
  ]
}

/** A proxy that does not run has no clients, and starts at the primary. */
export function hasFollowed(reconciler: Reconciler): boolean {
  const { state, isStale } = reconciler.status()
  return state === 'stopped' || (state === 'serving' && !isStale && reconciler.fault === null)
}

/** Throws unless the route is seen to lead to the primary. */
export async function requireFollowed(
  reconciler: Reconciler,
  observe: () => Promise<unknown>,
  signal: AbortSignal,
): Promise<void> {
  const isThere = async (): Promise<boolean> => {
    await reconciler.sync()
    return hasFollowed(reconciler) || observe().then(() => false)
  }
  if (await withTimeoutOr(waitUntil(isThere, { timeoutMs: FOLLOW_MS, intervalMs: 200, signal }), FOLLOW_MS, false))
    return
  const { name, problem } = reconciler.status()
  throw new OperationError({
    message: joined(
      t`The cluster was changed, but Quorate could not confirm that the route ${name} switched. Its clients may be unable to write.`,
      problem ? asTranslations(textOf(problem, 'message')) : undefined,
    ),
    advice: joined(
      t`The route will switch once the console can reach its proxy, and the proxy can reach the primary.`,
      remedy.see('route', 'list'),
    ),
  })
}
