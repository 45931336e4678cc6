/** The last known clusters are drawn before anything else is loaded, so their few translations come with the entry. */
import { addCatalogues } from '#core/base/i18n/template'
import lastKnown from './zh-CN.json' with { type: 'json' }

addCatalogues(lastKnown)
