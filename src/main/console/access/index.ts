export { localCaller } from './caller'
export { createGuard } from './guard'
