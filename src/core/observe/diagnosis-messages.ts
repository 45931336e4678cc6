/** Messages on stalled members, and the causes and advice that evidence selects: parameters and English templates. */
export const DIAGNOSIS_MESSAGE_PARAMETERS = {
  'stall.unhealthy': [],
  'stall.replay-stopped': [],
  'stall.syncing': [],
  'margin.stalled': ['names', 'reasonKey', 'count'],
  'margin.evicts': ['names', 'count'],
  'margin.elects-stalled': ['name'],
  'margin.used-up': ['agreeing', 'voters'],
  'margin.standbys.used-up': ['count'],
  'impact.elects-stalled': [],
  'reachability.error': ['error'],
  'cause.stands-still': [],
  'advice.stands-still': [],
  'cause.view-not-formed': [],
  'advice.form-view': [],
} as const

export const DIAGNOSIS_MESSAGES_EN = {
  'stall.unhealthy': 'no new writes are stored',
  'stall.replay-stopped': 'no new writes are applied',
  'stall.syncing': 'the full copy keeps starting again',
  'margin.stalled': '{names} cannot take over: {reasonKey}.',
  'margin.evicts': '{names} would evict data after a promotion.',
  'margin.elects-stalled': '{name} would still be elected, so the leader cannot be lost.',
  'margin.used-up': '{agreeing} of {voters} voters agree, but a fault has left no redundancy.',
  'margin.standbys.used-up':
    '{count} standby follows, but a fault has left no redundancy. | {count} standbys follow, but a fault has left no redundancy.',
  'impact.elects-stalled': 'A stalled member would be elected, and would accept no writes. Switch over first.',
  'reachability.error': '{error}',
  'cause.stands-still': 'It is not merely slow: its replication stands still.',
  'advice.stands-still': 'Read its log, and check what its replication waits for. Do not promote it meanwhile.',
  'cause.view-not-formed':
    'All known members respond, but form no view: they cannot reach each other, or all were down at once.',
  'advice.form-view':
    'Check the network between the members first. Only if it works and no view forms, bootstrap one on the one member that has committed most.',
} satisfies Readonly<Record<keyof typeof DIAGNOSIS_MESSAGE_PARAMETERS, string>>
