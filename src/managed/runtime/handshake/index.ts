export { dialMember, type Dialled } from './dial'
export { Listener, type ConnectionHandler } from './listener'
export { HANDSHAKE_LIMITS } from './limits'
export { localSocketOf } from './local-socket'
