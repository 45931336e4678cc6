/** Importing this loads the Chinese of the desktop's main process. */
import '#contract/chinese'
import { addCatalogues } from '#core/base'
import main from '../zh-CN.json' with { type: 'json' }
import desktop from './zh-CN.json' with { type: 'json' }

addCatalogues(main, desktop)
