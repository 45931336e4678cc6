import { describe, expect, it } from 'vitest'
import type { EngineDescription } from '#contract/engines'
import {
  EMPTY_FORM,
  endpointsOf,
  errorsOf,
  fieldsOf,
  formOf,
  targetOf,
  defaultClusterName,
  type AttachForm,
} from './model'

const PEM = '-----BEGIN CERTIFICATE-----\nMIIB\n-----END CERTIFICATE-----'
const KV: EngineDescription = {
  id: 'kv',
  name: 'KV',
  tls: { scheme: 'kvs' },
  defaultPort: 7,
  rules: [],
  fields: ['ca', 'certificate', 'key', 'serverName', 'user', 'password'],
}
const SQL: EngineDescription = {
  ...KV,
  id: 'sql',
  defaultUser: 'admin',
  options: [{ name: 'database', label: { en: '', 'zh-CN': '' }, usual: '' }],
}
const form = (part: Partial<AttachForm>): AttachForm => ({
  ...EMPTY_FORM,
  engine: 'kv',
  endpoints: '127.0.0.1:2379',
  ...part,
})

describe('endpoints', () => {
  it('are parted by lines, commas and blanks, each once', () => {
    expect(endpointsOf('a:1, b:2\n c:3;a:1')).toEqual(['a:1', 'b:2', 'c:3'])
  })
  it.each([
    ['', { key: 'endpoints' }],
    ['https://me:secret@host:2379', { key: 'scheme' }],
    ['host:0', { key: 'endpoint', text: 'host:0' }],
    ['host:70000', { key: 'endpoint', text: 'host:70000' }],
  ])('%j is refused with its reason', (endpoints, error) =>
    expect(errorsOf(form({ endpoints }), KV).endpoints).toEqual(error),
  )
  it.each(['localhost:2379', '[::1]:2379', 'db-0.db.svc'])('%s is taken', (endpoints) =>
    expect(errorsOf(form({ endpoints }), KV)).toEqual({}),
  )
  it('get the usual port of the engine', () =>
    expect(targetOf(form({ endpoints: 'a, [::1], b:1' }), KV).endpoints).toEqual(['a:7', '[::1]:7', 'b:1']))
})

describe('TLS', () => {
  it('wants certificate and key together', () => {
    expect(errorsOf(form({ security: 'full', certificate: PEM }), KV)).toEqual({ key: { key: 'pair' } })
    expect(errorsOf(form({ security: 'full', key: PEM }), KV)).toEqual({ certificate: { key: 'pair' } })
    expect(errorsOf(form({ security: 'full', certificate: PEM, key: '/home/me/key.pem' }), KV)).toEqual({})
  })
  it('wants PEM text or a full path', () =>
    expect(errorsOf(form({ security: 'full', ca: 'ca.pem' }), KV)).toEqual({ ca: { key: 'pem' } }))
  it('takes "system" for the authorities of the system, with full verification', () => {
    const filled = form({ security: 'none', ca: 'system' })
    expect([errorsOf(filled, KV), targetOf(filled, KV).tls]).toEqual([
      {},
      { ca: null, certificate: null, key: null, serverName: null },
    ])
  })
  it('is not sent where plain was chosen, even if fields were filled before', () =>
    expect(targetOf(form({ ca: PEM }), KV).tls).toBeNull())
})

describe('the target', () => {
  it('holds null for what was left empty, never an empty text', () => {
    expect(
      targetOf(form({ security: 'full', user: ' root ', password: ' p ', options: { database: 'shop' } }), KV),
    ).toEqual({
      engine: 'kv',
      endpoints: ['127.0.0.1:2379'],
      tls: { ca: null, certificate: null, key: null, serverName: null },
      auth: { user: 'root', password: ' p ' },
    })
  })
  it('takes a second password only for an engine that has one', () => {
    const filled = form({ password: 'one', secondPassword: 'two' })
    expect(
      [SQL, { ...SQL, secondPassword: { en: '', 'zh-CN': '' } }].map(
        (engine) => targetOf(filled, engine).auth?.secondPassword,
      ),
    ).toEqual([undefined, 'two'])
  })
  it('takes a database login only for an engine that manages databases, and only with a user', () => {
    const [manager, filled] = [{ ...KV, takesDbAuth: true } as const, form({ dbUser: ' me ', dbPassword: 'word' })]
    expect([KV, manager].map((engine) => targetOf(filled, engine).dbAuth)).toEqual([
      undefined,
      { user: 'me', password: 'word' },
    ])
    expect(formOf(targetOf(filled, manager))).toMatchObject({ dbUser: 'me', dbPassword: '' })
    expect(targetOf(form({}), manager)).not.toHaveProperty('dbAuth')
    expect(errorsOf(form({ dbPassword: 'word' }), manager)).toEqual({ dbUser: { key: 'user' } })
  })
  it('gives a password without a user to the usual user, if the engine has one', () => {
    const pasted = form(fieldsOf({ draft: { endpoints: ['a:1'], options: { database: 'shop' } }, hasPassword: true }))
    expect(targetOf(pasted, SQL)).toMatchObject({
      auth: { user: 'admin', password: '' },
      options: { database: 'shop' },
    })
    expect([errorsOf(pasted, SQL), errorsOf(pasted, KV)]).toEqual([{}, { user: { key: 'user' } }])
  })
  it('goes through a host only if one is named, by the SSH configuration that it was attached with', () => {
    expect(targetOf(form({ via: ' ', sshConfig: '/etc/other' }), KV)).not.toHaveProperty('sshConfig')
    expect(defaultClusterName(form({ via: ' db1 ' }))).toBe('kv-db1')
  })
  it('comes back into the form', () => {
    const target = targetOf(
      form({ via: 'db1', sshConfig: '/etc/other', security: 'ca', ca: PEM, user: 'me', options: { database: 'shop' } }),
      SQL,
    )
    expect(target).toMatchObject({ via: 'db1', tls: { verify: 'ca' } })
    expect(targetOf(formOf(target), SQL)).toEqual(target)
  })
})
