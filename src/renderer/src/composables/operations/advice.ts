/** The verbs that alerts advise. */
import type { EngineRule } from '../../../../contract/engines'
import type { AlertState } from '../../../../contract/health'
import type { VerbDescription, VerbInput } from '../../../../contract/plans'

export interface Advice {
  readonly verb: string
  readonly alert: AlertState
}

/** Alerts that all engines share have no rule of an engine. A cluster that lacks the verb gets no button. */
const sharedVerbOf = ({ code, sentence }: AlertState): string | undefined =>
  code === 'quota' || sentence.key === 'issue.alarm.nospace' ? 'free-space' : undefined

/** Returns the advice of the alerts whose rule names a verb, by cluster id. */
export function adviceByCluster(
  alerts: readonly AlertState[],
  rules: readonly EngineRule[],
): ReadonlyMap<string, readonly Advice[]> {
  const advice = alerts.flatMap((alert) => {
    const verb = rules.find(({ code }) => code === alert.code)?.verb ?? sharedVerbOf(alert)
    return verb === undefined ? [] : [{ verb, alert }]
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
