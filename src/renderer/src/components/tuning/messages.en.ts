export default {
  tuning: {
    title: 'Tuning',
    note: 'From the delays of the last hour, and the load now.',
    ask: 'Get advice',
    topics: { 'election-timeout': 'Election timeout', leader: 'Leader', spread: 'Shards' },
    verdicts: { change: 'Change', fine: 'Fine', 'too-early': 'Too early', unknown: 'Unknown' },
    plan: 'Plan it…',
    rebalance: 'Rebalance automatically',
  },
}
