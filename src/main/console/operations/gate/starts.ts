/** The rules on how a member comes back: with which data, and with which of its operator's settings. Pure. */
import { joined, listed, remedy, t, type Translations } from '#core/base'
import { EMPTY_HISTORY, recordOf, reportsPosition, returnRiskOf, type ReturnRisk } from '#core/leadership'
import type { NodeObservation } from '#core/observation'
import { ofKind, type Effect, type EffectOf } from '../effects'
import { lastReports } from '../repair/start-role'
import type { StartReading } from '../restart/hook'
import { groupsLedBy, observationOf, responds } from '../restart/readiness'
import { argumentFor, memberName, type ClusterSnapshot } from '../verb'
import { formatAmount, namesIn } from './losses'
import type { GateFinding, Rule, Situation } from './situation'

const lastReport = (cluster: ClusterSnapshot, memberId: string): NodeObservation | undefined =>
  lastReports(cluster).find(({ nodeId }) => nodeId === memberId)

const planCommand = ({ info }: ClusterSnapshot, ...words: string[]) => remedy.by('plan', argumentFor(info), ...words)

/** Advises the lossless alternative to a start, and `declare-lost` if the holder is down. */
function instead(cluster: ClusterSnapshot, name: string, holderId: string): Translations {
  const holder = memberName(cluster, holderId)
  if (!responds(cluster.moment, holderId))
    return t`Keep ${name} down, and bring back ${holder} first. If ${holder} will not return, declare it lost${planCommand(cluster, 'declare-lost', holder)}`
  return lastReport(cluster, holderId)?.groups[0]?.failover === 'automatic'
    ? t`Keep ${name} down until the automatic failover has promoted a replica. ${holder} has the most data.`
    : t`Keep ${name} down, and fail over to ${holder}, which has the most data${planCommand(cluster, 'failover', '--to', holder)}`
}

function whyNotLead(cluster: ClusterSnapshot, memberId: string, risk: Extract<ReturnRisk, { holderIds: unknown }>) {
  const { kind, holderIds, amount } = risk
  const [name, holders] = [memberName(cluster, memberId), namesIn(cluster, holderIds)]
  const reasons = [memberId, ...(kind === 'data' ? holderIds : [])].map((id) => {
    const { failure, why } = recordOf(cluster.leadership?.members ?? {}, id).files ?? {}
    return failure ? joined(t`The files of ${memberName(cluster, id)} could not be read.`, failure) : why
  })
  const harm =
    kind === 'data'
      ? t`${name} may become the primary without writes that exist on ${holders}.`
      : kind === 'superseded'
        ? t`${name} would become the primary, although it lacks the writes of a later primary, which exist on ${holders}.`
        : t`${name} would become the primary with less data than other members hold, discarding ${formatAmount(amount)} on ${holders}.`
  return { message: joined(harm, ...reasons), advice: instead(cluster, name, holderIds[0] ?? '') }
}

/** Beside a leader, the role in which a member starts is left to its engine's conditions. */
function whyNotStart(cluster: ClusterSnapshot, { memberId, isSaved }: EffectOf<'starts'>): GateFinding | null {
  const { risk } = returnRiskOf(memberId, cluster.moment, cluster.leadership ?? EMPTY_HISTORY)
  if ('holderIds' in risk) return { ...whyNotLead(cluster, memberId, risk), isUnknown: risk.kind === 'data' }
  if (risk.kind !== 'loses-own' || isSaved) return null
  const [name, leader] = [memberName(cluster, memberId), memberName(cluster, risk.leaderId)]
  return {
    message: t`${name} holds ${formatAmount(risk.amount)} that ${leader} lacks, and would overwrite its own data with ${leader}’s.`,
    advice: t`First copy the member’s data directory. Alternatively, rejoin the member, which saves its unreplicated writes${planCommand(cluster, 'rejoin', name)}`,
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
  const amount = formatAmount(unsavedChanges ? { count: unsavedChanges, unit: 'changes' } : undefined)
  const message =
    data === 'nothing'
      ? t`${name} would restart empty, discarding ${formatAmount({ count: keys, unit: 'keys' })}.`
      : t`${name} would restart with the data that it last saved, discarding ${amount}.`
  return { message: joined(message, why), advice }
}

/** A bootstrap is legitimate only while no other member runs. */
export function whyNotLaunch({ cluster, starts }: Situation, memberId: string): GateFinding | null {
  const { moment } = cluster
  const { bootstrapsBy, failure } = starts.get(memberId) ?? {}
  const name = memberName(cluster, memberId)
  if (failure)
    return {
      isUnknown: true,
      message: joined(t`Quorate could not read how ${name} would start.`, failure),
      advice: t`Check the member’s startup configuration, or let Quorate read it.`,
    }
  if (!bootstrapsBy || !moment.expected.some(({ id }) => id !== memberId && responds(moment, id))) return null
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
  whyNot: (effects, situation) =>
    ofKind(effects, 'starts').flatMap((effect) => {
      const { cluster, starts } = situation
      const { memberId } = effect
      const ofData = reportsPosition(observationOf(cluster.moment, memberId))
        ? whyNotRestart(cluster, effect, starts.get(memberId) ?? {})
        : whyNotStart(cluster, effect)
      return [whyNotLaunch(situation, memberId), ofData].filter((each) => each !== null)
    }),
}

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

/** A delayed replica holds an earlier state of the data, which is gone once its data is replaced. */
function delaysGivenUp(effects: readonly Effect[], { cluster }: Situation): GateFinding[] {
  const settings = new Map(ofKind(effects, 'replaces-data').map(({ memberId, delayedBy }) => [memberId, delayedBy]))
  return [...settings].flatMap(([memberId, setting]) => {
    if (setting === undefined) return []
    const name = memberName(cluster, memberId)
    return {
      message: t`${name} is delayed on purpose (${setting}), and may hold the last copy of data that has since been changed or deleted elsewhere. The operation replaces that earlier state with the current data.`,
      advice: t`First save any data that you need from ${name}.`,
    }
  })
}

const RESETTING = ['starts', 'follows', 'replaces-data'] as const

export const KEEPS_INTENT: Rule = {
  code: 'keeps-intent',
  text: t`Pauses and safeguards set by an operator stay in place`,
  canWaive: true,
  concerns: (effect) => RESETTING.some((kind) => kind === effect.kind),
  whyNot(effects, situation) {
    const memberIds = new Set(ofKind(effects, ...RESETTING).map(({ memberId }) => memberId))
    const findings = [...[...memberIds].flatMap((id) => undoneOn(id, situation)), ...delaysGivenUp(effects, situation)]
    if (findings.length === 0) return []
    // One waiver covers them all, so the plan must name them all.
    const message = joined(...findings.map((each) => each.message))
    return [{ isUnknown: true, message, advice: joined(...findings.map(({ advice }) => advice)) }]
  },
}
