/** The next step for an alert that belongs to no incident. An incident's own step is in its judgement. */
import type { EngineRule } from '#contract/engines'
import type { AlertState } from '#contract/health'
import type { NextAction, NextStep } from '#contract/judgement'
import { sharedRule } from '#core/observe'
import { adviceTargetOf } from '#core/observe/advice-targets'

type Alert = Pick<AlertState, 'clusterId' | 'code' | 'advice' | 'nodeId' | 'members' | 'sentence'>
export type AdvisingRule = Pick<EngineRule, 'code' | 'opens' | 'verb'>

function actionOf({ code, advice, nodeId, sentence }: Alert, rules: readonly AdvisingRule[]): NextAction {
  const rule = rules.find((each) => each.code === code)
  const verb = rule?.verb ?? sharedRule(code)?.verb
  const { manager, subject } = sentence.parameters
  // Under a manager, acting is left to it.
  if (verb !== undefined && manager === undefined) {
    const input = {
      ...(nodeId === null ? verb === 'restart' && { all: true } : { member: nodeId }),
      ...(subject !== undefined && { slot: String(subject) }),
    }
    return { kind: 'operation', verb, input }
  }
  const declared = adviceTargetOf(sentence.key) ?? adviceTargetOf(advice) ?? rule?.opens
  return { kind: 'open', target: declared ?? (nodeId === null ? 'topology' : 'member') }
}

export function stepOfAlert(alert: Alert, rules: readonly AdvisingRule[]): NextStep {
  const { clusterId, code, advice, nodeId, sentence } = alert
  const member = alert.members.find(({ id }) => id === nodeId)
  return {
    code,
    sentence: { key: advice, parameters: sentence.parameters },
    clusterId,
    member: member ? { clusterId, nodeId: member.id, name: member.name } : null,
    action: actionOf(alert, rules),
  }
}
