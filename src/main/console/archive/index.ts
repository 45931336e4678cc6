export { createBackup } from './create'
export { restoreBackup, type Restored } from './restore'
export { redactCopy } from './redaction'
