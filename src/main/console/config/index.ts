/** Applies the configuration file to a running console. */
export { Reloader } from './reload'
export { configHandlers } from './handlers'
