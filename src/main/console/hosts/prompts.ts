/**
 * Prompts that SSH connections show to the user. Every open window shows a prompt, and the first response wins.
 * Responses stay in memory, unless the user chooses to save a secret.
 */
import type { HostPrompt } from '#contract/hosts'
import type { Prompter, SecretPrompt } from '#main/ssh'
import type { AllowedCommands } from './allowed-commands'
import type { SavedSecrets } from './saved-secrets'
import { createTopic } from '#wire/topic'

/** After this long without any response, all pending prompts are declined. */
export const PROMPT_TIMEOUT_MS = 120_000

type NewPrompt = HostPrompt extends infer Each ? (Each extends HostPrompt ? Omit<Each, 'id'> : never) : never

interface PendingPrompt {
  readonly question: HostPrompt
  readonly answer: Promise<string | null>
  readonly settle: (answer: string | null) => void
}

export interface PromptBroker {
  readonly questions: Prompter
  /** A prompter that approves all SSH configuration commands, for a user who allowed them in advance. */
  readonly allowing: Prompter
  /** Submits a response. Returns false if the prompt is no longer pending. `keep` saves a secret across restarts. */
  answer(questionId: string, answer: string | null, keep?: boolean): boolean
  /** True if answering this prompt allows commands on the console's machine. */
  allowsCommands(questionId: string): boolean
  /** Sends a window all pending prompts, now and on every change. Returns the unsubscribe function. */
  watch(listener: (questions: readonly HostPrompt[]) => void): () => void
  /** Clears earlier refusals, because the user has requested a connection. */
  clearRefusals(): void
  /** Answers the pending prompts whose saved secrets can be read now. */
  retrySaved(): Promise<void>
}

interface SecretSources {
  readonly savedSecrets: SavedSecrets
  readonly responses: Map<string, string | null>
  readonly isPending: (cacheKey: string) => boolean
  readonly prompt: (question: NewPrompt, cacheKey: string, isRepeated: boolean) => Promise<string | null>
}

/** Returns a cached or saved secret, or prompts for it. A rejected secret is deleted from both memory and disk. */
function resolveSecret(
  question: SecretPrompt,
  { savedSecrets, responses, isPending, prompt }: SecretSources,
): Promise<string | null> {
  // A key's passphrase is the same for all hosts.
  const cacheKey = JSON.stringify([question.kind, question.kind === 'passphrase' ? '' : question.host, question.text])
  const promptUser = (): Promise<string | null> =>
    prompt({ ...question, ...(savedSecrets.isLocked(cacheKey) && { isLocked: true }) }, cacheKey, question.isRepeated)
  if (question.isRepeated) {
    if (responses.get(cacheKey) !== null) responses.delete(cacheKey)
    void savedSecrets.forget(cacheKey)
    return promptUser()
  }
  const stored = responses.has(cacheKey) || isPending(cacheKey) ? null : savedSecrets.read(cacheKey)
  return stored === null
    ? promptUser()
    : stored.then((text) => {
        if (text !== null) responses.set(cacheKey, text)
        return text ?? promptUser()
      })
}

export function createPromptBroker(allowed: AllowedCommands, savedSecrets: SavedSecrets): PromptBroker {
  const pending = new Map<string, PendingPrompt>()
  const topic = createTopic<readonly HostPrompt[]>()
  /** Cached responses. Automatic reconnects reuse them, and do not prompt again after a refusal. */
  const responses = new Map<string, string | null>()
  let [windows, lastId] = [0, 0]
  let inactivityTimer: NodeJS.Timeout | undefined
  const declineAll = (): void => {
    for (const { settle } of [...pending.values()]) settle(null)
  }
  const restartTimeout = (): void => {
    clearTimeout(inactivityTimer)
    if (pending.size > 0) inactivityTimer = setTimeout(declineAll, PROMPT_TIMEOUT_MS)
  }
  const list = (): readonly HostPrompt[] => [...pending.values()].map(({ question }) => question)

  /** @param cacheKey equal for prompts that share one response */
  function prompt(newPrompt: NewPrompt, cacheKey: string, isRepeated: boolean): Promise<string | null> {
    const same = pending.get(cacheKey)
    if (same !== undefined) return same.answer
    const before = responses.get(cacheKey)
    if (before === null || (before !== undefined && !isRepeated)) return Promise.resolve(before)
    if (windows === 0) return Promise.resolve(null)
    lastId += 1
    const id = String(lastId)
    let resolve = (_response: string | null): void => undefined
    const answer = new Promise<string | null>((done) => {
      resolve = done
    })
    const settle = (response: string | null): void => {
      pending.delete(cacheKey)
      // Keyboard-interactive responses are often one-time codes, so they are not cached.
      if (newPrompt.kind !== 'touch' && (response === null || newPrompt.kind !== 'answer'))
        responses.set(cacheKey, response)
      resolve(response)
      restartTimeout()
      topic.publish(list())
    }
    pending.set(cacheKey, { question: { ...newPrompt, id }, answer, settle })
    if (pending.size === 1) restartTimeout()
    topic.publish(list())
    return answer
  }

  const clearRefusals = (): void => {
    for (const [cacheKey, answer] of responses) if (answer === null) responses.delete(cacheKey)
  }
  const questions: Prompter = {
    newKey: async (question) =>
      (await prompt({ kind: 'new-key', ...question }, `key ${question.host} ${question.fingerprint}`, false)) ===
      question.fingerprint,
    secret: (question) =>
      resolveSecret(question, { savedSecrets, responses, prompt, isPending: (cacheKey) => pending.has(cacheKey) }),
    mayRun: (question) =>
      allowed.authorize(question, (missing) =>
        prompt({ kind: 'commands', host: question.host, commands: missing }, JSON.stringify(missing), false),
      ),
    touch: (question, done) => {
      const cacheKey = JSON.stringify(['touch', question])
      void prompt({ kind: 'touch', ...question }, cacheKey, false)
      done.addEventListener('abort', () => pending.get(cacheKey)?.settle(null), { once: true })
    },
  }
  return {
    questions,
    allowing: { ...questions, mayRun: (question) => allowed.authorize(question, () => Promise.resolve('')) },
    answer: (questionId, answer, keep = false) => {
      const [cacheKey, found] = [...pending].find(([, { question }]) => question.id === questionId) ?? []
      if (cacheKey === undefined || found === undefined) return false
      // Keyboard-interactive responses differ each time, so they are not saved.
      if (keep && answer !== null && ['password', 'passphrase'].includes(found.question.kind))
        void savedSecrets.save(cacheKey, answer)
      found.settle(answer)
      return true
    },
    allowsCommands: (questionId) => list().some(({ id, kind }) => id === questionId && kind === 'commands'),
    watch: (listener) => {
      windows += 1
      clearRefusals()
      const unsubscribe = topic.subscribe(listener)
      listener(list())
      return () => {
        unsubscribe()
        windows -= 1
        if (windows === 0) declineAll()
      }
    },
    clearRefusals,
    retrySaved: async () => {
      clearRefusals()
      for (const cacheKey of [...pending.keys()]) {
        const saved = await savedSecrets.read(cacheKey)
        if (saved !== null) pending.get(cacheKey)?.settle(saved)
      }
    },
  }
}
