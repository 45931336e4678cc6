export { createBackup } from './create'
export { restoreBackup, type Restored } from './restore'
