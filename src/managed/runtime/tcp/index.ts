export { TcpTransport } from './transport'
export type { ClientConnection, ClientHandlers, TcpOptions } from './types'
