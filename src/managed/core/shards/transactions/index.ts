export { transactAcross, type TransactionOutcome } from './commit'
export { finishWork } from './finish'
export type { LedgerLeader } from './leader'
export { Ledger } from './ledger'
export { COMMIT_TIMES, LEDGER_LIMITS, type CommitTimes, type LedgerLimits } from './limits'
export { parseTransaction, REQUEST_CHARACTERS_MAX } from './parse'
export type { LedgerHost } from './participant'
export {
  coordinatorOf,
  decodeLedgerReply,
  decodeLedgerRequest,
  encodeLedgerRequest,
  isLedgerRequest,
  type LedgerReply,
  type LedgerRequest,
  type PreparedKeys,
  type SagaSummary,
} from './requests'
export { ResolutionQueue } from './resolution-queue'
export type { Routes } from './routes'
export { listUnfinished, type Unfinished } from './unfinished'
export { describeSaga, TransactionWatch, type SagaProgress } from './watch'
