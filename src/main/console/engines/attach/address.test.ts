import { expect, test } from 'vitest'
import { targetOfDraft } from '#contract/attaching'
import { present } from '#core/base'
import { draftFromAddress, describeAddressFormats, parseAddress } from './address'
import type { EngineSpec } from '../engine'

const SQL: EngineSpec = {
  id: 'sql',
  name: 'SQL',
  defaultPort: 5000,
  fields: ['ca', 'user', 'password'],
  rules: [],
  greeting: { send: '', pattern: /^hello/ },
  otherSchemes: ['sequel'],
  defaultUser: 'admin',
  tls: { parameter: 'mode', values: { off: null, require: 'none', 'verify-full': 'full' } },
  synonyms: { rootcert: 'ca', db: 'database' },
  options: [{ name: 'database', label: { en: '', 'zh-CN': '' }, usual: 'main', isPath: true }],
}
const read = (text: string) => draftFromAddress(SQL, present(parseAddress(text, [SQL]), 'it has a scheme'))
const targetOf = (text: string) => {
  const draft = read(text)
  return draft.ok ? targetOfDraft(draft.value, SQL.defaultUser) : draft.error
}

test.each([
  ['sql://a,b:1,[::1]', { endpoints: ['a:5000', 'b:1', '[::1]:5000'], tls: null, auth: null }],
  ['sql://a:1,sql://b', { endpoints: ['a:1', 'b:5000'] }],
  ['sql://a/my%20shop?mode=off', { options: { database: 'my shop' }, tls: null }],
  ['sql://a?db=shop&mode=require', { options: { database: 'shop' }, tls: { verify: 'none' } }],
  ['sql://a/?mode=require&rootcert=/ca.pem', { tls: { ca: '/ca.pem', verify: 'ca' } }],
  ['sql://:p%40ss@a', { auth: { user: 'admin', password: 'p@ss' } }],
  [
    'sql://me:p@s/s?%@a/shop',
    { endpoints: ['a:5000'], auth: { user: 'me', password: 'p@s/s?%' }, options: { database: 'shop' } },
  ],
  ['sql://a/shop?user=me@corp', { endpoints: ['a:5000'], auth: { user: 'me@corp', password: '' } }],
  ['sql://a?mode=constructor', { code: 'usage', hint: 'Specify one of off, require, verify-full.' }],
])('%s', (text, target) => expect(targetOf(text)).toMatchObject(target))

test('an engine is found by each of its schemes', () => {
  expect(['sql://a', 'SEQUEL://a', 'https://a'].map((text) => parseAddress(text, [SQL])?.engine)).toEqual([
    SQL,
    SQL,
    null,
  ])
})

test('a parameter that means nothing is named, without its value', () => {
  expect(read('sql://a?mod=require')).toEqual({
    ok: true,
    value: { engine: 'sql', endpoints: ['a:5000'], ignored: ['mod'] },
  })
})

test('the help shows the notations', () => {
  expect(describeAddressFormats(SQL)).toBe('sql://HOST[:5000][/DATABASE], sql://…?mode=verify-full for TLS')
})

test('a path that means nothing is named', () => {
  const draftOf = (text: string) =>
    draftFromAddress({ ...SQL, options: [] }, present(parseAddress(text, [SQL]), 'it has a scheme'))
  expect(draftOf('sql://a/proxy')).toMatchObject({ value: { ignored: ['the path'] } })
  expect(draftOf('sql://a/')).not.toHaveProperty('value.ignored')
})
