/** Importing this loads the Chinese of the host daemon's failures, which it sends in every language. */
import { addCatalogues } from '#core/base'
import hosts from '../zh-CN.json' with { type: 'json' }

addCatalogues(hosts)
