export default {
  maintenance: {
    name: 'Maintenance',
    of: 'Maintenance of {host}',
    start: 'Start maintenance',
    startOf: 'Start maintenance of {host}',
    startText:
      'Moves leaders away, drains routes and silences the host’s members. The host stays reserved until you end the maintenance.',
    again: 'Start again',
    end: 'End maintenance',
    endOf: 'End maintenance of {host}',
    endText:
      'Waits for the host, starts the members that were running before, and releases the host once they have caught up.',
    force: 'The host will not return: release it now without starting its members',
    release: 'Release now',
    silenceFor: 'Silence for',
    stop: 'Also stop its members',
    steps: 'Steps',
    until: 'until {when}',
    progress: '{done} of {all} steps done',
    overdue:
      'The maintenance window has expired, so the host’s members are no longer silenced. The host stays reserved.',
    safe: 'Safe to reboot',
    notStarted: 'Not started; the host is not reserved',
    states: {
      starting: 'Not safe to reboot yet',
      ready: 'No longer safe to reboot',
      ending: 'Returning to service',
      failed: 'Stopped half way; the host stays reserved',
      released: 'Released',
    },
  },
}
