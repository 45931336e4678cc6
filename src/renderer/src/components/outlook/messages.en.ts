export default {
  outlook: {
    interval: '80 % interval',
    pastNote: 'This is the forecast as of the selected time. Charts also show what actually happened.',
    recorded: 'Recorded',
    limit: 'Limit',
    median: 'Forecast',
    earliest: 'Earliest',
    latest: 'Latest',
  },
}
