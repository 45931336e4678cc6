import { expect, test } from 'vitest'
import { whyRefused } from '#console/operations/set/catalogue'
import { CATALOGUE } from './catalogue'
import { canonical, whyInvalid, type Definition } from './values'

const of = (type: string, unit = '', min = '-1', choices: string[] = []): Definition => ({
  name: 'x',
  type,
  unit,
  min,
  max: '1073741823',
  choices,
})
const PAGES = of('integer', '8kB', '16')
const CONNECTIONS = { ...of('string'), name: 'log_connections' }

test.each([
  [PAGES, '1024MB', '1GB'],
  [PAGES, '16384', '128MB'],
  [PAGES, `'1.5 gb'`, '1536MB'],
  [of('integer', 'ms'), '60000', '1min'],
  [of('integer', 's'), '0', '0'],
  [of('integer', 'kB'), '-1', '-1'],
  [of('integer'), '010', '10'],
  [of('real', 'ms'), '0.5', '500us'],
  [of('real'), '1.10', '1.1'],
  [of('bool'), 'TRUE', 'on'],
  [CONNECTIONS, `'Receipt', 'authorization'`, 'receipt,authorization'],
  [CONNECTIONS, 'true', 'on'],
  [CONNECTIONS, '', ''],
  [of('enum', '', '', ['try', 'on', 'off']), 'no', 'off'],
])('spells case %# as SHOW does', (definition, written, shown) => {
  expect([whyInvalid(definition, written), canonical(definition, written)]).toEqual([null, shown])
})

test.each([
  [PAGES, ''],
  [PAGES, '5s'],
  [PAGES, '64kB'],
  [PAGES, '1001kB'],
  [PAGES, '9999TB'],
  [PAGES, `1GB'; select 1`],
  [of('integer'), '1.5'],
  [of('integer', 'ms'), '100us'],
  [of('bool'), 'maybe'],
  [CONNECTIONS, 'on,receipt'],
  [{ ...CONNECTIONS, type: 'bool' }, 'all'],
])('rejects case %#', (definition, written) => {
  expect(whyInvalid(definition, written)).not.toBeNull()
})

test.each([
  ['fsync', 'on', undefined],
  ['fsync', 'false', 'durability'],
  ['wal_level', 'minimal', 'irreversible'],
  ['timezone', 'Asia/Tokyo', 'irreversible'],
  ['log_timezone', 'Asia/Tokyo', undefined],
  ['app.jwt_secret', 'x', 'secret'],
  ['session_preload_libraries', 'x', 'library'],
  ['archive_command', 'x', 'command'],
  ['ssl', 'on', 'tls'],
  ['max_stack_depth', '2MB', 'unlisted'],
])('the catalogue judges %s = %s', (name, value, kind) => {
  expect(whyRefused(CATALOGUE, { name, value })?.kind).toBe(kind)
})
