/** Every kind of resource. */
import { tokenResource } from './access/tokens/resource'
import { functionResource } from './functions/resource'
import type { Resource } from './platform/resources'
import { siteResource } from './sites/resource'

export const RESOURCES: readonly Resource[] = [tokenResource, functionResource, siteResource]
