export default {
  find: 'Find a member',
  findHint: 'Name, role or zone',
  found: 'No member fits | 1 member fits | {count} members fit',
  rows: '{from} to {to} of {count}',
  previous: 'Previous',
  next: 'Next',
  charted: 'Figures: all {count} members. Lines: {names}.',
  olderEvents: 'The list ends here. For older events, use a filter or move the time bar.',
}
