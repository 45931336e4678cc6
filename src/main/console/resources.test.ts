import { expect, test } from 'vitest'
import { unmarkedFieldsOf } from '#contract/marks'
import { ANY_REQUEST } from '#main/config/fields'
import { RESOURCES } from './resources'

test.each(RESOURCES)('every text in the spec of a $kind has a mark', (resource) => {
  expect(unmarkedFieldsOf(resource.schema(ANY_REQUEST)), 'Wrap each in marked() of contract/marks.ts').toEqual([])
})
