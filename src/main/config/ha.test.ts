import * as v from 'valibot'
import { expect, test } from 'vitest'
import { haSection } from './ha'

const schema = haSection({ directory: '/', environment: { SECRET: 'sesame' }, clusterNames: null })

test.each([
  ['http://a:2379/', ['a:2379'], false],
  ['a', ['a:2379'], false],
  ['etcd://a:1,b:2', ['a:1', 'b:2'], false],
  ['https://a:1, https://[::1]', ['a:1', '[::1]:2379'], true],
  [['etcds://a:1', 'b:2,a:1'], ['a:1', 'b:2'], true],
])('reads the addresses %j', (etcd, endpoints, hasTls) => {
  const settings = v.parse(schema, { etcd })
  expect([settings.endpoints, settings.tls !== null, settings.prefix]).toEqual([endpoints, hasTls, 'quorate/ha/'])
})

test('reads a login and a prefix', () => {
  expect(v.parse(schema, { etcd: 'a', user: 'u', passwordEnv: 'SECRET', prefix: '/eu' })).toMatchObject({
    login: { user: 'u', password: 'sesame' },
    prefix: '/eu/',
  })
})

test.each([
  [{ etcd: [] }, 'Specify 1 to 16'],
  [{ etcd: 'a:70000' }, 'Specify addresses such as'],
  [{ etcd: 'redis://a' }, 'An address begins with'],
  [{ etcd: 'http://a,https://b' }, 'Either all'],
  [{ etcd: 'http://root:sesame@a' }, 'A login does not belong'],
  [{ etcd: 'a', user: 'u' }, 'A user needs'],
  [{ etcd: 'a', passwordEnv: 'SECRET' }, 'A password needs'],
  [{ etcd: 'http://a', serverName: 'b' }, 'It needs addresses'],
])('refuses %j', (section, message) => {
  expect(v.safeParse(schema, section).issues?.map((each) => each.message)).toEqual([expect.stringContaining(message)])
})
