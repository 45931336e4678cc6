export default {
  outlook: {
    title: 'Readiness',
    interval: '80 % interval',
    pastNote: 'As forecast at the selected time. A chart also shows what came.',
    all: 'Show all {n}',
    fewer: 'Show fewer',
    recorded: 'Recorded',
    limit: 'Limit',
    median: 'Forecast',
    earliest: 'Earliest',
    latest: 'Latest',
  },
}
