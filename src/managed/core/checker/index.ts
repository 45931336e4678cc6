export { formatValue, type Value } from './values'
export { HistoryRecorder, type History, type Operation } from './history'
export { MODELS, type ModelName } from './models'
export { checkLinearizable, linearizabilityCheck, type LinearizabilityReport } from './linearizability/check'
export { describeOperation } from './linearizability/describe'
export { readHistory, type HistoryFormat } from './formats/read-history'
export {
  ISOLATIONS,
  listAppendCheck,
  parseTransactions,
  type Isolation,
  type TransactionReport,
} from './transactions/list-append'
export type { Transaction } from './transactions/transaction'
export { timeline } from './timeline'
export {
  checkConsistency,
  CONSISTENCY_CHECKS,
  type ConsistencyName,
  type ConsistencyReport,
  type WeakerName,
} from './consistency'
export { bankExpects, checkBank } from './consistency/bank'
export { checkLevel, LEVEL_GUARANTEES } from './consistency/levels'
export { checkSiblings, hasSiblings, SIBLING_CHECKS } from './consistency/siblings'
export { sequentialCheck } from './consistency/sequential'
