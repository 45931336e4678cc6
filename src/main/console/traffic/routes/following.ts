/** Whether the routes to a primary can follow an operation that moves it, and whether they did. */
import type { Translations } from '#contract/engines'
import type { Route } from '#contract/routes'
import type { PlannedOperation } from '../../operations'
import { joined, memberName, OperationError, text, type Condition } from '../../operations/verb'
import { waitUntil } from '../../platform/time/wait'
import { withTimeoutOr } from '../../platform/time/with-timeout'
import { failureOf, type Resolution } from './ports'
import type { Reconciler } from './reconciler'

export const MOVABLE = 'routes-movable'
const REACH_MS = 6_000
const FOLLOW_MS = 15_000
const SILENT = text('Its proxy does not respond.', '其代理没有响应。')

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
  return problem && text(problem.message, problem.message)
}

export const movableCondition = (
  reconcilers: readonly Reconciler[],
  candidateId: string | null,
  resolve: (route: Route) => Resolution,
): Condition<unknown> => ({
  code: MOVABLE,
  text: text('Every route to the primary can be moved', '通向主节点的每条路由都可以切换'),
  canWaive: true,
  timeoutMs: 2 * REACH_MS,
  async check() {
    const requireMovable = async (each: Reconciler): Promise<void> => {
      const { name } = each.route
      const why = await withTimeoutOr(whyUnmovable(each, candidateId, resolve(each.route)), REACH_MS, SILENT)
      // Only a condition that throws can be waived.
      if (why !== null)
        throw new OperationError({
          message: joined(text(`The route ${name} may be left behind.`, `路由 ${name} 可能无法随之切换。`), why),
          advice: text(
            `Repair or remove it. To go on although its clients may be unable to write, use --waive ${MOVABLE}.`,
            `请修复或删除该路由。如要在其客户端可能无法写入的情况下继续，请使用 --waive ${MOVABLE}。`,
          ),
        })
    }
    await Promise.all(reconcilers.map(requireMovable))
    return null
  },
})

/** For a cluster without a route. Where failovers are automatic, clients have a way to follow them. */
export function unroutedWarnings({ cluster, candidateId }: PlannedOperation): Translations[] {
  const isAutomatic = cluster.moment.observations.some(({ groups }) =>
    groups.some(({ failover }) => failover === 'automatic'),
  )
  if (candidateId === null || isAutomatic || cluster.info.isManaged || cluster.derivation.rule !== 'primary') return []
  const name = memberName(cluster, candidateId)
  return [
    text(
      `Without a route, Quorate does not redirect clients: they, or their proxy, must find ${name}.`,
      `没有路由时，Quorate 不会重定向客户端：客户端或其代理需要自行找到 ${name}。`,
    ),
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
      text(
        `The cluster was changed, but the route ${name} was not seen to follow. Its clients may be unable to write.`,
        `集群已变更，但未能确认路由 ${name} 已随之切换，其客户端可能无法写入。`,
      ),
      problem ? text(problem.message, problem.message) : undefined,
    ),
    advice: text(
      'It follows once the console reaches its proxy, and that reaches the primary. See: quorate route list',
      '控制台能连接其代理、且代理能连接主节点后，它会自行切换。参见：quorate route list',
    ),
  })
}
