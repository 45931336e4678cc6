export { createRequestGuard, guardWith, newToken, tokensEqual, type RequestGuard } from './guard'
export { listen, type Certificate, type HttpListener } from './server'
