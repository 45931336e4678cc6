/** The writes that a plan gives up on purpose. The gate has them stated, and does not object. Pure. */
import { listed, t, type Translations } from '#core/base'
import { EMPTY_HISTORY, promotionRiskOf, returnRiskOf, type Amount } from '#core/leadership'
import { formatBytes } from '#core/observe'
import { ofKind, type Effect } from '../effects'
import type { PlanBasis } from '../journal'
import { responds } from '../restart/readiness'
import { memberName, type ClusterSnapshot, type Procedure, type Reason } from '../verb'

export function formatAmount(amount: Amount | undefined): Translations {
  if (amount === undefined) return t`an unknown number of writes`
  const { count, unit } = amount
  if (unit === 'bytes') return t`${formatBytes(count)} of writes`
  const plural = count === 1 ? '' : 's'
  return unit === 'keys' ? t`${count} key${plural}` : t`at least ${count} change${plural}`
}

export const namesIn = (cluster: ClusterSnapshot, ids: readonly string[]): Translations =>
  listed(ids.map((id) => memberName(cluster, id)))

const forfeited = (cluster: ClusterSnapshot, ids: readonly string[]): Reason[] =>
  ids.length === 0 ? [] : [{ message: t`Any writes that exist only on ${namesIn(cluster, ids)}, declared lost.` }]

/** What the starts among the effects give up of the members that were declared lost. */
export const forfeitsOf = (effects: readonly Effect[], cluster: ClusterSnapshot): Reason[] =>
  ofKind(effects, 'starts').flatMap(({ memberId }) => {
    if (responds(cluster.moment, memberId)) return []
    return forfeited(cluster, returnRiskOf(memberId, cluster.moment, cluster.leadership ?? EMPTY_HISTORY).forfeitedIds)
  })

/** What the new primary of a failover or a confirmation is proven to lack. */
export function promotionLosses({ candidate }: Procedure<unknown>, verb: string, basis: PlanBasis): Reason[] {
  const { snapshot: cluster, request } = basis
  const memberId = verb === 'failover' ? candidate?.memberId : verb === 'confirm-primary' ? request.member : undefined
  if (memberId === undefined) return []
  const { risk } = promotionRiskOf(memberId, cluster.moment, cluster.leadership ?? EMPTY_HISTORY)
  if (risk.kind !== 'sets-back' && risk.kind !== 'superseded') return []
  const [name, holders] = [memberName(cluster, memberId), namesIn(cluster, risk.holderIds)]
  return [{ message: t`${name} lacks ${formatAmount(risk.amount)} that can still be found on ${holders}.` }]
}
