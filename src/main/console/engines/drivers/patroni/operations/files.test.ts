import { expect, test } from 'vitest'
import { asTranslations } from '#core/base'
import { planRescue } from './files'

test('unreadable files of a former primary need a waiver, unless the plan states their loss', () => {
  const repair = { cluster: { moment: { observations: [] } }, member: { id: 'a', name: 'pg1' }, leader: { id: 'b' } }
  const unreadable = { message: asTranslations('Permission denied.') }
  expect(planRescue(repair, unreadable).conditions).toMatchObject([{ code: 'lost-writes-saved', canWaive: true }])
  expect(planRescue(repair, unreadable, true)).toMatchObject({
    conditions: [],
    warnings: [{ en: 'Patroni may erase writes that only pg1 has. Permission denied.' }],
  })
})
