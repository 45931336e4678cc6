export default {
  health: {
    title: 'Health of the members', toolbar: 'What the charts show', percentile: 'Percentile', lines: 'Lines', members: 'Members', whole: 'Whole cluster',
    nextMembers: 'Members {from} to {to} of {count}: show the next', lift: 'Lift the line of {name}', elected: 'Elected', noElection: 'No election was recorded.',
    primary: 'Primary', primaryNow: 'primary now', noNewPrimary: 'No change of the primary was recorded.', unreported: 'No member reports: {names}.',
    legend: { leader: 'leader now', risk: 'beyond its limit', plain: 'others', silent: 'no word' },
    rows: {
      flush: 'Disk flush', commit: 'Commit', requests: 'Requests', pending: 'Proposals pending', failed: 'Proposals failed', leaders: 'Leader changes', answer: 'Answer time',
      memory: 'Memory', files: 'File descriptors', clock: 'Clock offset', database: 'Database', certificate: 'Certificate expiry', snapshot: 'Snapshot age',
    },
    hints: {
      flush: 'writing the log durably', commit: 'on the same scale', requests: 'from clients', pending: 'not yet decided', failed: 'refused or timed out',
      leaders: 'an hour, as far as each member has counted', answer: 'to a question of the console', memory: 'resident', files: 'open files and sockets',
      clock: 'at least, against this computer', database: 'size on disk', certificate: 'time left', snapshot: 'of the member’s own snapshot, not of a backup',
    },
    none: {
      flush: 'Not known: no recent write to measure.', commit: 'Not known: no recent commit to measure.', snapshot: 'Not known: no snapshot was seen yet.',
      certificate: 'Not known: the connection uses no TLS.', stopped: 'The cluster is stopped.',
    },
    forecast: { noQuota: 'no quota reported', noTrend: 'no clear trend', full: 'full', fullIn: 'full in {span}', fullOn: 'full on {day}' },
    coming: 'What is coming', reach: '{back} back, {ahead} ahead', now: 'now', quota: 'Quota', trend: 'Trend from', ofQuota: '{share} of {quota} quota; {forecast}', firstEnd: 'earliest end: {day}',
    unknown: 'unknown', endless: 'never', expired: 'expired', old: '{span} old', idle: 'idle', together: 'in all', highest: 'at {name}',
    noPoints: 'Nothing was recorded in this stretch.', noHistory: 'The history cannot be read.',
  },
}
