/** The Replication page of a primary with standbys. */
export default {
  heading: 'How far each one is', note: 'behind the newest write of {name}', noPrimary: 'No member is primary, so nobody measures that.',
  member: 'Member', scale: 'Distance, on a logarithmic scale', time: 'Time', trend: 'Trend', newest: 'newest write {position}', reached: 'has reached {position}',
  roles: { leading: 'primary', following: 'standby' }, newPrimary: 'new primary',
  stages: { sent: 'Sent', written: 'Written', flushed: 'Flushed', applied: 'Replayed' },
  unasked: 'standby, cannot be asked', subscriber: 'subscriber', level: 'nothing to replay',
  sync: { sync: 'each commit waits for it', quorum: 'one of those that confirm', potential: 'steps in to confirm', async: 'no commit waits for it' },
  notes: { 'fed-by': 'behind {name}, which feeds it', silent: 'does not answer', 'left-behind': 'left behind in {fence}', detached: 'gets nothing from the primary', rival: 'takes writes, too' },
  waits: 'Each commit waits for {count} of: {names}', waitsInVain: 'Commits wait, and no standby can confirm them', noWait: 'Commits wait for no standby',
  course: { steady: 'steady', falling: 'grows by {rate}/s', gaining: 'level in {eta}' },
  lag: 'Lag over time', kept: 'Log kept for slots', keptOn: '{slot} on {name}',
  slots: {
    heading: 'Slots', note: 'what each keeps from being deleted', slot: 'Slot', on: 'On', kind: 'Kind', inUse: 'In use', keeps: 'Keeps', yes: 'yes', no: 'no',
    physical: 'physical', logical: 'logical, database {database}', lost: 'its log is lost', 'at-risk': 'about to lose its log',
  },
}
