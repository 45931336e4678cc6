export { decodeConfiguration, encodeConfiguration, type Configuration } from './configuration'
export { orderedProtocol, type OrderedMachine, type OrderedName } from './machine'
export { decodeMessage, encodeMessage, type Message } from './messages'
export { decodeRecord } from './records'
