/**
 * Names the operation that holds a cluster up. The engine's usual advice would mislead: Quorate has stopped the writes.
 */
import type { ClusterMoment } from '../observation'
import { message } from './message-builders'
import { joinMessages } from './summary'
import type { ClusterDerivation, HealthIssue } from './types'

const isOutage = ({ code, stopsWrites, advice }: HealthIssue): boolean =>
  stopsWrites === true || code === 'no-leader' || advice === 'advice.promote'

export function withUnfinishedOperation(
  derived: ClusterDerivation,
  { observations }: ClusterMoment,
): ClusterDerivation {
  if (derived.state === 'stopped' || !observations.some(({ operation }) => operation)) return derived
  const { operation } = observations.reduce((latest, each) => (each.atMs > latest.atMs ? each : latest))
  if (operation === undefined) return derived
  const { id, verb, state, next } = operation
  const [what, wayOut] = [message(`issue.operation.${state}`, { id, verb }), message(`operation.next.${next}`, { id })]
  // Somebody else has ended the pause, so only the run's failure tells whether it can go on.
  const isOvertaken = next === 'decide' && state === 'paused' && derived.writes === 'accepted'
  const guidance = { cause: 'cause.operation', advice: `advice.unfinished.${isOvertaken ? 'overtaken' : next}` }
  const issue: HealthIssue = {
    key: `operation-unfinished:${id}`,
    code: 'operation-unfinished',
    severity: state === 'stopped' ? 'warning' : 'critical',
    clusterId: derived.clusterId,
    by: [],
    sentence: { ...what, rest: [wayOut] },
    ...guidance,
  }
  // An operation that has resumed writes may or may not be behind an outage, so the engine's advice stays.
  const explain = (outage: HealthIssue): HealthIssue =>
    state === 'paused'
      ? { ...outage, ...guidance, sentence: { ...outage.sentence, parameters: { ...outage.sentence.parameters, id } } }
      : { ...outage, sentence: joinMessages(outage.sentence, what, wayOut) }
  const others = derived.issues.map((each) => (isOutage(each) ? explain(each) : each))
  return {
    ...derived,
    need: 'needs-you',
    issues: [issue, ...others],
    sentence: { ...derived.sentence, rest: [what, wayOut, ...(derived.sentence.rest ?? [])] },
  }
}
