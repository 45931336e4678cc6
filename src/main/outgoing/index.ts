/** The one client for outgoing HTTP and WebSockets, and the authorities that all outgoing TLS trusts. */
export { secureContextOf, withAuthorities } from './authorities'
export { destinationOf, endpointOf, openConnection, startTls, type Destination } from './connect'
export { abortError, DeadlineError, ProxyError, reasonOf, TooLargeError } from './errors'
export { agentOf, directAgent, exchange, readBody } from './exchange'
export { download, Origin, send } from './origin'
export { basicAuthorization, parseProxy, proxyFor, useSystemProxy } from './proxy'
export { openWebSocket } from './web-socket'
