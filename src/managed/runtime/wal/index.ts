export { errorCode, olderCopy, storageFailure, type OpenFailureCode } from './failures'
export { openLog, type OpenedWal, type OpenOptions } from './open'
export { DamagedRead, type Wal } from './wal'
