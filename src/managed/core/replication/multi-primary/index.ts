export { multiPrimaryOptionsOf } from './description'
export { MultiPrimaryMachine, multiPrimaryProtocol } from './machine'
export { decodeMessage, encodeUpdate, encodeMessage, readUpdate, type Message, type Update } from './messages'
export { RECORDS } from './replica'
