/** Logs a user in: keys, then the server's own questions, then a password, for as long as the server takes them. */
import type { AuthHandlerMiddleware, NextAuthHandler, Prompt } from 'ssh2'
import type { Questions } from '../connection'
import { SSH_LIMITS } from '../limits'
import type { HostSettings } from '../settings'
import { offeredKeys, type Offer, type Skipped } from './keys'

export interface LoginOptions {
  readonly settings: HostSettings
  readonly questions: Questions
  /** What the server takes now; null: it has not been asked. */
  readonly methodsLeft: () => readonly string[] | null
  /** Only the system's `ssh` can use this to log in. Returns false if it cannot be tried. */
  readonly onlySsh: (what: string) => boolean
  /** What is tried next; null if nothing is left. */
  readonly trying: (what: string | null) => void
  readonly skipped: Skipped
  /** A person is being asked (true) or has answered (false). */
  readonly waiting: (isAsked: boolean) => void
}

export function loginHandler({
  settings,
  questions,
  methodsLeft,
  onlySsh,
  trying,
  skipped,
  waiting,
}: LoginOptions): AuthHandlerMiddleware {
  const { user: username, name: host } = settings
  let offer: Offer | null = null
  let offered = 0
  const triesLeft = {
    'keyboard-interactive': SSH_LIMITS.secretTriesMax as number,
    password: SSH_LIMITS.secretTriesMax as number,
  }
  /** A question was left without an answer: this login asks nothing more. */
  let isRefused = false
  const asked: Questions = {
    ...questions,
    secret: async (question) => {
      if (isRefused) return null
      waiting(true)
      try {
        const answer = await questions.secret(question)
        isRefused = answer === null
        return answer
      } finally {
        waiting(false)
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
          (await asked.secret({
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
  const next = async (taken: readonly string[]): Promise<Parameters<NextAuthHandler>[0] | null> => {
    if (taken.includes('publickey')) {
      offer ??= await offeredKeys(settings, asked, skipped)
      const agent = offer.keys[offered++]
      if (agent !== undefined) return (trying(`key ${agent.name}`), { type: 'agent', username, agent })
      // Nobody is asked for a password who has a key that works.
      if (offer.onlySsh !== null && onlySsh(offer.onlySsh)) return null
    }
    if (isRefused) return null
    if (taken.includes('keyboard-interactive') && triesLeft['keyboard-interactive']-- > 0)
      return (trying('questions of the server'), { type: 'keyboard-interactive', username, prompt })
    if (taken.includes('password') && triesLeft.password-- > 0) {
      const password = await asked.secret({
        kind: 'password',
        host,
        text: `${username}@${settings.address}`,
        isVisible: false,
        isRepeated: triesLeft.password < SSH_LIMITS.secretTriesMax - 1,
      })
      if (password !== null) return (trying('password'), { type: 'password', username, password })
    }
    return null
  }
  return (_methodsLeft, _isPartial, callback) => {
    const taken = methodsLeft()
    // The first call asks the server what it takes.
    if (taken === null) return callback({ type: 'none', username })
    next(taken)
      .catch(() => null)
      .then(
        (method) => {
          if (method !== null) return callback(method)
          trying(null)
          callback(false as unknown as Parameters<NextAuthHandler>[0])
        },
        () => undefined,
      )
  }
}
