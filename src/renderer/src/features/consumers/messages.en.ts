export default {
  consumers: {
    columns: {
      name: 'Consumer group',
      state: 'State',
      members: 'Members',
      partitions: 'Partitions',
      lag: 'Lag (records)',
      trend: 'Trend',
      still: 'No commit for',
      issue: 'Problem',
    },
    committed: 'Committed offset',
    end: 'End offset',
    consumer: 'Consumer',
    perSecond: '{value}/s',
    steady: 'steady',
    noTrend: 'Three complete readings are needed to show a trend.',
    noLag: 'No offset is committed, or the leader did not report the end offset.',
    source: 'Reported by the group’s coordinator, {coordinator}, at {when}. Protocol: {protocol}.',
    none: 'No consumer group is visible',
    noneHint:
      'A group appears once it has a member or an offset, if the monitoring user has permission to describe it.',
    gone: 'This group is not listed at the selected time.',
    more: '{n} more are not shown.',
    silent: 'Any consumer groups still coordinated by {names} are missing from this list.',
  },
}
