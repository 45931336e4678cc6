/** Importing this loads the Chinese of the texts that the console and the window both make. */
import { addCatalogues } from '#core/base'
import core from '#core/zh-CN.json' with { type: 'json' }
import trust from '#trust/zh-CN.json' with { type: 'json' }
import wire from '#wire/zh-CN.json' with { type: 'json' }
import contract from './zh-CN.json' with { type: 'json' }

addCatalogues(core, trust, wire, contract)
