/** Importing this loads the Chinese of the texts that the window makes with the tag `t`. */
import '#contract/chinese'
import { addCatalogues } from '#core/base'
import logReader from '#log-reader/zh-CN.json' with { type: 'json' }
import renderer from '../../zh-CN.json' with { type: 'json' }

addCatalogues(logReader, renderer)
