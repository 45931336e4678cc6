export { groupsWithMetrics } from './group-compaction'
export { historyHandlers } from './handlers'
export { openHistory, History } from './history'
