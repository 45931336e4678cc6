import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import type { NewToken } from '#contract/access'
import { ok, present } from '#core/base'
import type { CallContext } from '#wire/handlers'
import { Collection } from '../../platform/resources'
import { Tokens } from '.'
import { Limits } from './limits'
import { tokenResource, type Token } from './resource'

const CONTEXT = { caller: { name: 'root (terminal)' } } as CallContext
const DAY_MS = 86_400_000
beforeEach(() => void vi.useFakeTimers())
afterEach(() => void vi.useRealTimers())

function open() {
  const list = { entries: [] as Token[], changed: (): void => undefined }
  const collection = new Collection(tokenResource, {
    get: () => list.entries,
    set: (entries) => ((list.entries = entries), ok(null)),
    onChange: (listener) => (list.changed = listener),
  })
  const tokens = new Tokens(collection, new Limits(collection, { get: () => [], set: () => ok(null) }, () => []), () =>
    Date.now(),
  )
  const declare = (users) => collection.declare('quorate.yaml', users.map(tokenResource.entryOf))
  async function create(change: Partial<NewToken> = {}) {
    const wanted = { name: 'kim', role: 'viewer', clusters: null, expiresAtMs: null, ...change } as const
    const created = await tokens.handlers['tokens.create'](wanted, CONTEXT)
    const { id, token } = present(created.ok ? created.value : null, 'it was created')
    return { id, token, signal: present(tokens.authenticate(token, 'api'), 'it is valid').signal }
  }
  return {
    tokens,
    declare,
    list,
    create,
    revoke: (name: string) => tokens.handlers['tokens.revoke']({ name }, CONTEXT),
  }
}

test('a session ends when its token expires, also beyond the range of one timer', async () => {
  const { tokens, create } = open()
  const { token, signal } = await create({ expiresAtMs: Date.now() + 90 * DAY_MS })
  vi.setSystemTime(Date.now() + 90 * DAY_MS - 60_000)
  vi.advanceTimersByTime(59_999)
  expect(signal.aborted).toBe(false)
  vi.advanceTimersByTime(1)
  expect([signal.aborted, tokens.authenticate(token, 'api')]).toEqual([true, null])
})

test('an id revokes one token, a name all of them, and the stored hash is no token', async () => {
  const { tokens, list, create, revoke } = open()
  const all = [await create(), await create(), await create(), await create({ name: 'lee' })]
  const ended = (): boolean[] => (vi.runOnlyPendingTimers(), all.map(({ signal }) => signal.aborted))
  await revoke(all[0]?.id ?? '')
  expect(ended()).toEqual([true, false, false, false])
  await revoke('kim')
  expect(ended()).toEqual([true, true, true, false])
  expect(tokens.authenticate(list.entries[0]?.hash ?? '', 'api')).toBeNull()
  list.entries = []
  list.changed()
  expect(all[3]?.signal.aborted).toBe(true)
})

test('a reload ends the sessions of the declared users that changed', async () => {
  const { tokens, declare, revoke } = open()
  const user = (name: string, role: NewToken['role']) => ({
    name,
    role,
    clusters: null,
    expiresAtMs: null,
    token: `token-of-${name}`,
  })
  declare([user('kim', 'admin'), user('lee', 'admin')])
  const sessions = ['kim', 'lee'].map((name) => tokens.authenticate(`token-of-${name}`, 'api')?.signal)
  declare([user('kim', 'admin'), user('lee', 'viewer')])
  expect(sessions.map((signal) => signal?.aborted)).toEqual([false, true])
  expect(tokens.authenticate('token-of-lee', 'api')?.access).toBe('read')
  expect(await revoke('kim')).toMatchObject({ error: { code: 'declared' } })
})
