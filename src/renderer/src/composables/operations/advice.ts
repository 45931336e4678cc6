/** The verbs that alerts advise. */
import type { EngineRule } from '../../../../contract/engines'
import type { AlertState } from '../../../../contract/health'
import type { VerbDescription, VerbInput } from '../../../../contract/plans'

export interface Advice {
  readonly verb: string
  readonly alert: AlertState
}

/** Returns the advice of the alerts whose rule names a verb, by cluster id. */
export function adviceByCluster(
  alerts: readonly AlertState[],
  rules: readonly EngineRule[],
): ReadonlyMap<string, readonly Advice[]> {
  const advice = alerts.flatMap((alert) => {
    const verb = rules.find(({ code }) => code === alert.code)?.verb
    return verb === undefined ? [] : [{ verb, alert }]
  })
  return Map.groupBy(advice, ({ alert }) => alert.clusterId)
}

export function advisedInput(
  inputs: VerbDescription['inputs'],
  { nodeId, sentence }: Pick<AlertState, 'nodeId' | 'sentence'>,
): VerbInput {
  const slot = String(sentence.parameters['subject'] ?? '')
  return { ...(inputs.member && nodeId !== null && { member: nodeId }), ...(inputs.slot && slot !== '' && { slot }) }
}
