export default {
  lastKnown: {
    title: 'Last known state',
    age: 'Seen {age}. The current state is not known yet.',
    omitted: 'and {n} more',
    was: {
      down: 'Was down',
      'partly-down': 'Was partly down',
      'at-risk': 'Was at risk',
      degraded: 'Was degraded',
      unknown: 'Was unknown',
      healthy: 'Was healthy',
      stopped: 'Was stopped',
    },
  },
}
