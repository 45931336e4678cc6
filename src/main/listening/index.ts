export { createRequestGuard, newToken, tokensEqual, type GuardResult } from './guard'
export { listen, type HttpListener } from './server'
