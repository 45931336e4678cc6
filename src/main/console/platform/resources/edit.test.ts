import * as fc from 'fast-check'
import * as v from 'valibot'
import { describe, expect, it } from 'vitest'
import { failureSchema } from '#contract/failure'
import { marked } from '#contract/marks'
import { STORED } from '#contract/resources'
import { ANY_REQUEST, filePath, secretKeys } from '#main/config/fields'
import { Edit } from './edit'
import { difference, KeptSecret, patched, revisionOf } from './spec'

const source = { ...ANY_REQUEST, environment: { PASSWORD: 'from-variable' } }
const peer = { url: v.exactOptional(marked(v.string(), 'address')), ...secretKeys(source, 'password', 'it') }
const schema = v.strictObject({
  ...peer,
  note: v.exactOptional(v.string()),
  script: v.exactOptional(filePath(source)),
  second: v.exactOptional(v.strictObject(peer)),
})
const kept = (secret) => new KeptSecret('sealed', () => Promise.resolve(secret))
const SEALED = { url: 'a', password: kept('hunter2'), script: '/run', second: { url: 'b' } }
const BY_VARIABLE = { url: 'a', passwordEnv: 'PASSWORD' }

async function edit(before, patch, { keeps = false, ...caller } = {}) {
  const parsed = await new Edit(schema, before, patch).parse({ access: 'admin', channel: 'api', ...caller }, keeps, {})
  return parsed.ok ? parsed.value : parsed.error.code
}

it.each([
  ['window', true, 'invalid-input', ['url a\npasswordFile /no/such/file']],
  ['window', false, 'forbidden', ['url a\npasswordFile /no/such/file']],
  ['api', true, 'forbidden', []],
])('a password file from the %s, with consent %s, ends as %s', async (channel, isGiven, code, prompts) => {
  const asked = []
  const mayRead = (lines) => Promise.resolve(asked.push(lines) && isGiven)
  const change = new Edit(schema, { url: 'a' }, { passwordFile: '/no/such/file' })
  expect(await change.parse({ access: 'admin', channel }, false, {}, mayRead)).toMatchObject({ error: { code } })
  expect(asked).toEqual(prompts)
})

it('refuses to remove a misspelt key, but not one that is merely unset', async () => {
  expect(await edit(SEALED, { pasword: null })).toBe('invalid-input')
  expect(await edit(SEALED, { second: { ulr: null } })).toBe('invalid-input')
  expect(await edit(SEALED, { note: null, passwordFile: null })).toMatchObject({ password: { value: 'hunter2' } })
})

it('tells a form which fields are wrong, in each language, and which secrets would move', async () => {
  const formOf = async (patch) => {
    const { error } = await new Edit(schema, SEALED, patch).parse({ access: 'admin', channel: 'terminal' }, false, {})
    return v.parse(failureSchema, structuredClone(error)).form
  }
  const chinese = expect.stringMatching(/\p{Script=Han}/u)
  expect((await formOf({ note: 1, second: { passwordEnv: 'UNSET' } })).mistakes).toEqual([
    { path: 'note', text: { en: 'Specify a string: put the value in quotes.', 'zh-CN': chinese } },
    {
      path: 'second.passwordEnv',
      text: { en: 'The environment variable UNSET is not set, or is empty.', 'zh-CN': chinese },
    },
  ])
  expect(await formOf({ url: 'c' })).toEqual({ movingSecrets: ['password'] })
})

describe('a stored secret', () => {
  it.each([{ note: 'x' }, { url: 'a', password: STORED, script: '/run' }, { second: { url: 'c' } }])(
    'stays through %j',
    async (patch) => expect(await edit(SEALED, patch)).toMatchObject({ password: { value: 'hunter2' } }),
  )

  it.each([{ url: 'c' }, { url: null }, { url: 'c', password: STORED }])('follows %j only if asked', async (patch) => {
    expect(await edit(SEALED, patch)).toBe('secrets-would-move')
    expect(await edit(SEALED, patch, { keeps: true, clusters: ['own'] })).toBe('forbidden')
    expect(await edit(SEALED, patch, { keeps: true })).toMatchObject({ password: { value: 'hunter2' } })
  })

  it('can be replaced or removed with the address', async () => {
    expect(await edit(BY_VARIABLE, { url: 'c', password: 'new' })).toEqual({ url: 'c', password: { value: 'new' } })
    expect(await edit(BY_VARIABLE, { url: 'c', passwordEnv: null })).toEqual({ url: 'c' })
  })

  it("in a variable follows only a terminal's change", async () => {
    expect(await edit(BY_VARIABLE, { ...BY_VARIABLE, url: 'c' }, { keeps: true })).toBe('forbidden')
    expect(await edit(BY_VARIABLE, { url: 'c' }, { channel: 'terminal' })).toBe('secrets-would-move')
    expect(await edit(BY_VARIABLE, { url: 'c' }, { channel: 'terminal', keeps: true })).toMatchObject({ url: 'c' })
  })

  it('is never replaced by its placeholder', async () => {
    expect(await edit({ password: kept(null) }, { note: 'x' })).toBe('invalid-input')
    expect(await edit(SEALED, { second: { password: STORED } })).toBe('invalid-input')
  })
})

it.each([
  ['api', { script: '/other' }],
  ['browser', { script: '/other' }],
  ['window', { second: { passwordEnv: 'PASSWORD' } }],
])('%s may not set %j', async (channel, patch) => {
  expect(await edit(SEALED, patch, { channel })).toBe('forbidden')
  expect(await edit(SEALED, patch, { channel: 'terminal' })).toMatchObject({ url: 'a' })
})

it('a difference leads from one spec to the other, whatever the order of keys', async () => {
  const key = fc.constantFrom('a', 'b', 'constructor', '__proto__')
  const mapping = (value) => fc.array(fc.tuple(key, value)).map(Object.fromEntries)
  const spec = mapping(fc.oneof(fc.nat(2), fc.array(fc.nat(2)), mapping(fc.nat(2))))
  await fc.assert(
    fc.property(
      spec,
      spec,
      (before, after) => revisionOf(patched(before, difference(before, after))) === revisionOf(after),
    ),
    { seed: 1 },
  )
  expect(revisionOf({ a: kept('x') })).not.toBe(revisionOf({ a: new KeptSecret('other', kept('x').read) }))
})
