import { expect, test } from 'vitest'
import { addressesOf, formatConninfo, parseConninfo, withoutSecrets } from './conninfo'

test('values with quotes, spaces and backslashes survive formatting', () => {
  const conninfo = { host: 'db 1', password: `it's \\ port=1`, options: '' }
  expect(parseConninfo(formatConninfo(conninfo))).toEqual(conninfo)
})

test('a URI is read like keywords', () => {
  const conninfo = parseConninfo('postgresql://copy:p%40ss@[::1]:5433,db2/shop?sslpassword=key&sslmode=require')
  expect(conninfo).toMatchObject({ password: 'p@ss', sslpassword: 'key' })
  expect(Object.keys(withoutSecrets(conninfo))).toEqual(['user', 'host', 'port', 'dbname', 'sslmode'])
  expect(addressesOf(conninfo)).toEqual([
    { host: '::1', port: '5433' },
    { host: 'db2', port: '' },
  ])
})
