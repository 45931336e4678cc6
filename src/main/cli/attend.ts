/**
 * Puts the questions of hosts to the person at the terminal, as a window does, and says how far the way to each host
 * has come.
 */
import type { HostQuestion, HostWay } from '../../contract/hosts'
import type { ConsoleClient } from '../../wire/client'
import type { AllowedCommands } from '../console/allowed-commands'
import { openAllowedCommands } from '../console/allowed-commands'
import { NOTHING_KEPT } from '../console/kept-secrets'
import { createQuestionDesk, type QuestionDesk } from '../console/questions'
import type { Questions } from '../ssh'
import { personHere, type Person } from './person'

type Secret = Extract<HostQuestion, { isRepeated: boolean }>

/** By what it opens. Several connections of one command ask for the same secret. */
const given = new Map<string, string>()

const SECRETS = { password: 'Password of', passphrase: 'Passphrase of', answer: '' } as const

async function secretFor(
  { kind, host, text, isVisible, isRepeated }: Secret,
  person: Person,
  signal: AbortSignal,
): Promise<string | null> {
  const about = JSON.stringify([kind, kind === 'passphrase' ? '' : host, text])
  const known = given.get(about)
  if (known !== undefined && !isRepeated) return known
  if (isRepeated) person.say('That was not accepted.')
  const answer = await person.ask(kind === 'answer' ? `${host}: ${text} ` : `${SECRETS[kind]} ${text}: `, {
    isVisible,
    signal,
  })
  // What a server asks for is often good only once.
  if (answer !== null && kind !== 'answer') given.set(about, answer)
  return answer
}

async function yesTo(question: string, also: string | null, person: Person, signal: AbortSignal): Promise<boolean> {
  for (;;) {
    const answer = (await person.ask(question, { isVisible: true, signal }))?.trim() ?? 'no'
    if (answer === 'yes' || (also !== null && answer === also)) return true
    if (answer === 'no') return false
    person.say(
      also === null
        ? 'Type yes or no.'
        : 'Type yes, no, or the fingerprint that you were given. It is not the same as the one above.',
    )
  }
}

async function answerTo(question: HostQuestion, person: Person, signal: AbortSignal): Promise<string | null> {
  if (question.kind === 'new-key') {
    const { host, user, address, port, via, type, fingerprint, file } = question
    person.say(
      `${host} was never seen: ${user}@${address} port ${port}${via.length === 0 ? '' : `, through ${via.join(' and ')}`}.\nIts ${type} key has the fingerprint ${fingerprint}\nCompare it with the one that its administrator gives you. It will be written to ${file}.`,
    )
    return (await yesTo('Trust this key from now on? (yes/no/fingerprint) ', fingerprint, person, signal))
      ? fingerprint
      : null
  }
  if (question.kind === 'commands') {
    person.say(
      `To reach ${question.host}, your SSH configuration runs on this computer:\n${question.commands.map(({ option, text, file, line }) => `  ${option} ${text} (${file}, line ${line})`).join('\n')}`,
    )
    return (await yesTo('Allow this from now on? (yes/no) ', null, person, signal)) ? '' : null
  }
  if (question.kind !== 'touch') return secretFor(question, person, signal)
  person.say(`Touch your security key, for ${question.host}: ${question.text}`)
  return new Promise((resolve) => signal.addEventListener('abort', () => resolve(null), { once: true }))
}

/** Who asks: a console, or connections of this process. */
interface Asking {
  readonly watch: (listener: (questions: readonly HostQuestion[]) => void) => () => void
  readonly answer: (questionId: string, answer: string | null) => void
}

/** One question after the other. A window may answer the same one first. Returns the function that ends it. */
export function attend({ watch, answer }: Asking, person: Person): () => void {
  let open: readonly HostQuestion[] = []
  let current: { readonly id: string; readonly over: AbortController } | null = null
  const next = (): void => {
    if (current !== null && !open.some(({ id }) => id === current?.id)) current.over.abort()
    const [question] = open
    if (current !== null || question === undefined) return
    const over = new AbortController()
    current = { id: question.id, over }
    void answerTo(question, person, over.signal).then((said) => {
      current = null
      open = open.filter(({ id }) => id !== question.id)
      if (!over.signal.aborted) answer(question.id, said)
      next()
    })
  }
  const end = watch((questions) => {
    open = questions
    next()
  })
  return () => {
    end()
    open = []
    next()
  }
}

/** What takes long stays on the terminal, such as a Node that is sent; the rest is shown while it lasts. */
function follow(before: readonly HostWay[], now: readonly HostWay[], person: Person): void {
  for (const { name, steps } of now) {
    const known = before.find((each) => each.name === name)?.steps ?? []
    for (const { share, text } of steps)
      if (share !== undefined && !known.some((each) => each.text === text)) person.say(`${name}: ${text}`)
    const [last, lastKnown] = [steps.at(-1), known.at(-1)]
    if (last === undefined || (last.text === lastKnown?.text && last.share === lastKnown.share)) continue
    person.show(`${name}: ${last.share === undefined ? last.text : `${Math.round(last.share * 100)} % sent`}`)
  }
}

/** For as long as a command waits for a console. Returns the function that ends it. */
export function attendConsole(client: ConsoleClient, person = personHere()): () => void {
  let ways: readonly HostWay[] | null = null
  const endWays = client.open('hosts.watch', {}, (now) => {
    // A console that ran before has old ways to tell.
    if (ways !== null) follow(ways, now, person)
    ways = now
  })
  const endQuestions = person.answers
    ? attend(
        {
          watch: (listener) => client.open('hosts.questions', {}, listener),
          answer: (questionId, answer) => void client.call('hosts.answer', { questionId, answer }),
        },
        person,
      )
    : null
  return () => {
    endWays()
    endQuestions?.()
    person.show(null)
  }
}

/** Holds for this command alone. */
const ONCE: AllowedCommands = { ask: async ({ commands }, ask) => (await ask(commands)) !== null }

/**
 * Who answers connections of this process: the person at the terminal, or nobody. What runs on this computer may be
 * allowed by an option, or by an answer that the console of a data folder remembers.
 */
export function questionsHere(
  allowCommands: boolean,
  dataDirectory: string | null = null,
  person = personHere(),
): Questions {
  const desk: QuestionDesk = createQuestionDesk(
    allowCommands || dataDirectory === null ? ONCE : openAllowedCommands(dataDirectory, Date.now),
    NOTHING_KEPT,
  )
  if (person.answers)
    attend({ watch: (listener) => desk.watch(listener), answer: (id, answer) => void desk.answer(id, answer) }, person)
  return allowCommands ? desk.allowing : desk.questions
}
