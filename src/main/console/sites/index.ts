export { siteDialer } from './dial'
export { ownsSites, withSites, WITHOUT_SITES } from './handlers'
export { Sites } from './sites'
