/** Shows SSH prompts in the terminal, as the window does, and reports the progress of each host connection. */
import path from 'node:path'
import type { HostPrompt, HostConnectionTrace } from '#contract/hosts'
import { isKubernetesAddress } from '#core/base'
import type { ConsoleClient } from '#wire/client'
import { openDocument } from '#console/platform/data-directory'
import { checkFormat, FORMAT } from '#console/platform/data-directory/format'
import type { AllowedCommands } from '#console/hosts/allowed-commands'
import { openAllowedCommands } from '#console/hosts/allowed-commands'
import { NO_SAVED_SECRETS } from '#console/hosts/saved-secrets'
import { createPromptBroker, type PromptBroker } from '#console/hosts/prompts'
import type { Prompter } from '../ssh'
import { processTerminal, type TerminalIo } from '../terminal/prompts'

type SecretPrompt = Extract<HostPrompt, { isRepeated: boolean }>

/** Secrets already entered, keyed by what they unlock. Several connections of one command may need the same secret. */
const secretCache = new Map<string, string>()

const SECRET_LABELS = { password: 'Password for', passphrase: 'Passphrase for', answer: '' } as const

async function promptForSecret(
  { kind, host, text, isVisible, isRepeated, isLocked }: SecretPrompt,
  terminal: TerminalIo,
  signal: AbortSignal,
): Promise<string | null> {
  const cacheKey = JSON.stringify([kind, kind === 'passphrase' ? '' : host, text])
  const known = secretCache.get(cacheKey)
  if (known !== undefined && !isRepeated) return known
  if (isLocked) terminal.printLine('The saved answer is locked. Enter it here, or run `quorate unlock`.')
  if (isRepeated) terminal.printLine('That was not accepted.')
  const answer = await terminal.prompt(kind === 'answer' ? `${host}: ${text} ` : `${SECRET_LABELS[kind]} ${text}: `, {
    isVisible,
    signal,
  })
  // Responses to server challenges are often one-time codes, so they are not cached.
  if (answer !== null && kind !== 'answer') secretCache.set(cacheKey, answer)
  return answer
}

async function confirm(
  question: string,
  alternative: string | null,
  terminal: TerminalIo,
  signal: AbortSignal,
): Promise<boolean> {
  for (;;) {
    const answer = (await terminal.prompt(question, { isVisible: true, signal }))?.trim() ?? 'no'
    if (answer === 'yes' || (alternative !== null && answer === alternative)) return true
    if (answer === 'no') return false
    terminal.printLine(
      alternative === null
        ? 'Type yes or no.'
        : 'Type yes, no, or the fingerprint that you were given. Your input does not match the fingerprint above.',
    )
  }
}

async function promptUser(question: HostPrompt, terminal: TerminalIo, signal: AbortSignal): Promise<string | null> {
  if (question.kind === 'new-key') {
    const { host, user, address, port, via, type, fingerprint, file } = question
    terminal.printLine(
      `${host} is an unknown host: ${user}@${address} port ${port}${via.length === 0 ? '' : `, through ${via.join(' and ')}`}.\nIts ${type} key has the fingerprint ${fingerprint}\nCompare it with the one that its administrator gives you. It will be written to ${file}.`,
    )
    return (await confirm('Trust this key from now on? (yes/no/fingerprint) ', fingerprint, terminal, signal))
      ? fingerprint
      : null
  }
  if (question.kind === 'commands') {
    terminal.printLine(
      `To reach ${question.host}, your ${isKubernetesAddress(question.host) ? 'kubeconfig' : 'SSH configuration'} runs the following on this computer:\n${question.commands.map(({ option, text, file, line }) => `  ${option} ${text} (${file}, line ${line})`).join('\n')}`,
    )
    return (await confirm('Allow this from now on? (yes/no) ', null, terminal, signal)) ? '' : null
  }
  if (question.kind !== 'touch') return promptForSecret(question, terminal, signal)
  terminal.printLine(`Touch your security key, for ${question.host}: ${question.text}`)
  return new Promise((resolve) => signal.addEventListener('abort', () => resolve(null), { once: true }))
}

/** The source of prompts: a console, or the connections of this process. */
interface PromptSource {
  readonly watch: (listener: (questions: readonly HostPrompt[]) => void) => () => void
  readonly answer: (questionId: string, answer: string | null) => void
}

/**
 * Shows prompts one at a time. A window may answer the same prompt first. Returns a function that stops the handling.
 */
export function handleSshPrompts({ watch, answer }: PromptSource, terminal: TerminalIo): () => void {
  let open: readonly HostPrompt[] = []
  let current: { readonly id: string; readonly over: AbortController } | null = null
  const next = (): void => {
    if (current !== null && !open.some(({ id }) => id === current?.id)) current.over.abort()
    const [question] = open
    if (current !== null || question === undefined) return
    const over = new AbortController()
    current = { id: question.id, over }
    void promptUser(question, terminal, over.signal).then((reply) => {
      current = null
      open = open.filter(({ id }) => id !== question.id)
      if (!over.signal.aborted) answer(question.id, reply)
      next()
    })
  }
  const unsubscribe = watch((questions) => {
    open = questions
    next()
  })
  return () => {
    unsubscribe()
    open = []
    next()
  }
}

/** Prints a permanent line for long steps, such as a Node upload. Other steps appear only in the status line. */
function printConnectionProgress(
  before: readonly HostConnectionTrace[],
  now: readonly HostConnectionTrace[],
  terminal: TerminalIo,
): void {
  for (const { name, steps } of now) {
    const known = before.find((each) => each.name === name)?.steps ?? []
    for (const { share, text } of steps)
      if (share !== undefined && !known.some((each) => each.text === text)) terminal.printLine(`${name}: ${text}`)
    const [last, lastKnown] = [steps.at(-1), known.at(-1)]
    if (last === undefined || (last.text === lastKnown?.text && last.share === lastKnown.share)) continue
    terminal.showStatus(`${name}: ${last.share === undefined ? last.text : `${Math.round(last.share * 100)} % sent`}`)
  }
}

/**
 * Handles a console's prompts and connection progress while a command waits for it. Returns a function that stops the
 * handling.
 */
export function handleConsolePrompts(client: ConsoleClient, terminal = processTerminal()): () => void {
  let traces: readonly HostConnectionTrace[] | null = null
  const unsubscribeTraces = client.open('hosts.watch', {}, (now) => {
    // Skips the first snapshot: an already running console has old connection traces.
    if (traces !== null) printConnectionProgress(traces, now, terminal)
    traces = now
  })
  const stopPrompts = terminal.answers
    ? handleSshPrompts(
        {
          watch: (listener) => client.open('hosts.questions', {}, listener),
          answer: (questionId, answer) => void client.call('hosts.answer', { questionId, answer }),
        },
        terminal,
      )
    : null
  return () => {
    unsubscribeTraces()
    stopPrompts?.()
    terminal.showStatus(null)
  }
}

/** Grants permission for the current command only. */
const ALLOW_ONCE: AllowedCommands = { authorize: async ({ commands }, ask) => (await ask(commands)) !== null }

/** Approvals are not saved to a data directory of another format. */
function storedAllowedCommands(dataDirectory: string): AllowedCommands {
  const format = checkFormat(dataDirectory)
  const isReadOnly = !format.ok || (format.value ?? FORMAT) !== FORMAT
  return openAllowedCommands((name, schema, fallback) =>
    openDocument(path.join(dataDirectory, name), schema, fallback, Date.now, { isReadOnly }),
  )
}

/**
 * Creates the prompt handler for this process's connections. Prompts are answered only in an interactive terminal.
 * Local commands of the SSH configuration are allowed by an option, or by an answer that is stored in the data
 * directory.
 */
export function createTerminalPrompts(
  allowCommands: boolean,
  dataDirectory: string | null = null,
  terminal = processTerminal(),
): Prompter {
  const broker: PromptBroker = createPromptBroker(
    allowCommands || dataDirectory === null ? ALLOW_ONCE : storedAllowedCommands(dataDirectory),
    NO_SAVED_SECRETS,
  )
  if (terminal.answers)
    handleSshPrompts(
      { watch: (listener) => broker.watch(listener), answer: (id, answer) => void broker.answer(id, answer) },
      terminal,
    )
  return allowCommands ? broker.allowing : broker.questions
}
