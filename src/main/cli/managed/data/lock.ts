/**
 * Runs a command while holding a lock. The command receives a fencing token that is greater than all earlier ones, so
 * that a resource can reject a stale holder. A client cannot reliably detect by itself that it is stale.
 */
import type { ChildProcess } from 'node:child_process'
import os from 'node:os'
import { ok, type Result } from '#core/base'
import { openSession, operate, type ReadResult, type Session, type SessionLoss } from '#managed/runtime/client'
import { spawnProgram } from '#main/programs'
import { EXIT } from '../../exit-codes'
import { failed, type Outcome } from '../../outcome'
import { responseOutcome, type DataResponse } from './response'
import { dataFailure, queryLockState, unexpectedReply } from './operations'
import type { DataConnection } from './cluster-connection'

export interface LockRequest {
  readonly lock: string
  /** How long to wait for the lock; null to acquire it only if it is free. */
  readonly waitMs: number | null
  readonly command: readonly string[]
  readonly writeError: (text: string) => void
  readonly environment: NodeJS.ProcessEnv
}

const POLL_INTERVAL_MS = 250
const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const
/** The exit codes that shells use. */
const EXIT_NOT_EXECUTABLE = 126
const EXIT_NO_COMMAND = 127
const exitCodeOfSignal = (signal: NodeJS.Signals): number => 128 + os.constants.signals[signal]

/** A signal aborts the wait for the lock. While the command runs, signals are forwarded to it. */
class SignalForwarder {
  /** The first signal received before the command started. */
  received: NodeJS.Signals | null = null
  private child: ChildProcess | null = null
  private wake: (() => void) | null = null
  private readonly handle = (signal: NodeJS.Signals): void => {
    if (this.child === null) {
      this.received ??= signal
      this.wake?.()
      // A terminal sends Ctrl-C to the whole process group, so forwarding would deliver it twice.
    } else if (signal !== 'SIGINT' || !process.stdin.isTTY) this.child.kill(signal)
  }

  constructor() {
    for (const signal of SIGNALS) process.on(signal, this.handle)
  }

  forwardTo(child: ChildProcess): void {
    this.child = child
  }

  /** Sleeps, and wakes early on a signal. */
  pause(ms: number): Promise<void> {
    return new Promise((resolve) => {
      const timer = setTimeout(resolve, ms)
      this.wake = () => {
        clearTimeout(timer)
        resolve()
      }
    })
  }

  close(): void {
    for (const signal of SIGNALS) process.off(signal, this.handle)
  }
}

export async function lockAndRun(connection: DataConnection, request: LockRequest): Promise<Outcome> {
  const signals = new SignalForwarder()
  try {
    const { client, timeoutMs } = connection
    const opened = await new Promise<ReadResult<Session>>((resolve) => {
      openSession(client, client.nowMs() + timeoutMs, resolve)
    })
    if (!opened.ok)
      return notRunOutcome(connection, request, dataFailure(opened.error.code, opened.error.message), signals)
    const { value: session } = opened
    const acquired = await acquire(connection, session, request, signals)
    const isGranted =
      acquired.ok && typeof acquired.value === 'number' && session.state === 'open' && signals.received === null
    const outcome = isGranted
      ? await runChild(session, acquired.value, request, signals)
      : notRunOutcome(connection, request, acquired, signals)
    // Closing the session releases the lock, or its place in the wait queue.
    const isClosed =
      session.state === 'lost' ||
      (await new Promise<boolean>((resolve) => {
        session.close(client.nowMs() + timeoutMs, resolve)
      }))
    if (!isClosed)
      request.writeError(`✗ The release of ${request.lock} was not confirmed; the lock will expire within a minute.\n`)
    return outcome
  } finally {
    signals.close()
  }
}

function notRunOutcome(
  { cluster }: DataConnection,
  { lock }: LockRequest,
  acquired: Result<number | DataResponse>,
  signals: SignalForwarder,
): Outcome {
  if (signals.received !== null) return { exitCode: exitCodeOfSignal(signals.received) }
  const why = acquired.ok ? acquired.value : acquired.error
  if (typeof why === 'number')
    return failed({ code: 'session-expired', message: 'The session ended before the command was run.' })
  return 'outcome' in why
    ? responseOutcome({ command: `lock ${lock}`, cluster }, why, false)
    : failed({ ...why, message: `The command was not run: ${why.message}` })
}

/** Returns the fencing token, or the reason why the command is not run. */
async function acquire(
  connection: DataConnection,
  session: Session,
  { lock, waitMs, writeError }: LockRequest,
  signals: SignalForwarder,
): Promise<Result<number | DataResponse>> {
  const { client, timeoutMs } = connection
  const outcome = await operate(
    session,
    { kind: 'acquire', key: lock, wait: waitMs !== null },
    client.nowMs() + timeoutMs,
  )
  if (outcome.kind === 'failed') return dataFailure(outcome.code, outcome.message)
  // The lock may have been granted. Closing the session releases it.
  if (outcome.kind === 'unknown') return dataFailure('no-leader', outcome.message)
  const { reply } = outcome
  switch (reply.kind) {
    case 'granted':
      return ok(reply.token)
    case 'held':
      return ok({
        outcome: 'held',
        text: `${lock} is held by another client; the command was not run.`,
        hint: 'Wait for the lock with --wait SECONDS; see who holds it with `quorate data holder NAME`.',
      })
    case 'waiting': {
      writeError(`… ${lock} is held by another client; waiting at queue position ${String(reply.position)}\n`)
      return awaitGrant(connection, session, lock, waitMs ?? 0, signals)
    }
    default:
      return unexpectedReply()
  }
}

async function awaitGrant(
  connection: DataConnection,
  session: Session,
  lock: string,
  waitMs: number,
  signals: SignalForwarder,
): Promise<Result<number | DataResponse>> {
  const { client } = connection
  const endMs = client.nowMs() + waitMs
  while (signals.received === null && session.state === 'open' && client.nowMs() < endMs) {
    await signals.pause(Math.min(POLL_INTERVAL_MS, endMs - client.nowMs()))
    // A failed query may be transient, so polling continues.
    const state = await queryLockState(connection, lock)
    if (state.ok && state.value.holder === session.clientId) return ok(state.value.token)
  }
  if (session.state === 'lost') return dataFailure('session-expired', 'The session ended while waiting for the lock.')
  return ok({
    outcome: 'held',
    text: `${lock} is still held by another client; the command was not run.`,
    hint: 'Wait longer with --wait SECONDS; see who holds the lock with `quorate data holder NAME`.',
  })
}

function lockLostMessage(lock: string, token: number, why: SessionLoss): string {
  const reason = why === 'expired' ? 'the cluster ended its session' : 'no member responded within the session timeout'
  return `✗ ${lock} was lost: ${reason}, so another client may hold it now. Sending SIGTERM to the command.\n  What to do: whatever the command did under fencing token ${String(token)} may conflict with the next holder.\n`
}

function runChild(
  session: Session,
  token: number,
  { lock, command, writeError, environment }: LockRequest,
  signals: SignalForwarder,
): Promise<Outcome> {
  const [file = '', ...args] = command
  return new Promise((resolve) => {
    let isLost = false
    const child = spawnProgram(file, args, {
      stdio: 'inherit',
      env: { ...environment, QUORATE_FENCING_TOKEN: String(token) },
    })
    signals.forwardTo(child)
    session.onLost = (why) => {
      isLost = true
      writeError(lockLostMessage(lock, token, why))
      child.kill('SIGTERM')
    }
    child.once('error', (error: NodeJS.ErrnoException) => {
      // A failure to signal a running child does not mean that it has exited.
      if (child.pid !== undefined) return
      resolve({
        exitCode: error.code === 'ENOENT' ? EXIT_NO_COMMAND : EXIT_NOT_EXECUTABLE,
        stderr: `✗ ${file} cannot be run: ${error.message}\n`,
      })
    })
    child.once('exit', (code, signal) => {
      resolve({ exitCode: isLost ? EXIT.lockLost : signal === null ? (code ?? EXIT.failed) : exitCodeOfSignal(signal) })
    })
  })
}
