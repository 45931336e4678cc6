/** Importing this loads the Chinese of the window's labels, and of the texts that it makes. */
import '#contract/chinese'
import { addCatalogues } from '#core/base'
import logReader from '#log-reader/zh-CN.json' with { type: 'json' }
import features from '../../features/zh-CN.json' with { type: 'json' }
import renderer from '../../zh-CN.json' with { type: 'json' }

addCatalogues(logReader, features, renderer)
