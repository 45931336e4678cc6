/** The rules on how a member comes back: with which data, and with which of its operator's settings. Pure. */
import { joined, listed, remedy, t, type Translations } from '#core/base'
import type { NodeObservation } from '#core/observation'
import { comebackOf, formatBytes, type DiscardedAmount } from '#core/observe'
import { ofKind, type EffectOf } from '../effects'
import { lastReports } from '../repair/start-role'
import type { StartReading } from '../restart/hook'
import { groupsLedBy, responds } from '../restart/readiness'
import { argumentFor, memberName, type ClusterSnapshot } from '../verb'
import type { GateFinding, Rule, Situation } from './situation'

const lastReport = (cluster: ClusterSnapshot, memberId: string): NodeObservation | undefined =>
  lastReports(cluster).find(({ nodeId }) => nodeId === memberId)

const planCommand = ({ info }: ClusterSnapshot, ...words: string[]) => remedy.by('plan', argumentFor(info), ...words)

function formatAmount({ count, unit }: DiscardedAmount): Translations {
  if (unit === 'bytes') return t`${formatBytes(count)} of writes`
  const plural = count === 1 ? '' : 's'
  return unit === 'keys' ? t`${count} key${plural}` : t`at least ${count} change${plural}`
}

function promoteInstead(cluster: ClusterSnapshot, name: string, candidateId: string): Translations {
  const candidate = memberName(cluster, candidateId)
  const group = lastReport(cluster, candidateId)?.groups[0]
  return group?.failover === 'automatic'
    ? t`Keep ${name} down until the automatic failover has promoted a replica. ${candidate} has the most data.`
    : t`Keep ${name} down, and fail over to ${candidate}, which has the most data${planCommand(cluster, 'failover', '--to', candidate)}`
}

/** The role in which a member starts is left to its engine's conditions, which read its configuration. */
function whyNotStart(cluster: ClusterSnapshot, effect: EffectOf<'starts'>, reading: StartReading): GateFinding | null {
  const name = memberName(cluster, effect.memberId)
  if (reading.lacks) {
    const { replicaId, amount } = reading.lacks
    const missing = amount ? formatAmount(amount) : t`an unknown number of writes`
    return {
      message: t`${name} would start as the primary, but is missing ${missing} that ${memberName(cluster, replicaId)} has. Its files may come from an older copy, or a crash may have truncated its log.`,
      advice: promoteInstead(cluster, name, replicaId),
    }
  }
  const comeback = comebackOf(effect.memberId, cluster.moment, cluster.lastResponses ?? [], reading)
  if (comeback.kind === 'sets-back') {
    const replicas = listed(comeback.replicaIds.map((id) => memberName(cluster, id)))
    return {
      message: joined(
        t`${name} would start as the primary with less data than its replicas, discarding ${formatAmount(comeback.amount)} on ${replicas}.`,
        reading.why,
      ),
      advice: promoteInstead(cluster, name, comeback.candidateId),
    }
  }
  if (comeback.kind === 'loses-own' && !effect.isSaved) {
    const leader = memberName(cluster, comeback.leaderId)
    return {
      message: t`${name} holds ${formatAmount(comeback.amount)} that ${leader} lacks, and would overwrite its own data with ${leader}’s.`,
      advice: t`First copy the member’s data directory. Alternatively, rejoin the member, which saves its unreplicated writes${planCommand(cluster, 'rejoin', name)}`,
    }
  }
  if (comeback.kind !== 'unknown' || comeback.check !== 'data') return null
  return {
    isUnknown: true,
    message: joined(
      t`${name} may become the primary with less data than other members hold. Those members would then discard their extra data.`,
      reading.why,
    ),
    advice:
      comeback.candidateId === null
        ? t`Copy the data files of the members that are not responding, and start the member with the newest data first.`
        : promoteInstead(cluster, name, comeback.candidateId),
  }
}

/** A replica gets its data back from the primary, so only a primary that keeps its role depends on its files. */
function whyNotRestart(
  cluster: ClusterSnapshot,
  effect: EffectOf<'starts'>,
  reading: StartReading,
): GateFinding | null {
  const { memberId, handsOver } = effect
  const persistence = lastReport(cluster, memberId)?.persistence
  if (!persistence?.keys || handsOver || groupsLedBy(cluster.moment, memberId).length === 0) return null
  const { data = 'unknown', why } = reading
  if (data === 'all' || (data === 'unknown' && persistence.kind === 'log')) return null
  const name = memberName(cluster, memberId)
  const advice = t`Turn on persistence in the running server and in its configuration file, and use a stop command that saves the data.`
  if (data === 'unknown')
    return { isUnknown: true, message: joined(t`${name} may restart without its data.`, why), advice }
  const { keys, unsavedChanges } = persistence
  const amount = unsavedChanges
    ? formatAmount({ count: unsavedChanges, unit: 'changes' })
    : t`an unknown number of writes`
  const message =
    data === 'nothing'
      ? t`${name} would restart empty, discarding ${formatAmount({ count: keys, unit: 'keys' })}.`
      : t`${name} would restart with the data that it last saved, discarding ${amount}.`
  return { message: joined(message, why), advice }
}

/** A bootstrap is legitimate only while no other member runs. */
function whyNotBootstrap(
  cluster: ClusterSnapshot,
  memberId: string,
  { bootstrapsBy }: StartReading,
): GateFinding | null {
  const { moment } = cluster
  if (!bootstrapsBy || !moment.expected.some(({ id }) => id !== memberId && responds(moment, id))) return null
  const name = memberName(cluster, memberId)
  return {
    message: t`${name} is configured to start with ${bootstrapsBy}, so it would either fail to start or form a second cluster, whose writes would later be lost.`,
    advice: t`Change that option first, so that ${name} joins the other members.`,
  }
}

export const STARTS_WITH_DATA: Rule = {
  code: 'starts-with-data',
  text: t`Starting a member does not discard acknowledged writes`,
  canWaive: true,
  concerns: (effect) => effect.kind === 'starts' && !effect.rejoins,
  whyNot: (effects, { cluster, starts }) =>
    ofKind(effects, 'starts').flatMap((effect) => {
      const whyNot = responds(cluster.moment, effect.memberId) ? whyNotRestart : whyNotStart
      const reading = starts.get(effect.memberId) ?? {}
      return whyNotBootstrap(cluster, effect.memberId, reading) ?? whyNot(cluster, effect, reading) ?? []
    }),
}

export const unreadStarts = ({ cluster, starts }: Situation): Translations[] =>
  [...starts].flatMap(([memberId, { failure }]) =>
    failure
      ? joined(
          t`Quorate could not read ${memberName(cluster, memberId)}’s startup configuration, so this plan relies on the last poll.`,
          failure,
        )
      : [],
  )

function undoneOn(memberId: string, { cluster, starts }: Situation): GateFinding[] {
  const name = memberName(cluster, memberId)
  const { pausedBy = [] } = lastReport(cluster, memberId) ?? {}
  const { resets = [] } = starts.get(memberId) ?? {}
  const pause = {
    message: t`Replication on ${name} was paused with ${listed(pausedBy)}. The operation may resume replication, and ${name} may hold the last copy of data that has since been changed or deleted elsewhere.`,
    advice: responds(cluster.moment, memberId)
      ? t`First save any data that you need from ${name}, then resume replication.`
      : t`Copy the data directory of ${name} first.`,
  }
  const reset = {
    message: t`Restarting ${name} would undo these run-time changes: ${listed(resets)}.`,
    advice: t`First revert each run-time change or, if it is a setting, save it in the configuration file.`,
  }
  return [...(pausedBy.length > 0 ? [pause] : []), ...(resets.length > 0 ? [reset] : [])]
}

const RESETTING = ['starts', 'follows', 'replaces-data'] as const

export const KEEPS_INTENT: Rule = {
  code: 'keeps-intent',
  text: t`Pauses and safeguards set by an operator stay in place`,
  canWaive: true,
  concerns: (effect) => RESETTING.some((kind) => kind === effect.kind),
  whyNot(effects, situation) {
    const memberIds = new Set(ofKind(effects, ...RESETTING).map(({ memberId }) => memberId))
    const findings = [...memberIds].flatMap((id) => undoneOn(id, situation))
    if (findings.length === 0) return []
    // One waiver covers them all, so the plan must name them all.
    const message = joined(...findings.map((each) => each.message))
    return [{ isUnknown: true, message, advice: joined(...findings.map(({ advice }) => advice)) }]
  },
}
