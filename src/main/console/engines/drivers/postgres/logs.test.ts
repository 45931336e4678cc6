import { expect, test } from 'vitest'
import { LOGS } from './logs'

const TIME = '2027-01-04 12:00:00.123 UTC'

test.each([
  [`${TIME} [71] app@shop `, 'app', undefined],
  [`${TIME} [71] app@shop orders `, 'app', 'orders'],
  [`${TIME} [71] [PostgreSQL JDBC Driver] app@shop `, 'app', 'PostgreSQL JDBC Driver'],
  [`${TIME} [71] app@shop/orders `, 'app', 'orders'],
  [`${TIME} [71] app@shop 10.0.0.7(5122) `, 'app', undefined],
  [`${TIME} [71] app@shop [local] `, 'app', undefined],
  [`${TIME}:10.0.0.7(5122):app@shop:[71]:`, 'app', undefined],
  [`${TIME} [71]: [3-1] user=app,db=shop,app=order api,client=10.0.0.7 `, 'app', 'order api'],
  [`${TIME} pid=71 user=app app=[unknown] `, 'app', undefined],
  [`${TIME} [71]: user=,db=,app=,client= `, undefined, undefined],
  [`${TIME} [71] [unknown]@[unknown] `, undefined, undefined],
])('the prefix %s names its client', (prefix, user, application) => {
  const entry = LOGS.parsers.map((parse) => parse(`${prefix}ERROR:  division by zero`)).find(Boolean)
  expect(entry).toMatchObject({ pid: '71', fields: { user, application } })
})

const CLIENT = 'C-0x55d0c8: shop/app@10.0.0.7:5122'

test.each([
  [`WARNING ${CLIENT} pooler error: no more connections allowed (max_client_conn)`, 'error', 'max_client_conn'],
  [`LOG ${CLIENT} closing because: query_timeout (age=3s)`, 'error', 'query_timeout'],
  [`WARNING ${CLIENT} pooler error: client_idle_timeout`, 'info', 'client_idle_timeout'],
  [`LOG ${CLIENT} closing because: client close request (age=0s)`, 'info', undefined],
  ['LOG S-0x55d0c8: shop/app@127.0.0.1:5432 closing because: server idle timeout (age=600s)', 'info', undefined],
  ['WARNING C-0x55d0c8: pgbouncer/app@unix(71):6432 pooler error: invalid command', 'warning', undefined],
])('PgBouncer logs %s', (line, severity, code) => {
  const entry = LOGS.parsers.map((parse) => parse(`${TIME} [9] ${line}`)).find(Boolean)
  expect(entry).toMatchObject({ program: 'pgbouncer', severity, code, fields: { user: 'app' } })
})
