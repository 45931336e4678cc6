/**
 * The person at the terminal: is told what goes on, and answers questions. Both on standard error, for the output
 * belongs to the program that reads it.
 */
import { createInterface } from 'node:readline'
import { Writable } from 'node:stream'
import { printable } from './outcome'

export interface Person {
  /** False if nobody is at a terminal. */
  readonly answers: boolean
  /** Returns null for no answer. The terminal shows only a visible one while it is typed. */
  ask(text: string, options: { readonly isVisible: boolean; readonly signal: AbortSignal }): Promise<string | null>
  /** A line that stays. */
  say(text: string): void
  /** What goes on at this moment: the next line takes its place. Null: nothing. Only a terminal shows it. */
  show(text: string | null): void
}

interface Places {
  readonly input: NodeJS.ReadStream
  readonly output: NodeJS.WriteStream
  /** Ctrl-C, while the terminal gives it to the question. */
  readonly interrupt: () => void
}

const CLEARED = '\r\x1b[K'
/** Of a terminal that does not say how wide it is. */
const COLUMNS = 80

export function personAt({ input, output, interrupt }: Places): Person {
  const answers = input.isTTY && output.isTTY
  /** Two questions at a time would share their lines. */
  let before: Promise<unknown> = Promise.resolve()
  let [isShown, isAsked] = [false, false]
  const show = (text: string | null): void => {
    if (!output.isTTY || isAsked || (text === null && !isShown)) return
    isShown = text !== null
    output.write(
      `${CLEARED}${printable(text ?? '')
        .replaceAll('\n', ' ')
        .slice(0, (output.columns || COLUMNS) - 1)}`,
    )
  }
  const read = (text: string, { isVisible, signal }: Parameters<Person['ask']>[1]): Promise<string | null> =>
    new Promise((resolve) => {
      if (signal.aborted) return resolve(null)
      show(null)
      isAsked = true
      const shown = printable(text)
      const nowhere = new Writable({ write: (_chunk, _encoding, done) => done() })
      const reader = createInterface({
        input,
        output: isVisible ? output : nowhere,
        terminal: true,
        historySize: 0,
        prompt: shown,
      })
      const end = (answer: string | null): void => {
        if (!isAsked) return
        isAsked = false
        reader.close()
        if (!isVisible || answer === null) output.write('\n')
        resolve(answer)
      }
      if (!isVisible) output.write(shown)
      reader
        .once('line', end)
        .once('close', () => end(null))
        .once('SIGINT', () => {
          end(null)
          interrupt()
        })
      signal.addEventListener('abort', () => end(null), { once: true })
      reader.prompt()
    })
  return {
    answers,
    show,
    ask: (text, options) => {
      const answer = before.then(() => read(text, options))
      before = answer
      return answer
    },
    say: (text) => {
      show(null)
      output.write(`${printable(text)}\n`)
    },
  }
}

let person: Person | null = null

/** The person who started this command. */
export const personHere = (): Person =>
  (person ??= personAt({
    input: process.stdin,
    output: process.stderr,
    interrupt: () => process.kill(process.pid, 'SIGINT'),
  }))
