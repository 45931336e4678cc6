/**
 * What the console service needs from Electron's main process, which alone may fork utility processes and open the
 * system's secret store: the other end of contract/host. Structural types only; nothing of Electron is imported.
 */
import * as v from 'valibot'
import { fail, ok, type Result } from '../../core/base'
import type { FromHost, ToHost } from '../../contract/host'
import type { SecretStore } from '../../contract/ports'
import { RECEIVER_LIMITS } from '../../contract/receivers'
import type { AgentExit, ForkAgent, ForkedProcess } from './hosts'

/** What is used of Electron's MessagePortMain. */
export interface Port {
  postMessage(message: unknown): void
  on(event: 'message', listener: (event: { readonly data: unknown }) => void): unknown
  on(event: 'close', listener: () => void): unknown
  start(): void
  close(): void
}

/** What is used of Electron's `process.parentPort`. */
export interface ParentPort {
  postMessage(message: unknown): void
  on(event: 'message', listener: (event: { readonly data: unknown; readonly ports: readonly Port[] }) => void): unknown
}

const id = v.pipe(v.number(), v.safeInteger())
const fromHostSchema = v.variant('kind', [
  v.object({
    kind: v.literal('configure'),
    dataDirectory: v.string(),
    version: v.string(),
    locale: v.string(),
    nativeBinding: v.nullable(v.string()),
    firstCluster: v.boolean(),
  }),
  v.object({ kind: v.literal('client') }),
  v.object({ kind: v.literal('forked'), id, pid: id }),
  v.object({ kind: v.literal('fork-failed'), id, message: v.string() }),
  v.object({ kind: v.literal('agent-exit'), id, exitCode: v.number() }),
  v.object({ kind: v.literal('sealed'), id, sealed: v.nullable(v.string()) }),
  v.object({ kind: v.literal('unsealed'), id, text: v.nullable(v.string()) }),
  v.object({ kind: v.literal('consent'), id, isGiven: v.boolean() }),
  v.object({ kind: v.literal('not-shown'), title: v.string(), body: v.string() }),
  v.object({ kind: v.literal('stop') }),
])

export interface Desktop {
  post(message: ToHost): void
  onMessage(listener: (message: FromHost, port: Port | null) => void): void
}

export function desktopOver(parent: ParentPort, log: { error(text: string): void }): Desktop {
  const listeners: ((message: FromHost, port: Port | null) => void)[] = []
  parent.on('message', ({ data, ports }) => {
    const parsed = v.safeParse(fromHostSchema, data)
    if (!parsed.success) return log.error('The desktop sent a message that is not of the protocol.')
    for (const listener of listeners) listener(parsed.output, ports[0] ?? null)
  })
  return { post: (message) => parent.postMessage(message), onMessage: (listener) => void listeners.push(listener) }
}

/** How long a fork may take, in milliseconds. */
const FORK_TIMEOUT_MS = 10_000
/** utilityProcess tells the exit code only. A process that SIGKILL ended has the signal's number, or 128 more. */
const SIGKILL_CODES: readonly number[] = [9, 137]

/** Agents that Electron's main process forks, each with a port of its own to talk over. */
export function utilityProcesses(desktop: Desktop): ForkAgent {
  const asked = new Map<number, (result: Awaited<ReturnType<ForkAgent>>) => void>()
  const running = new Map<number, (exit: AgentExit) => void>()
  let sequence = 0

  desktop.onMessage((message, port) => {
    if (message.kind === 'forked') {
      const settle = asked.get(message.id)
      // Too late: nobody waits for the process any longer. Closing the port ends it.
      if (!settle || !port) return port?.close()
      settle(ok(overPort(message.pid, port, (onExit) => running.set(message.id, onExit))))
    } else if (message.kind === 'fork-failed') {
      asked.get(message.id)?.(
        fail(
          'start-failed',
          `The process could not be started: ${message.message}`,
          'The system may be out of processes or memory.',
        ),
      )
    } else if (message.kind === 'agent-exit') {
      const isKill = SIGKILL_CODES.includes(message.exitCode)
      running.get(message.id)?.({ code: isKill ? null : message.exitCode, signal: isKill ? 'SIGKILL' : null })
      running.delete(message.id)
      asked.get(message.id)?.(fail('start-failed', 'The process ended before it could be used.'))
    }
  })

  return (name) =>
    new Promise((resolve) => {
      const id = (sequence += 1)
      const settle = (result: Result<ForkedProcess, 'start-failed'>): void => {
        clearTimeout(timer)
        asked.delete(id)
        resolve(result)
      }
      const timer = setTimeout(
        () =>
          settle(
            fail(
              'start-failed',
              `The process of ${name} was not started within ${FORK_TIMEOUT_MS / 1000} s.`,
              'The machine may be overloaded; try again.',
            ),
          ),
        FORK_TIMEOUT_MS,
      )
      asked.set(id, settle)
      desktop.post({ kind: 'fork-agent', id, name })
    })
}

const overPort = (
  pid: number,
  port: Port,
  whenEnded: (listener: (exit: AgentExit) => void) => void,
): ForkedProcess => ({
  pid,
  listen: (onMessage, onExit) => {
    port.on('message', ({ data }) => onMessage(data))
    port.start()
    whenEnded((exit) => {
      port.close()
      onExit(exit)
    })
  },
  post: (message) => port.postMessage(message),
  kill: (signal) => process.kill(pid, signal),
})

/** Electron's main process answers at once or is gone; a keyring may ask its user first. */
const SECRET_TIMEOUT_MS = 60_000

/**
 * Returns a function that asks the desktop and waits for an answer of one of these kinds. The answer is null if it does
 * not come in time.
 */
function asker(
  desktop: Desktop,
  kinds: readonly FromHost['kind'][],
  timeoutMs: number,
): (question: (id: number) => ToHost) => Promise<FromHost | null> {
  const waiting = new Map<number, (answer: FromHost) => void>()
  let sequence = 0
  desktop.onMessage((message) => {
    if (kinds.includes(message.kind) && 'id' in message) waiting.get(message.id)?.(message)
  })
  return (question) =>
    new Promise((resolve) => {
      const id = (sequence += 1)
      const settle = (answer: FromHost | null): void => {
        clearTimeout(timer)
        waiting.delete(id)
        resolve(answer)
      }
      const timer = setTimeout(() => settle(null), timeoutMs)
      waiting.set(id, settle)
      desktop.post(question(id))
    })
}

/** The system's secret store. What is not answered in time counts as not kept. */
export function desktopSecrets(desktop: Desktop): SecretStore {
  const ask = asker(desktop, ['sealed', 'unsealed'], SECRET_TIMEOUT_MS)
  return {
    seal: (text) =>
      ask((id) => ({ kind: 'seal', id, text })).then((answer) => (answer?.kind === 'sealed' ? answer.sealed : null)),
    unseal: (sealed) =>
      ask((id) => ({ kind: 'unseal', id, sealed })).then((answer) =>
        answer?.kind === 'unsealed' ? answer.text : null,
      ),
  }
}

/** Asks in a dialog of the system, which no page can answer. No answer is a no. */
export function desktopConsent(desktop: Desktop): (line: string) => Promise<boolean> {
  const ask = asker(desktop, ['consent'], RECEIVER_LIMITS.consentTimeoutMs)
  return (line) =>
    ask((id) => ({ kind: 'may-run', id, line })).then((answer) => answer?.kind === 'consent' && answer.isGiven)
}
