export { guardRequests, newToken, sameToken, type Verdict } from './guard'
export { listen, type Listening } from './server'
