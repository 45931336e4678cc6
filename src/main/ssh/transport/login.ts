/**
 * Authenticates a user with public keys, then keyboard-interactive, then a password, as long as the server allows each
 * method.
 */
import type { AuthHandlerMiddleware, NextAuthHandler, Prompt } from 'ssh2'
import { t, type Text } from '#core/base'
import type { Prompter } from '../connection'
import { SSH_LIMITS } from '../limits'
import type { HostSettings } from '../settings'
import { offeredKeys, type KeyOffer, type SkippedKeyListener } from './keys'

export interface LoginOptions {
  readonly settings: HostSettings
  readonly questions: Prompter
  /** Returns the methods that the server currently allows, or null before the first request. */
  readonly methodsLeft: () => readonly string[] | null
  /** Reports a credential that only the system's `ssh` can use. Returns false if that fallback is unavailable. */
  readonly onlySsh: (what: Text) => boolean
  /** Called with the next attempt, or with null if none is left. */
  readonly onAttempt: (what: Text | null) => void
  readonly skipped: SkippedKeyListener
  /** Called with true when a prompt opens, and with false when it closes. */
  readonly onPrompting: (isPrompting: boolean) => void
}

export function loginHandler({
  settings,
  questions,
  methodsLeft,
  onlySsh,
  onAttempt,
  skipped: onSkipped,
  onPrompting,
}: LoginOptions): AuthHandlerMiddleware {
  const { user: username, name: host } = settings
  let offer: KeyOffer | null = null
  let offered = 0
  const triesLeft = {
    'keyboard-interactive': SSH_LIMITS.secretTriesMax as number,
    password: SSH_LIMITS.secretTriesMax as number,
  }
  /** True once a prompt was declined; this login then shows no more prompts. */
  let isDeclined = false
  const trackedPrompter: Prompter = {
    ...questions,
    secret: async (question) => {
      if (isDeclined) return null
      onPrompting(true)
      try {
        const answer = await questions.secret(question)
        isDeclined = answer === null
        return answer
      } finally {
        onPrompting(false)
      }
    },
  }
  const prompt = (
    _name: string,
    instructions: string,
    _language: string,
    prompts: Prompt[],
    answer: (answers: string[]) => void,
  ): void => {
    void (async () => {
      const answers: string[] = []
      const isRepeated = triesLeft['keyboard-interactive'] < SSH_LIMITS.secretTriesMax - 1
      for (const each of prompts)
        answers.push(
          (await trackedPrompter.secret({
            kind: 'answer',
            host,
            text: `${instructions}\n${each.prompt}`.trim(),
            isVisible: each.echo === true,
            isRepeated,
          })) ?? '',
        )
      answer(answers)
    })()
  }
  const next = async (allowedMethods: readonly string[]): Promise<Parameters<NextAuthHandler>[0] | null> => {
    if (allowedMethods.includes('publickey')) {
      offer ??= await offeredKeys(settings, trackedPrompter, onSkipped)
      const agent = offer.keys[offered++]
      if (agent !== undefined) return (onAttempt(t`key ${agent.name}`), { type: 'agent', username, agent })
      // A user who has a working key is not prompted for a password.
      if (offer.onlySsh !== null && onlySsh(offer.onlySsh)) return null
    }
    if (isDeclined) return null
    if (allowedMethods.includes('keyboard-interactive') && triesLeft['keyboard-interactive']-- > 0)
      return (onAttempt(t`keyboard-interactive authentication`), { type: 'keyboard-interactive', username, prompt })
    if (allowedMethods.includes('password') && triesLeft.password-- > 0) {
      const password = await trackedPrompter.secret({
        kind: 'password',
        host,
        text: `${username}@${settings.address}`,
        isVisible: false,
        isRepeated: triesLeft.password < SSH_LIMITS.secretTriesMax - 1,
      })
      if (password !== null) return (onAttempt(t`password`), { type: 'password', username, password })
    }
    return null
  }
  return (_methodsLeft, _isPartial, callback) => {
    const allowedMethods = methodsLeft()
    // The first call queries the methods that the server allows.
    if (allowedMethods === null) return callback({ type: 'none', username })
    next(allowedMethods)
      .catch(() => null)
      .then(
        (method) => {
          if (method !== null) return callback(method)
          onAttempt(null)
          callback(false as unknown as Parameters<NextAuthHandler>[0])
        },
        () => undefined,
      )
  }
}
