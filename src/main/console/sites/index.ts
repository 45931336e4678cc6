export { siteDialer } from './dial'
export { ownsSites, withSites, WITHOUT_SITES } from './handlers'
export { storedSitesSchema } from './schemas'
export { Sites } from './sites'
