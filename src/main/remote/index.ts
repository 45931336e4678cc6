export { dialServer, type DialOptions, type ServerConnection } from './dial'
export { parseServerUrl } from './server-url'
