import { expect, test } from 'vitest'
import { asTranslations } from '#core/base'
import { planRescue } from './files'

const repair = {
  cluster: { moment: { expected: [], observations: [] } },
  member: { id: 'a', name: 'pg1' },
  leader: { id: 'b' },
}

test('unreadable files of a former primary need a waiver, unless the plan states their loss', () => {
  const unreadable = { message: asTranslations('Permission denied.') }
  expect(planRescue(repair, unreadable).conditions).toMatchObject([{ code: 'lost-writes-saved', canWaive: true }])
  expect(planRescue(repair, unreadable, true)).toMatchObject({
    conditions: [],
    warnings: [{ en: 'Patroni may erase writes that exist only on pg1. Permission denied.' }],
  })
})

test('the warning redacts what the host said', () => {
  const { warnings } = planRescue(repair, { message: asTranslations('It rejects password=marzipan') }, true)
  expect(warnings[0]?.en).toContain('password=?')
  expect(JSON.stringify(warnings)).not.toContain('marzipan')
})
