export default {
  outlook: {
    interval: '80 % interval',
    pastNote: 'As forecast at the selected time. A chart also shows what came.',
    recorded: 'Recorded',
    limit: 'Limit',
    median: 'Forecast',
    earliest: 'Earliest',
    latest: 'Latest',
  },
}
