/** Words what a leader lacked when it returned from a restart. Pure. */
import { judgementMessage } from '#contract/judgement-messages'
import type { Restart } from '#core/leadership'
import { formatNames } from '#core/observe/message-builders'
import type { RecordedLoss } from './account'

export function lossOfRestart(restart: Restart, subject: string): RecordedLoss {
  const { atMs, groupId, memberId, abandoned = [] } = restart
  const isLost = restart.verdict === 'lost'
  return {
    atMs,
    finding: {
      groupId,
      formerPrimaryId: null,
      newPrimaryId: memberId,
      verdict: isLost ? 'lost' : 'unknown',
      atLeast: null,
      unit: null,
      seenBeforeMs: null,
    },
    sentence: isLost
      ? judgementMessage('proof.went-back', { subject, detail: `${restart.from} → ${restart.to}` })
      : judgementMessage('proof.forced', { subject, names: formatNames(abandoned) }),
    isWipe: true,
    ...(abandoned.length > 0 && { isForced: true }),
  }
}
