/**
 * Ensures one console per data directory. Ownership never depends on wall clocks, which jump and differ between hosts.
 * A local holder is identified by its PID and start time. Any other holder is considered alive while its heartbeat
 * updates the file's mtime.
 */
import { randomBytes } from 'node:crypto'
import { linkSync, renameSync, rmSync, statSync, utimesSync, writeFileSync } from 'node:fs'
import { hostname } from 'node:os'
import path from 'node:path'
import * as v from 'valibot'
import { bySurface, errorCode, t, type Failure, type Result } from '#core/base'
import { fail, ok } from '#core/base'
import {
  bootId,
  hasLivenessPipe,
  isAlive,
  livenessPipe,
  machineId,
  processStartTime,
} from '#main/programs/process-identity'
import { createBlockless, readBlockless, removeBlockless } from './blockless-file'
import { isDiskFull } from './durable-files'
import { waitUntil } from '../time/wait'

const FILE = 'console.lock'
const ATTEMPTS_MAX = 5
/** A short-lived holder that others wait for: reading the history must not prevent a console from starting. */
export const READ_ONLY_HOLDER = 'a quorate command that reads the records'
/** A long-running console waits for this holder too. Another command does not: it connects to the holder's console. */
export const COMMAND_HOLDER = 'a quorate command'
export const WINDOW_HOLDER = 'the Quorate window'
/** By the value in the lock file, which other releases read too. */
const HOLDER_NAMES = new Map([
  [READ_ONLY_HOLDER, t`a quorate command that reads the records`],
  [COMMAND_HOLDER, t`a quorate command`],
  [WINDOW_HOLDER, t`the Quorate window`],
])
const READ_ONLY_WAIT_MS_MAX = 15_000
/** A command may be waiting for unresponsive hosts, and for the commands connected to its console. */
const COMMAND_WAIT_MS_MAX = 120_000
const WAIT_POLL_MS = 20
const LONG_WAIT_MS = 3_000

export interface LockTiming {
  /** Heartbeat interval: how often the holder touches the lock file. */
  readonly touchEveryMs: number
  /** A holder known only by its heartbeat is considered dead after this long without one. */
  readonly silentForMs: number
  /** Poll interval while waiting for a heartbeat. */
  readonly pollIntervalMs: number
}
const TIMING: LockTiming = { touchEveryMs: 10_000, silentForMs: 45_000, pollIntervalMs: 250 }

const schema = v.object({
  pid: v.number(),
  mark: v.nullable(v.string()),
  host: v.string(),
  what: v.string(),
  /** The boot ID that `mark` belongs to. Absent in locks of older versions. */
  boot: v.exactOptional(v.nullable(v.string())),
  /** On macOS, it outlasts `host`. */
  machine: v.optional(v.string()),
  /** On Windows, it takes the place of `mark`. */
  pipe: v.optional(v.pipe(v.string(), v.uuid())),
  /** When the lock was acquired. Unused, but older versions reject a lock without it. */
  atMs: v.number(),
})
type Holder = v.InferOutput<typeof schema>

export interface Lock {
  release(): void
}

const isOnThisHost = ({ host, machine }: Holder): boolean =>
  host === hostname() || (machine !== undefined && machine === machineId())

/** Returns how long `what` waits for the holder to exit. */
function waitTimeoutMs(holder: Holder | null | undefined, what: string): number {
  if (!holder || !isOnThisHost(holder) || isRunningHere(holder) === false) return 0
  if (holder.what === READ_ONLY_HOLDER) return READ_ONLY_WAIT_MS_MAX
  return holder.what === COMMAND_HOLDER && what !== COMMAND_HOLDER && what !== READ_ONLY_HOLDER
    ? COMMAND_WAIT_MS_MAX
    : 0
}

/**
 * Acquires the lock. Returns immediately, unless a command holds it or only the heartbeat can show whether the holder
 * is alive.
 */
export async function acquireLock(
  directory: string,
  what: string,
  nowMs: () => number,
  timing: LockTiming = TIMING,
  onLongWait?: (text: string) => void,
): Promise<Result<Lock, 'in-use'>> {
  const file = path.join(directory, FILE)
  const self: Holder = {
    pid: process.pid,
    mark: processStartTime(process.pid),
    boot: bootId(),
    host: hostname(),
    machine: machineId(),
    pipe: livenessPipe(),
    what,
    atMs: nowMs(),
  }
  const sinceMs = performance.now()
  const mustWait = (holder?: Holder | null): boolean => performance.now() - sinceMs < waitTimeoutMs(holder, what)
  for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt += 1) {
    const longWaitTimer = setTimeout(
      () => onLongWait?.(`A quorate command uses the data directory ${directory}. Waiting for it to finish.`),
      LONG_WAIT_MS,
    )
    await waitUntil(() => !mustWait(read(file)?.holder), { timeoutMs: Infinity, intervalMs: WAIT_POLL_MS })
    clearTimeout(longWaitTimer)
    if (tryCreateLock(file, self)) return ok(startHeartbeat(file, self, timing.touchEveryMs))
    const found = read(file)
    // Another command acquired the lock first.
    if (mustWait(found?.holder)) continue
    if (found?.holder && (isRunningHere(found.holder) ?? (await hasHeartbeat(file, timing))))
      return inUse(directory, found.holder)
    if (found) removeStale(file, found.text)
  }
  return fail(
    'in-use',
    t`The owner of the lock ${file} keeps changing.`,
    t`Another Quorate process is starting with the same data directory. Wait for it to finish starting.`,
  )
}

/** Fails if a process on this host holds the lock. Changes nothing. */
export function checkUnlocked(directory: string): Result<null, 'in-use'> {
  const holder = read(path.join(directory, FILE))?.holder
  return holder && isRunningHere(holder) === true ? inUse(directory, holder) : ok(null)
}

/** Creates the lock file with its content atomically, so that no reader sees a partial file. */
function tryCreateLock(file: string, self: Holder): boolean {
  const temporary = `${file}.${process.pid}.${randomBytes(4).toString('hex')}`
  try {
    writeFileSync(temporary, JSON.stringify(self), { mode: 0o600 })
    linkSync(temporary, file)
    return true
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EEXIST') return false
    // Fallback for file systems without hard links.
    if (!isDiskFull(error))
      return tryCreate(() => writeFileSync(file, JSON.stringify(self), { mode: 0o600, flag: 'wx' }))
    // A command is better off with the error than with a history that it cannot open.
    if (self.what === COMMAND_HOLDER || self.what === READ_ONLY_HOLDER) throw error
    return tryCreate(() => createBlockless(file, JSON.stringify(self)))
  } finally {
    rmSync(temporary, { force: true })
  }
}

function tryCreate(create: () => void): boolean {
  try {
    create()
    return true
  } catch (error) {
    if (errorCode(error) === 'EEXIST') return false
    throw error
  }
}

function read(file: string): { readonly text: string; readonly holder: Holder | null } | null {
  try {
    const text = readBlockless(file)
    return { text, holder: parse(text) }
  } catch {
    return null
  }
}

function parse(text: string): Holder | null {
  try {
    const parsed = v.safeParse(schema, JSON.parse(text))
    return parsed.success ? parsed.output : null
  } catch {
    return null
  }
}

/** Returns whether the holder is a running process on this host, or null if its PID cannot decide that. */
function isRunningHere(holder: Holder): boolean | null {
  const { pid, mark, boot, pipe } = holder
  if (!isOnThisHost(holder)) return null
  if (!isAlive(pid) || (boot !== undefined && boot !== bootId())) return false
  if (pipe !== undefined) return hasLivenessPipe(pipe)
  const now = processStartTime(pid)
  // Without a start time, the PID may have been reused.
  return mark === null || now === null ? null : mark === now
}

/** Returns whether the file's mtime changes. Compares mtimes only with each other, never with this host's clock. */
async function hasHeartbeat(file: string, { silentForMs, pollIntervalMs }: LockTiming): Promise<boolean> {
  const touchedAt = (): number | undefined => statSync(file, { throwIfNoEntry: false })?.mtimeMs
  const before = touchedAt()
  await waitUntil(() => before === undefined || touchedAt() !== before, {
    timeoutMs: silentForMs,
    intervalMs: pollIntervalMs,
  })
  const now = touchedAt()
  return now !== undefined && now !== before
}

/** Removes a stale lock, unless another process has acquired it in the meantime. */
function removeStale(file: string, staleText: string): void {
  const aside = `${file}.stale.${randomBytes(4).toString('hex')}`
  try {
    renameSync(file, aside)
    if (readBlockless(aside) === staleText) removeBlockless(aside)
    else linkSync(aside, file)
  } catch {
    // Another console removed it first; the next attempt finds the new holder.
  } finally {
    rmSync(aside, { force: true })
  }
}

function inUse(directory: string, holder: Holder): { readonly ok: false; readonly error: Failure<'in-use'> } {
  const what = HOLDER_NAMES.get(holder.what) ?? holder.what
  return fail(
    'in-use',
    isOnThisHost(holder)
      ? t`The data directory ${directory} is in use by ${what} (process ${holder.pid}).`
      : t`The data directory ${directory} is in use by ${what} (process ${holder.pid} on ${holder.host}).`,
    bySurface('Use that one, stop it, or choose another directory with --data.', t`Use that instance, or stop it.`),
  )
}

function startHeartbeat(file: string, self: Holder, touchEveryMs: number): Lock {
  const own = JSON.stringify(self)
  const isMine = (): boolean => read(file)?.text === own
  const timer = setInterval(() => {
    try {
      if (isMine()) utimesSync(file, new Date(), new Date())
    } catch {
      // The folder was deleted while the console was running; there is nothing left to protect.
    }
  }, touchEveryMs)
  timer.unref()
  return {
    release: () => {
      clearInterval(timer)
      if (isMine()) removeBlockless(file)
    },
  }
}
