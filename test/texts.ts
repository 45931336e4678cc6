/** Tests read both languages, as a console does. */
import { globSync, readFileSync } from 'node:fs'
import path from 'node:path'
import { expect } from 'vitest'
import { addCatalogues } from '#core/base/i18n/template'

const cwd = path.join(import.meta.dirname, '../src')
for (const file of globSync('{*,*/*,renderer/src/*,main/console/*,main/console/engines/drivers/*}/zh-CN.json', { cwd }))
  addCatalogues(JSON.parse(readFileSync(path.join(cwd, file), 'utf8')))

// An expectation that states only the English of a record is compared with all but its translations.
expect.addEqualityTesters([
  function (actual, expected, testers) {
    if (!actual?.localized || expected?.constructor !== Object || 'localized' in expected) return undefined
    const { localized: _translations, ...record } = actual
    return this.equals(record, expected, testers)
  },
])
