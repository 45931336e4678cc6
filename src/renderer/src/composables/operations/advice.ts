/** The verbs and places that alerts advise. */
import type { EngineRule } from '#contract/engines'
import { alertMembersOf, type AlertState } from '#contract/health'
import type { VerbDescription, VerbInput } from '#contract/plans'
import { sharedRule } from '#core/observe'
import { adviceTargetOf, type AdviceTarget } from '#core/observe/advice-targets'

export interface Advice {
  readonly verb: string
  readonly alert: AlertState
  /** The advice is not the engine's own, so it holds only where the verb is offered. */
  readonly isShared: boolean
}

/** The advice on lost writes while their member has not rejoined. */
const BEFORE_REJOIN = ['advice.save-former-primary', 'advice.loss-running', 'advice.loss-on-disk']

/** Alerts that all engines share have no rule of an engine. */
function sharedVerbOf({ code, sentence, advice }: AlertState): string | undefined {
  if (advice === 'advice.promote') return 'failover'
  if (BEFORE_REJOIN.includes(advice)) return 'rejoin'
  return sentence.key === 'issue.alarm.nospace' ? 'free-space' : sharedRule(code)?.verb
}

/** Returns the advice of the alerts whose rule names a verb, by cluster id. */
export function adviceByCluster(
  alerts: readonly AlertState[],
  rules: readonly EngineRule[],
  formerPrimaryIds: readonly (string | null)[] = [],
): ReadonlyMap<string, readonly Advice[]> {
  const advice = alerts.flatMap((alert) => {
    // Its advice is left to the cluster's manager.
    if ('manager' in alert.sentence.parameters) return []
    const own = rules.find(({ code }) => code === alert.code)?.verb
    const verb = own ?? sharedVerbOf(alert)
    const verbs = verb === 'start' && formerPrimaryIds.includes(alert.nodeId) ? ['rejoin', verb] : verb ? [verb] : []
    return verbs.map((each) => ({ verb: each, alert, isShared: own === undefined }))
  })
  return Map.groupBy(advice, ({ alert }) => alert.clusterId)
}

export function advisedInput(
  inputs: VerbDescription['inputs'],
  { nodeId, sentence }: Pick<AlertState, 'nodeId' | 'sentence'>,
): VerbInput {
  // The subject is a slot, or a member that is not polled. A loss names its former primary.
  const subject = String(sentence.parameters[sentence.key.startsWith('incident.loss.') ? 'name' : 'subject'] ?? '')
  const member = nodeId ?? (inputs.slot ? '' : subject)
  return { ...(inputs.member && member !== '' && { member }), ...(inputs.slot && subject !== '' && { slot: subject }) }
}

export const memberNameOf = (alert: AlertState): string | undefined =>
  alertMembersOf(alert).find(({ id }) => id === alert.nodeId)?.name

interface Advised {
  readonly clusterId: string
  readonly advice: string
  readonly alerts: readonly Pick<AlertState, 'clusterId' | 'advice' | 'nodeId' | 'sentence'>[]
}

/** Returns where advice is followed. Unless that is declared, it is the member concerned, or else the topology. */
export function advisedPlace(
  { clusterId, advice, alerts }: Advised,
  rules: readonly Pick<EngineRule, 'code' | 'opens'>[],
): { readonly target: AdviceTarget; readonly memberId: string | null } {
  const own = alerts.filter((each) => each.clusterId === clusterId)
  const alert = own.find((each) => each.advice === advice) ?? own.find(({ nodeId }) => nodeId !== null)
  const memberId = alert?.nodeId ?? null
  const declared =
    adviceTargetOf(alert?.sentence.key ?? '') ??
    adviceTargetOf(advice) ??
    rules.find(({ code }) => `advice.${code}` === advice)?.opens
  return { target: declared ?? (memberId === null ? 'topology' : 'member'), memberId }
}
