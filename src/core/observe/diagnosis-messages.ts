/** Messages on stalled members, and the causes and advice that evidence selects: parameters and English templates. */
export const DIAGNOSIS_MESSAGE_PARAMETERS = {
  'stall.unhealthy': [],
  'stall.replay-stopped': [],
  'stall.syncing': [],
  'margin.stalled': ['names', 'reasonKey', 'count'],
  'margin.elects-stalled': ['name'],
  'margin.used-up': ['agreeing', 'voters'],
  'margin.standbys.used-up': ['count'],
  'impact.elects-stalled': [],
  'reachability.error': ['error'],
  'cause.poll-error': [],
  'advice.poll-error': [],
  'cause.stands-still': [],
  'advice.stands-still': [],
  'advice.restore-attached': [],
  'cause.no-majority-side': [],
  'cause.no-election': [],
  'advice.no-election': [],
  'cause.standbys-unlisted': [],
  'advice.compare-standbys': [],
  'cause.all-standbys': [],
  'advice.choose-primary': [],
  'cause.view-not-formed': [],
  'advice.form-view': [],
} as const

export const DIAGNOSIS_MESSAGES_EN = {
  'stall.unhealthy': 'no new writes are stored',
  'stall.replay-stopped': 'no new writes are applied',
  'stall.syncing': 'the full copy keeps starting again',
  'margin.stalled': '{names} cannot take over: {reasonKey}.',
  'margin.elects-stalled': '{name} would still be elected, so the leader cannot be lost.',
  'margin.used-up': '{agreeing} of {voters} voters agree, but a fault has left no redundancy.',
  'margin.standbys.used-up':
    '{count} standby follows, but a fault has left no redundancy. | {count} standbys follow, but a fault has left no redundancy.',
  'impact.elects-stalled': 'A stalled member would be elected, and would accept no writes. Switch over first.',
  'reachability.error': '{error}',
  'cause.poll-error': 'Its poll fails with that error. The process may be running.',
  'advice.poll-error': 'Look for the error in the log of the member before you restart anything.',
  'cause.stands-still': 'It is not merely slow: its replication stands still.',
  'advice.stands-still': 'Read its log, and check what its replication waits for. Do not promote it meanwhile.',
  'advice.restore-attached':
    'Bring members back until a majority responds. Only if they are lost permanently, copy the data of the others, and follow the engine’s procedure for a lost quorum: it can lose acknowledged writes.',
  'cause.no-majority-side': 'The members report a partition in which no side has elected a leader.',
  'cause.no-election': 'The members respond, but none reports taking part in an election.',
  'advice.no-election': 'Read their logs for why they have not joined the group.',
  'cause.standbys-unlisted': 'All known standbys follow, but the primary counts too few of them as synchronous.',
  'advice.compare-standbys':
    'Compare the names and number of synchronous standbys in the settings of the primary with those that are connected, and check that they have caught up.',
  'cause.all-standbys': 'Every known member responds as a standby: the primary was demoted, or is not attached.',
  'advice.choose-primary':
    'Nothing shows which of them is the old one. Find out which one clients should use, and stop writes to the others. Copy the data of all before you rebuild any.',
  'cause.view-not-formed':
    'All known members respond, but form no view: they cannot reach each other, or all were down at once.',
  'advice.form-view':
    'Check the network between the members first. Only if it works and no view forms, bootstrap one on the one member that has committed most.',
} satisfies Readonly<Record<keyof typeof DIAGNOSIS_MESSAGE_PARAMETERS, string>>
