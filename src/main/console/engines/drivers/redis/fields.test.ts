import { expect, test } from 'vitest'
import { numberedFields, parseFields, parseInfo, type Fields } from './fields'

const read = (fields: Fields): unknown => [
  [...fields.keys(), 'absent'].map((name) => [name, fields.has(name), fields.get(name)]),
  numberedFields(fields, 'db'),
]

test.each([
  '',
  '# Server\r\nrole:master\r\n\r\ndb0:keys=1\r\ndb12:keys=2\r\n',
  '# Server\r\nrole:slave\r\n\r\ndb0:keys=100\r\ndb12:\r\n',
  'host:::1\n:nameless\nhost:twice\npath:/数据\nlast:1',
  `long:${'x'.repeat(300)}\r\n`,
])('the index of INFO has the fields of a plain parse (%#)', (text) => {
  expect(read(parseInfo(text))).toEqual(read(parseFields(text)))
})
