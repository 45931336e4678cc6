/** If only a quotation explains why a member is down, that error is dealt with first. */
import type { NextStep } from '#contract/judgement'
import { JUDGEMENT_MESSAGES, judgementMessage } from '#contract/judgement-messages'
import { messageText } from '#core/observe'
import { open, step, type Case } from './steps'

const STARTS = ['start', 'start-by-hand']
const IRREVERSIBLE_STEPS = ['failover', 'promote-by-hand', 'rejoin', 'reinitialize', 'rebuild-by-hand']

/** A quotation can only withhold an operation, and never withholds one that protects the member's writes. */
export function afterReadingLog(chosen: NextStep, { record, facts }: Case): NextStep {
  const member = facts.members.find(
    ({ nodeId, state, mayRun }) => state === 'down' && !mayRun && record.diagnosis?.quotedNodeIds?.includes(nodeId),
  )
  if (member === undefined) return chosen
  const named = { ...member, clusterId: record.clusterId }
  const reading = { ...step(record, 'fix-logged', open('logs'), named), code: 'read-log' }
  if (STARTS.includes(chosen.code) && chosen.member?.nodeId === member.nodeId) {
    const first = messageText(reading.sentence, JUDGEMENT_MESSAGES)
    const second = messageText(chosen.sentence, JUDGEMENT_MESSAGES)
    return { ...chosen, code: reading.code, sentence: judgementMessage('field.then', { first, second }) }
  }
  const protectsWrites = member.risk !== undefined || record.failover !== undefined
  return IRREVERSIBLE_STEPS.includes(chosen.code) && !protectsWrites ? reading : chosen
}
