export default {
  route: {
    line: {
      heading: 'The chain', note: 'A write enters at the head, and is committed at the tail.', first: 'Head',
      roles: { leading: 'head', following: 'behind the head', learning: 'left out' },
      changes: 'No change of the head in this stretch | The head changed once in this stretch | The head changed {n} times in this stretch',
    },
    star: {
      heading: 'Primary and backups', note: 'A write is committed once all hold it.', first: 'Primary',
      roles: { leading: 'primary', following: 'backup', learning: 'left out' },
      changes: 'No change of the primary in this stretch | The primary changed once in this stretch | The primary changed {n} times in this stretch',
    },
    requests: 'Requests', entriesBehind: '{amount} entry behind | {amount} entries behind', behind: '{amount} behind', roundTrip: 'round trip {span}',
    noRoundTrip: 'no round trip', disk: 'disk {span}', diskOf: 'disk of {name}', others: 'Outside the configuration', write: 'One write on its way',
    writeNote: 'pieced together from what each member measured in the last minute', idle: 'no write for {span}; this is how the last ones went',
    client: 'Client', told: 'told after {span}', whole: 'whole write', waited: 'What writes waited for', noWrites: 'No write was measured in this stretch',
    noWritesHint: 'Start the load in the Lab, or choose a longer stretch.', unmeasured: 'No write has been measured along this whole route.',
    pace: 'The disk of {name} sets the pace.', paceText: 'A write waits for every member; {name} takes {slow}, the others at most {others}.',
    timeline: 'Configurations over time', configuration: 'Configuration',
    belongs: {
      heading: 'Who belongs', members: 'Members with the data', 'configuration-group': 'Configuration group',
      holders: 'Only one holds every write | One of {count} must be left', votes: 'Raft: {needed} of {voters} must agree on who belongs',
      canLose: 'can lose {n}', lost: 'too few', unchanged: 'No change of the configuration was recorded up to this moment.',
    },
  },
  pairs: {
    heading: 'Who has whose updates', note: 'what the member above has yet to confirm to the one on the left', updates: 'Updates',
    writtenAt: 'written at', towards: 'on its way to {name}', chart: 'Lag from {from} to {to}', charts: 'Charts', unheard: 'not heard for {span}',
    unconfirmed: '{amount} not confirmed', oldestAgo: 'oldest {span}', requests: 'own requests a second', cost: 'What losing a disk would cost',
    costNote: 'acknowledged updates that only one disk holds', onlyOn: 'only on {name}', peak: 'Most in this stretch: {amount}, only on {name}, at {at}.',
    oneDisk: 'On one disk only', diskOf: 'Disk of', oldest: 'Oldest', safe: 'A write is acknowledged only once {write} disks hold it.',
    unsafe: 'A write is acknowledged once one disk holds it. Until it reaches another, it would be lost with that disk.',
    heldUp: 'Forgetting waits for {names}.', heldUpText: 'Updates are kept until every member has them: {amount} so far.',
  },
  leaderless: {
    timeline: 'Who took requests when', events: 'Leader', none: 'This cluster needs no leader.',
    givenUp: '{name} does not answer, and may hold the only copy of acknowledged writes. They would be lost for good.',
    heading: 'Agreement without a leader',
    meet: 'A write reaches {write} of {voters} members and a read asks {read}, so every read meets every acknowledged write.',
    miss: 'A write reaches {write} of {voters} members and a read asks {read}, so a read can miss an acknowledged write for a while.',
    merge: 'There is no common log: members exchange what they hold, and merge it.', open: 'Keys with siblings',
    settled: 'Settled by rule since its start', kept: 'Kept for others', hash: 'State hash',
  },
}
