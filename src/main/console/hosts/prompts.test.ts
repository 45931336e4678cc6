import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import path from 'node:path'
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import type { HostPrompt } from '#contract/hosts'
import { MEMORY_ONLY_SECRET_STORE, type SecretStore } from '#contract/ports'
import { LOCKED } from '#contract/secrets'
import { openDocument, type OpenDocument } from '../platform/data-directory'
import { openAllowedCommands } from './allowed-commands'
import { openSavedSecrets } from './saved-secrets'
import { PROMPT_TIMEOUT_MS, createPromptBroker, type PromptBroker } from './prompts'

const PASSWORD = { kind: 'password', host: 'db1', text: 'ops@10.0.0.5', isVisible: false, isRepeated: false } as const
const KEY = {
  host: 'db1',
  user: 'ops',
  address: '10.0.0.5',
  port: 22,
  via: [],
  type: 'ssh-ed25519',
  fingerprint: 'SHA256:abc',
  file: '/home/ops/.ssh/known_hosts',
}

describe('what connections ask a person', () => {
  let folder: string
  let desk: PromptBroker
  let seen: readonly HostPrompt[]
  /** A store that can be looked into. */
  const store: SecretStore = {
    seal: async (text) => `sealed ${[...text].reverse().join('')}`,
    unseal: async (sealed) => [...sealed.replace('sealed ', '')].reverse().join(''),
  }
  const openStored: OpenDocument = (name, schema, fallback) =>
    openDocument(path.join(folder, name), schema, fallback, Date.now)
  const openDesk = (secrets = store): PromptBroker =>
    createPromptBroker(
      openAllowedCommands(openStored),
      openSavedSecrets(openStored, secrets, {
        warn: (text) => {
          throw new Error(text)
        },
      }),
    )
  const open = (): (() => void) => desk.watch((questions) => (seen = questions))
  const answer = (text: string | null): boolean => desk.answer(seen[0]?.id ?? '', text)
  beforeEach(() => {
    vi.useFakeTimers()
    folder = mkdtempSync(path.join(tmpdir(), 'quorate-questions-'))
    desk = openDesk()
    seen = []
  })
  afterEach(() => {
    vi.useRealTimers()
    rmSync(folder, { recursive: true, force: true })
  })

  it('is shown in every window, and the first answer counts', async () => {
    open()
    let other: readonly HostPrompt[] = []
    desk.watch((questions) => (other = questions))
    const asked = desk.questions.secret(PASSWORD)
    expect(other).toEqual(seen)
    const [{ id } = { id: '' }] = seen
    expect([desk.answer(id, 'first'), desk.answer(id, 'second')]).toEqual([true, false])
    expect(await asked).toBe('first')
    expect([seen, other]).toEqual([[], []])
  })

  it('is a no where no window is open, where the last one closes, and after two minutes of silence', async () => {
    expect(await desk.questions.secret(PASSWORD)).toBeNull()
    const close = open()
    const left = desk.questions.newKey(KEY)
    close()
    expect(await left).toBe(false)
    open()
    const silent = desk.questions.newKey(KEY)
    await vi.advanceTimersByTimeAsync(PROMPT_TIMEOUT_MS)
    expect(await silent).toBe(false)
  })

  it('keeps waiting while a person answers several questions in turn', async () => {
    open()
    const asked = ['db1', 'db2', 'db3'].map((host) => desk.questions.secret({ ...PASSWORD, host }))
    for (const text of ['1', '2', '3']) {
      await vi.advanceTimersByTimeAsync(PROMPT_TIMEOUT_MS - 1)
      answer(text)
    }
    expect(await Promise.all(asked)).toEqual(['1', '2', '3'])
  })

  it('trusts only the very key that the answer names', async () => {
    open()
    const wrong = desk.questions.newKey(KEY)
    answer('yes')
    expect(await wrong).toBe(false)
    desk.clearRefusals()
    const right = desk.questions.newKey({ ...KEY, fingerprint: 'SHA256:def' })
    answer('SHA256:def')
    expect(await right).toBe(true)
  })

  it('is not asked again when a lost connection is made anew, but is after a wrong password', async () => {
    open()
    const first = desk.questions.secret(PASSWORD)
    answer('wrong horse')
    expect([await first, await desk.questions.secret(PASSWORD)]).toEqual(['wrong horse', 'wrong horse'])
    const second = desk.questions.secret({ ...PASSWORD, isRepeated: true })
    expect(seen).toMatchObject([{ isRepeated: true }])
    answer('correct horse')
    expect([await second, await desk.questions.secret(PASSWORD)]).toEqual(['correct horse', 'correct horse'])
  })

  it('never reuses an answer to a question of the server itself: it may be good only once', async () => {
    open()
    const code = { ...PASSWORD, kind: 'answer', text: 'Verification code:' } as const
    void desk.questions.secret(code)
    answer('123456')
    void desk.questions.secret(code)
    expect(seen).toHaveLength(1)
  })

  it('does not come back by itself after a no, until somebody wants to connect', async () => {
    open()
    const asked = desk.questions.secret(PASSWORD)
    answer(null)
    expect([await asked, await desk.questions.secret(PASSWORD)]).toEqual([null, null])
    desk.clearRefusals()
    void desk.questions.secret(PASSWORD)
    expect(seen).toHaveLength(1)
  })

  it('is kept after a restart if the person wants that, with no window open, until it is not accepted', async () => {
    const end = open()
    void desk.questions.secret(PASSWORD)
    desk.answer(seen[0]?.id ?? '', 'correct horse', true)
    end()
    const kept = (): string => readFileSync(path.join(folder, 'ssh-secrets.json'), 'utf8')
    await vi.waitFor(() => expect(kept()).toContain('sealed esroh'))
    expect(kept()).not.toContain('horse')
    desk = openDesk()
    expect([await desk.questions.secret(PASSWORD), await desk.questions.secret({ ...PASSWORD, host: 'db2' })]).toEqual([
      'correct horse',
      null,
    ])
    open()
    const asked = desk.questions.secret({ ...PASSWORD, isRepeated: true })
    answer('new horse')
    expect(await asked).toBe('new horse')
    await vi.waitFor(() => expect(kept()).not.toContain('sealed'))
    desk = openDesk()
    expect(await desk.questions.secret(PASSWORD)).toBeNull()
  })

  it('is said to be locked, and answers its prompt at the unlock', async () => {
    const about = JSON.stringify([PASSWORD.kind, PASSWORD.host, PASSWORD.text])
    await openSavedSecrets(openStored, store, console).save(about, 'correct horse')
    let isLocked = true
    desk = openDesk({
      seal: store.seal,
      unseal: async (sealed) => (isLocked ? null : store.unseal(sealed)),
      whyUnreadable: () => LOCKED.error,
    })
    open()
    const asked = desk.questions.secret(PASSWORD)
    await vi.waitFor(() => expect(seen).toMatchObject([{ isLocked: true }]))
    isLocked = false
    await desk.retrySaved()
    expect([await asked, seen]).toEqual(['correct horse', []])
  })

  it('stays in memory where the system keeps no secrets, and where the server asks its own question', async () => {
    for (const [kind, secrets] of [
      ['password', MEMORY_ONLY_SECRET_STORE],
      ['answer', store],
    ] as const) {
      desk = openDesk(secrets)
      const end = open()
      void desk.questions.secret({ ...PASSWORD, kind })
      expect(desk.answer(seen[0]?.id ?? '', '123456', true)).toBe(true)
      end()
      expect(await openDesk(secrets).questions.secret({ ...PASSWORD, kind })).toBeNull()
    }
    expect(existsSync(path.join(folder, 'ssh-secrets.json'))).toBe(false)
  })

  it('is not tried again in vain where nobody can correct it', async () => {
    const end = open()
    void desk.questions.secret(PASSWORD)
    answer('wrong horse')
    end()
    expect([
      await desk.questions.secret({ ...PASSWORD, isRepeated: true }),
      await desk.questions.secret(PASSWORD),
    ]).toEqual([null, null])
  })

  it('asks for the passphrase of a key once, however many hosts want it', async () => {
    open()
    const asked = ['db1', 'db2'].map((host) =>
      desk.questions.secret({ ...PASSWORD, kind: 'passphrase', host, text: '/home/ops/.ssh/id_ed25519' }),
    )
    expect(seen).toHaveLength(1)
    answer('open')
    expect(await Promise.all(asked)).toEqual(['open', 'open'])
  })
  it('asks about each command once, also after a restart; a text that was changed is asked about again', async () => {
    open()
    const command = { option: 'ProxyCommand', text: 'nc %h %p', file: '/home/ops/.ssh/config', line: 3 } as const
    const other = { ...command, text: 'nc %h 22', line: 9 }
    const refused = desk.questions.mayRun({ host: 'db1', commands: [command] })
    answer(null)
    expect(await refused).toBe(false)
    desk.clearRefusals()
    const allowed = desk.questions.mayRun({ host: 'db1', commands: [command] })
    answer('')
    expect(await allowed).toBe(true)

    desk = openDesk()
    open()
    expect(await desk.questions.mayRun({ host: 'db2', commands: [{ ...command, line: 4 }] })).toBe(true)
    void desk.questions.mayRun({ host: 'db2', commands: [command, other] })
    expect(seen).toMatchObject([{ kind: 'commands', host: 'db2', commands: [other] }])
    expect(await desk.allowing.mayRun({ host: 'db2', commands: [other] })).toBe(true)
  })

  it('shows that a security key waits, each time until it was touched', () => {
    open()
    for (const text of ['key 1', 'key 1']) {
      const touched = new AbortController()
      desk.questions.touch({ host: 'db1', text }, touched.signal)
      expect(seen).toMatchObject([{ kind: 'touch', text }])
      touched.abort()
      expect(seen).toEqual([])
    }
  })
})
