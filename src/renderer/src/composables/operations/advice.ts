/** The verbs that alerts advise. */
import type { EngineRule } from '../../../../contract/engines'
import type { AlertState } from '../../../../contract/health'
import type { VerbDescription, VerbInput } from '../../../../contract/plans'
import { sharedRule } from '../../../../core/observe'

export interface Advice {
  readonly verb: string
  readonly alert: AlertState
  /** The advice is not the engine's own, so it holds only where the verb is offered. */
  readonly isShared: boolean
}

/** Alerts that all engines share have no rule of an engine. */
function sharedVerbOf({ code, sentence, advice }: AlertState): string | undefined {
  if (advice === 'advice.promote') return 'failover'
  return sentence.key === 'issue.alarm.nospace' ? 'free-space' : sharedRule(code)?.verb
}

/** Returns the advice of the alerts whose rule names a verb, by cluster id. */
export function adviceByCluster(
  alerts: readonly AlertState[],
  rules: readonly EngineRule[],
): ReadonlyMap<string, readonly Advice[]> {
  const advice = alerts.flatMap((alert) => {
    // Its advice is left to the cluster's manager.
    if ('manager' in alert.sentence.parameters) return []
    const own = rules.find(({ code }) => code === alert.code)?.verb
    const verb = own ?? sharedVerbOf(alert)
    return verb === undefined ? [] : [{ verb, alert, isShared: own === undefined }]
  })
  return Map.groupBy(advice, ({ alert }) => alert.clusterId)
}

export function advisedInput(
  inputs: VerbDescription['inputs'],
  { nodeId, sentence }: Pick<AlertState, 'nodeId' | 'sentence'>,
): VerbInput {
  // The subject is a slot, or a member that is not polled.
  const subject = String(sentence.parameters['subject'] ?? '')
  const member = nodeId ?? (inputs.slot ? '' : subject)
  return { ...(inputs.member && member !== '' && { member }), ...(inputs.slot && subject !== '' && { slot: subject }) }
}
