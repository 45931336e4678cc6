export { quorumOptionsOf } from './description'
export { QuorumMachine, quorumProtocol } from './machine'
export { readEntry } from './messages'
export { RECORDS } from './replica'
