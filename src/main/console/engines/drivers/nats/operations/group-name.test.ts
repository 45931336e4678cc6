import { expect, test } from 'vitest'
import { matchGroups, parseGroupId } from './group-name'

test.each([
  ['meta', null, '$JS.API.META.LEADER.STEPDOWN'],
  ['$G/meta', '$G', '$JS.API.STREAM.LEADER.STEPDOWN.meta'],
  ['ORDERS', '$G', '$JS.API.STREAM.LEADER.STEPDOWN.ORDERS'],
  ['eu/shop.v2/订单', 'eu/shop.v2', '$JS.API.STREAM.LEADER.STEPDOWN.订单'],
  ['APP/ORDERS > billing', 'APP', '$JS.API.CONSUMER.LEADER.STEPDOWN.ORDERS.billing'],
])('the group %s', (id, account, subject) => {
  expect(parseGroupId(id)).toEqual({ id, account, subject })
})

test.each(['', 'APP/*', 'APP/a.b', 'APP/two words', 'APP/a\r\nPING', 'APP/ORDERS > >'])('%j makes no subject', (id) => {
  expect(parseGroupId(id)).toBeNull()
})

test('the account may be left out, unless a group has exactly that ID', () => {
  const ids = ['meta', 'A/ORDERS', 'B/ORDERS', 'A/LOG', 'LOG']
  expect(['ORDERS', 'LOG', 'DERS'].map((given) => matchGroups(ids, given))).toEqual([
    ['A/ORDERS', 'B/ORDERS'],
    ['LOG'],
    [],
  ])
})
