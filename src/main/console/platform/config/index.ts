/** Applies the configuration file to a running console. */
export { declareClusters } from './clusters'
export { refusingDeclared } from './read-only'
export { createReloader } from './reload'
export { configHandlers } from './handlers'
