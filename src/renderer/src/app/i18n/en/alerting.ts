/** Silences, rules and receivers. */
export default {
  silences: {
    silence: 'Silence', maintenance: 'Maintenance', close: 'Close the form', what: 'What', cluster: 'Cluster', rule: 'Rule', members: 'Members',
    allClusters: 'all clusters', allRules: 'all rules', allMembers: 'all members', from: 'From', until: 'Until', endsAt: 'Ends at', choose: 'Choose…', lasts: 'for {span}',
    reason: 'Reason', reasonPlaceholder: 'Why the alerts are silenced', set: 'Silence until {until}', plan: 'Plan {from} to {until}',
    flaws: { incomplete: 'Give a whole date and time.', backwards: 'The end must be in the future, and after the start.', far: 'A silence ends within a year.', reason: 'A silence needs a reason.' },
    quiets: 'Quiets {count} of {n} alert now. | Quiets {count} of {n} alerts now.', quiet: 'Quiets: {what}', rings: 'Still rings: {what}', more: 'And {n} more.',
    reach: {
      all: 'Every alert leaves the counts. Nothing rings, even if writes stop.',
      members: 'Alerts about these members are silenced. You are still told if the cluster loses its quorum.',
      rule: 'Matching alerts leave every count. All other rules ring.',
    },
    noneHint: 'A silence keeps alerts of a cluster, a member or a rule from ringing until a time that you set. They are still recorded.',
    standing: 'In force and planned', all: 'Silences and maintenance', none: 'Nothing is silenced, and no maintenance is planned.', edit: 'Edit', end: 'End',
    times: { inForce: 'until {until}', maintenance: 'maintenance {from} to {until}', over: 'ended {until}' },
    notSet: 'The silence was not set', notEnded: 'The silence was not ended',
  },
  rules: {
    title: 'Rules', scope: 'Rules of', scopes: { cluster: 'This cluster', all: 'All clusters' }, set: 'Ready set',
    sets: { none: 'Defaults', local: 'Local', 'same-site': 'Same site', wan: 'Over a WAN' },
    hints: {
      all: 'The defaults. A ready set and the changes of a cluster come before them.', none: 'Follows the rules of all clusters. A change is saved at once.',
      local: 'Members on one machine: tight limits, short waits. Your changes stay.', 'same-site': 'Members in one data centre or region. Your changes stay.',
      wan: 'Members far apart: wide limits, long waits. Your changes stay.', past: 'These are the rules of now. Go live to change them.',
    },
    columns: { condition: 'Condition', enabled: 'On', limit: 'Limit', pendingForMs: 'Fires after', resolveAfterMs: 'Resolves after', notify: 'Notify', reset: 'Undo your changes' },
    units: { ms: 'ms', share: '%', entries: 'entries', days: 'days', changes: 'changes', s: 's', min: 'min', bytes: 'MiB', gib: 'GiB', mb: 'MB', count: '×' }, source: 'Source: {source}.',
    unavailable: 'The rules cannot be read', notChanged: 'The rule was not changed',
  },
  receivers: {
    title: 'Where alerts go', none: 'No webhook or command gets them yet.', kind: 'Kind of receiver', kinds: { webhook: 'Webhook', command: 'Command' }, scope: 'Alerts of',
    url: 'Address', sealed: 'Gets the format of Alertmanager, version 4. The secret store keeps the address.',
    unsealed: 'Gets the format of Alertmanager, version 4. There is no secret store: the address is kept in a file that only you can read.',
    program: 'Program', programHint: 'Runs without a shell, and reads each alert as JSON on standard input.', words: 'Arguments, one on each line',
    inTerminal: 'A page cannot allow a command by itself. To add it, run this in a terminal:', copy: 'Copy the command',
    add: 'Add', test: 'Test', remove: 'Remove', deliveredAt: 'delivered {when}', failedAt: 'failed {when}', waiting: '{n} waiting', retry: 'next try {when}', givenUp: '{n} given up',
    failed: { test: 'The test was not sent', remove: 'The receiver was not removed' },
  },
}
