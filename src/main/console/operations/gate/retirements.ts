/** The rules for a member that leaves its cluster for good. Pure. */
import { bySurface, joined, remedy, t } from '#core/base'
import { EMPTY_HISTORY, soleWritesOf } from '#core/leadership'
import { ofKind, type EffectOf } from '../effects'
import { lastReports } from '../repair/start-role'
import { groupsLedBy, responds } from '../restart/readiness'
import { memberName, type ClusterSnapshot } from '../verb'
import { formatAmount, namesIn } from './losses'
import { sourcesOf } from './replication'
import type { GateFinding, Rule } from './situation'

type Check = (effect: EffectOf<'retires'>, cluster: ClusterSnapshot) => GateFinding | null

/** Several steps of one plan declare the same retirement. */
const onRetirement = (check: Check): Pick<Rule, 'concerns' | 'whyNot'> => ({
  concerns: ({ kind }) => kind === 'retires',
  whyNot: (effects, { cluster }) =>
    ofKind(effects, 'retires')
      .slice(0, 1)
      .flatMap((effect) => check(effect, cluster) ?? []),
})

export const NO_FAILOVER: Rule = {
  code: 'no-failover',
  text: t`The primary is settled, and no failover is under way`,
  ...onRetirement(({ memberId, leaderId }, cluster) => {
    const { moment, succession } = cluster
    const leads = (id: string): boolean => groupsLedBy(moment, id).length > 0
    if (leads(leaderId) && !leads(memberId) && (succession?.primaryIds.includes(leaderId) ?? true)) return null
    return {
      message: t`${memberName(cluster, leaderId)} is not confirmed as the primary.`,
      advice: t`Wait until the failover is over, or confirm the primary. Then make a new plan.`,
      mayPass: true,
    }
  }),
}

/** Unlike after a stop, the source never returns, so a replica that is down or disconnected counts too. */
export const NONE_STRANDED: Rule = {
  code: 'no-replica-stranded',
  text: t`No member is set up to replicate from the retired one`,
  canWaive: true,
  ...onRetirement(({ memberId }, cluster) => {
    const last = { ...cluster.moment, observations: lastReports(cluster) }
    const followerIds = last.expected.flatMap(({ id }) => (sourcesOf(last, id).includes(memberId) ? id : []))
    if (followerIds.length === 0) return null
    return {
      message: t`${memberName(cluster, memberId)} is still the replication source for ${namesIn(cluster, followerIds)}.`,
      advice: t`First point those members at the primary, rejoin them, or retire them.`,
      isUnknown: !followerIds.some((id) => responds(cluster.moment, id)),
    }
  }),
}

/**
 * Its findings are losses: the plan states them, and only `--accept-loss` overrides them, also if they are unproven.
 */
export const WRITES_HELD: Rule = {
  code: 'writes-held-elsewhere',
  text: t`The primary has all the writes of the retired member`,
  ...onRetirement(({ memberId, leaderId, ownWrites }, cluster) => {
    const found = soleWritesOf(memberId, leaderId, cluster.moment, cluster.leadership ?? EMPTY_HISTORY)
    if (found === 'none' && ownWrites === undefined) return null
    const [name, leader] = [memberName(cluster, memberId), memberName(cluster, leaderId)]
    const message =
      found === 'none' || found === 'unknown'
        ? (ownWrites ?? t`Quorate cannot tell whether ${name} holds writes that ${leader} lacks.`)
        : joined(
            t`${name} holds ${formatAmount(found === 'some' ? undefined : found)} that ${leader} lacks.`,
            ownWrites,
          )
    const accept = bySurface(
      t`To accept the loss, plan the operation with --accept-loss.`,
      t`To accept the loss, select ${remedy.flag('--accept-loss')}.`,
    )
    return { message, advice: joined(t`Save what you need from ${name} first. A rejoin saves such writes.`, accept) }
  }),
}
