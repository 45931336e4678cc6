/** Messages about progress and its evidence: their parameters and English templates. */
export const PROGRESS_MESSAGE_PARAMETERS = {
  'evidence.commits': ['agoMs'],
  'evidence.canary': [],
  'evidence.idle': [],
  'evidence.obstacle': [],
  'evidence.unseen': [],
  'writes.blocked': [],
  'rule.leader-unobserved': [],
  'progress.plain': ['findingKey'],
  'progress.rejects-clients': ['name', 'evidence'],
  'progress.explained': ['findingKey', 'evidence'],
  'progress.writes.some': [],
  'progress.writes.counted': ['count'],
} as const

export const PROGRESS_MESSAGES_EN = {
  'evidence.commits': 'Commits seen {agoMs} ago.',
  'evidence.canary': 'Confirmed by the canary.',
  'evidence.idle': 'No commit seen, and no sign that writes are blocked.',
  'evidence.obstacle': 'No recent commit seen.',
  'evidence.unseen': 'No obstacle seen. Commits are not visible to Quorate.',
  'writes.blocked': 'Some writes are blocked.',
  'rule.leader-unobserved': 'No write is seen to reach the followers: the leader may be idle, or hang',
  'progress.plain': '{findingKey}.',
  'progress.rejects-clients': 'New connections to {name} fail: {evidence}.',
  'progress.explained': '{findingKey}: {evidence}.',
  'progress.writes.some': 'Writes wait',
  'progress.writes.counted': '{count} write waits | {count} writes wait',
} satisfies Readonly<Record<keyof typeof PROGRESS_MESSAGE_PARAMETERS, string>>
