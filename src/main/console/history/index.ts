export { groupsWithMetrics } from './crowd'
export { historyHandlers } from './handlers'
export { openHistory, History } from './history'
