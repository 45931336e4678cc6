/**
 * What connections to hosts ask a person. Every open window shows the question, and the first answer counts. Answers
 * stay in memory, unless the person wants a secret kept.
 */
import type { HostQuestion } from '../../contract/hosts'
import type { Questions, SecretQuestion } from '../ssh'
import type { AllowedCommands } from './allowed-commands'
import type { KeptSecrets } from './kept-secrets'
import { createTopic } from './topic'

/** A person who answers nothing for this long says no to all that is asked. */
export const ANSWER_TIMEOUT_MS = 120_000

type Asked = HostQuestion extends infer Each ? (Each extends HostQuestion ? Omit<Each, 'id'> : never) : never

interface Waiting {
  readonly question: HostQuestion
  readonly answer: Promise<string | null>
  readonly settle: (answer: string | null) => void
}

export interface QuestionDesk {
  readonly questions: Questions
  /** For somebody who has allowed all commands beforehand. */
  readonly allowing: Questions
  /** Returns false if nobody waits for this answer any longer. `keep`: a secret is wanted again after a restart. */
  answer(questionId: string, answer: string | null, keep?: boolean): boolean
  /** Tells a window all open questions, now and whenever they change. Returns the function that ends it. */
  watch(listener: (questions: readonly HostQuestion[]) => void): () => void
  /** Somebody wants to connect: an earlier no holds no longer. */
  askAgain(): void
}

interface SecretPlaces {
  readonly kept: KeptSecrets
  readonly given: Map<string, string | null>
  readonly isAsked: (about: string) => boolean
  readonly ask: (question: SecretQuestion, about: string, isRepeated: boolean) => Promise<string | null>
}

/** A secret that was not accepted is forgotten, wherever it is kept. */
function secretOf(question: SecretQuestion, { kept, given, isAsked, ask }: SecretPlaces): Promise<string | null> {
  // The passphrase of a key is the same for all hosts.
  const about = JSON.stringify([question.kind, question.kind === 'passphrase' ? '' : question.host, question.text])
  const person = (): Promise<string | null> => ask(question, about, question.isRepeated)
  if (question.isRepeated) {
    if (given.get(about) !== null) given.delete(about)
    void kept.forget(about)
    return person()
  }
  const stored = given.has(about) || isAsked(about) ? null : kept.read(about)
  return stored === null
    ? person()
    : stored.then((text) => {
        if (text !== null) given.set(about, text)
        return text ?? person()
      })
}

export function createQuestionDesk(allowed: AllowedCommands, kept: KeptSecrets): QuestionDesk {
  const waiting = new Map<string, Waiting>()
  const topic = createTopic<readonly HostQuestion[]>()
  /** Lost connections are made again by themselves: with the same answer, and without asking again after a no. */
  const given = new Map<string, string | null>()
  let [windows, lastId] = [0, 0]
  let silence: NodeJS.Timeout | undefined
  const refuseAll = (): void => {
    for (const { settle } of [...waiting.values()]) settle(null)
  }
  const awaitPerson = (): void => {
    clearTimeout(silence)
    if (waiting.size > 0) silence = setTimeout(refuseAll, ANSWER_TIMEOUT_MS)
  }
  const list = (): readonly HostQuestion[] => [...waiting.values()].map(({ question }) => question)

  /** @param about equal for questions that one answer serves */
  function ask(asked: Asked, about: string, isRepeated: boolean): Promise<string | null> {
    const same = waiting.get(about)
    if (same !== undefined) return same.answer
    const before = given.get(about)
    if (before === null || (before !== undefined && !isRepeated)) return Promise.resolve(before)
    if (windows === 0) return Promise.resolve(null)
    lastId += 1
    const id = String(lastId)
    let resolve = (_said: string | null): void => undefined
    const answer = new Promise<string | null>((done) => {
      resolve = done
    })
    const settle = (said: string | null): void => {
      waiting.delete(about)
      // Answers to the server's own questions are often good only once.
      if (asked.kind !== 'touch' && (said === null || asked.kind !== 'answer')) given.set(about, said)
      resolve(said)
      awaitPerson()
      topic.publish(list())
    }
    waiting.set(about, { question: { ...asked, id }, answer, settle })
    if (waiting.size === 1) awaitPerson()
    topic.publish(list())
    return answer
  }

  const askAgain = (): void => {
    for (const [about, answer] of given) if (answer === null) given.delete(about)
  }
  const questions: Questions = {
    newKey: async (question) =>
      (await ask({ kind: 'new-key', ...question }, `key ${question.host} ${question.fingerprint}`, false)) ===
      question.fingerprint,
    secret: (question) => secretOf(question, { kept, given, ask, isAsked: (about) => waiting.has(about) }),
    mayRun: (question) =>
      allowed.ask(question, (missing) =>
        ask({ kind: 'commands', host: question.host, commands: missing }, JSON.stringify(missing), false),
      ),
    touch: (question, done) => {
      const about = JSON.stringify(['touch', question])
      void ask({ kind: 'touch', ...question }, about, false)
      done.addEventListener('abort', () => waiting.get(about)?.settle(null), { once: true })
    },
  }
  return {
    questions,
    allowing: { ...questions, mayRun: (question) => allowed.ask(question, () => Promise.resolve('')) },
    answer: (questionId, answer, keep = false) => {
      const [about, found] = [...waiting].find(([, { question }]) => question.id === questionId) ?? []
      if (about === undefined || found === undefined) return false
      // The server's own questions want another answer each time.
      if (keep && answer !== null && ['password', 'passphrase'].includes(found.question.kind))
        void kept.keep(about, answer)
      found.settle(answer)
      return true
    },
    watch: (listener) => {
      windows += 1
      askAgain()
      const end = topic.subscribe(listener)
      listener(list())
      return () => {
        end()
        windows -= 1
        if (windows === 0) refuseAll()
      }
    },
    askAgain,
  }
}
