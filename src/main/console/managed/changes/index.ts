export { OperationRunner, type OperationStep, type ProgressWatcher, type OperationSpec } from './runner'
