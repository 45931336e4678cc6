export { runServe } from './run-serve'
