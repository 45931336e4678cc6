/** Applies the configuration file to a running console. */
export { declareClusters } from './clusters'
export { createReloader } from './reload'
export { configHandlers } from './handlers'
