/** Importing this loads the Chinese of the scenarios and their verdicts. */
import { addCatalogues } from '#core/base'
import sim from '../sim/zh-CN.json' with { type: 'json' }
import theory from './zh-CN.json' with { type: 'json' }

addCatalogues(sim, theory)
