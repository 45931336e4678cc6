export { groupsWithFigures } from './crowd'
export { historyHandlers } from './handlers'
export { openHistory, History } from './history'
