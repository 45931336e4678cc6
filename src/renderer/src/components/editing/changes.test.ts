import { expect, it } from 'vitest'
import { STORED, type Spec } from '#contract/resources'
import { present } from '#core/base'
import { carryOver, incompleteRowsOf, patchOf, placeMistakes } from './changes'
import { formOf, pathsOf, type FormField, type Schema } from './form'

const text = { type: 'string' }
const mapping = (properties: Record<string, Schema>): Schema => ({ type: 'object', properties })
const login = mapping({
  user: text,
  password: { ...text, 'x-marks': ['secret'] },
  passwordFile: { ...text, 'x-marks': ['secret', 'local'] },
})
const SCHEMA = {
  oneOf: [
    mapping({ kind: { const: 'other' } }),
    mapping({
      kind: { const: 'this' },
      ...login.properties,
      check: { type: 'boolean', description: 'Default: true.' },
      command: { type: 'array', items: text, 'x-marks': ['local'] },
      canary: { anyOf: [{ type: 'boolean' }, login] },
      env: { type: 'object', additionalProperties: { anyOf: [text, { type: 'number' }] } },
      instances: { type: 'array', items: mapping({ address: text, rise: { type: 'integer' } }) },
    }),
  ],
}
const SPEC = {
  kind: 'this',
  password: STORED,
  command: ['a', '', ' b'],
  canary: { user: 'c', passwordFile: '/p' },
  env: { A: 1, B: '' },
  instances: [{ address: 'a:1' }],
}

const at = (form: FormField, path: string): FormField => present(new Map(pathsOf(form)).get(path), path)
function edited(edits: Record<string, Partial<FormField>>, newer: Spec = {}): FormField {
  const form = formOf(SCHEMA, { ...SPEC, ...newer }, (marks) => !marks.includes('local'))
  for (const [path, edit] of Object.entries(edits)) Object.assign(at(form, path), edit)
  return form
}

it.each([
  [{}, undefined],
  [{ password: { text: ' new ' } }, { password: ' new ' }],
  [{ password: { isOn: false } }, { password: null }],
  [{ check: { isOn: false } }, { check: false }],
  [{ canary: { isOn: false } }, { canary: null }],
  [{ 'canary.password': { text: 'new' } }, { canary: { password: 'new', passwordFile: null } }],
  [{ 'canary.password': { isOn: false }, 'canary.user': { text: '' } }, { canary: true }],
  [{ 'env.A': { key: 'C' } }, { env: { A: null, C: 1 } }],
  [{ 'instances.0.rise': { text: '3' } }, { instances: [{ address: 'a:1', rise: 3 }] }],
])('sends only what changed: %j', (edits, patch) => expect(patchOf(edited(edits).children)).toEqual(patch))

it('locks the variant, and what the user may not set', () =>
  expect(edited({}).children.flatMap(({ key, isReadOnly }) => (isReadOnly ? key : []))).toEqual(['kind', 'command']))

it('carries input over to a newer entry without undoing its changes', () => {
  const mine = edited({ user: { text: 'me' }, 'env.A': { key: 'C' } })
  const newer = edited({}, { check: false, env: { A: 1, B: 'b', D: 'd' } })
  expect(carryOver(mine, newer)).toBe(false)
  expect(patchOf(newer.children)).toEqual({ user: 'me', env: { A: null, C: 1 } })
  expect(carryOver(mine, edited({}, { user: 'you' }))).toBe(true)
})

it('finds an entry that would replace another', () =>
  expect(incompleteRowsOf(edited({ 'env.B': { key: 'A' } }))).toHaveLength(1))

it('puts each mistake at its field', () => {
  const form = edited({})
  expect(
    placeMistakes(form, [
      ['instances.0.rise', 'Low.'],
      ['passwordFile', 'Empty.'],
      ['none', 'Odd.'],
    ]),
  ).toEqual({
    byField: new Map([
      [at(form, 'instances.0.rise').id, 'Low.'],
      [at(form, 'password').id, 'Empty.'],
    ]),
    others: ['none: Odd.'],
  })
})
