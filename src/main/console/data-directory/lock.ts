/**
 * One console per data directory. No wall clock decides who holds it: those jump, and two hosts have different ones. A
 * process of this host is known by its id and its start. Any other holder is known by its touches, which change the
 * file while it lives.
 */
import { randomBytes } from 'node:crypto'
import { linkSync, readFileSync, renameSync, rmSync, statSync, utimesSync, writeFileSync } from 'node:fs'
import { hostname } from 'node:os'
import path from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import * as v from 'valibot'
import type { Failure, Result } from '../../../core/base'
import { fail, ok } from '../../../core/base'
import { bootMark, isAlive, startMark } from './process-identity'

const FILE = 'console.lock'
const ATTEMPTS_MAX = 5
/** This holder is gone in a moment, and is waited for: a look at the records must not keep a console from starting. */
export const BRIEF_HOLDER = 'a quorate command that reads the records'
/** A console that is to stay waits for this holder too. Another command does not: it joins the holder's console. */
export const COMMAND_HOLDER = 'a quorate command'
const BRIEF_MS_MAX = 15_000
/** A command may have to wait for hosts that do not answer, and for the commands that have joined it. */
const COMMAND_MS_MAX = 120_000
const BRIEF_LOOK_MS = 20
const TELL_AFTER_MS = 3_000

export interface LockTiming {
  /** The holder touches its lock this often. */
  readonly touchEveryMs: number
  /** A holder that is known by its touches alone is gone once none was seen for this long. */
  readonly silentForMs: number
  /** How often the lock is looked at meanwhile. */
  readonly lookEveryMs: number
}
const TIMING: LockTiming = { touchEveryMs: 10_000, silentForMs: 45_000, lookEveryMs: 250 }

const schema = v.object({
  pid: v.number(),
  mark: v.nullable(v.string()),
  host: v.string(),
  what: v.string(),
  /** Which boot `mark` belongs to; absent in locks of older versions. */
  boot: v.exactOptional(v.nullable(v.string())),
  /** When the lock was taken. Nothing is decided by it; older versions refuse a lock without it. */
  atMs: v.number(),
})
type Holder = v.InferOutput<typeof schema>

export interface Lock {
  release(): void
}

/** Returns how long `what` waits for a holder to end. */
function patienceWith(holder: Holder | null | undefined, what: string): number {
  if (holder?.host !== hostname() || isRunningHere(holder) === false) return 0
  if (holder.what === BRIEF_HOLDER) return BRIEF_MS_MAX
  return holder.what === COMMAND_HOLDER && what !== COMMAND_HOLDER && what !== BRIEF_HOLDER ? COMMAND_MS_MAX : 0
}

/** Answers at once, except while a command holds the lock, and where only touches can tell whether the holder lives. */
export async function takeLock(
  directory: string,
  what: string,
  nowMs: () => number,
  timing: LockTiming = TIMING,
  tell?: (text: string) => void,
): Promise<Result<Lock, 'in-use'>> {
  const file = path.join(directory, FILE)
  const mine: Holder = {
    pid: process.pid,
    mark: startMark(process.pid),
    boot: bootMark(),
    host: hostname(),
    what,
    atMs: nowMs(),
  }
  const sinceMs = performance.now()
  const mustWait = (holder?: Holder | null): boolean => performance.now() - sinceMs < patienceWith(holder, what)
  for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt += 1) {
    const telling = setTimeout(
      () => tell?.(`A quorate command uses the data folder ${directory}. Waiting for it to end.`),
      TELL_AFTER_MS,
    )
    while (mustWait(read(file)?.holder)) await sleep(BRIEF_LOOK_MS)
    clearTimeout(telling)
    if (claim(file, mine)) return ok(hold(file, mine, timing.touchEveryMs))
    const found = read(file)
    // The next command was faster.
    if (mustWait(found?.holder)) continue
    if (found?.holder && (isRunningHere(found.holder) ?? (await isTouched(file, timing))))
      return inUse(directory, found.holder)
    if (found) removeStale(file, found.text)
  }
  return fail(
    'in-use',
    `The lock ${file} keeps changing hands.`,
    'Another Quorate is starting on the same data folder; wait for it.',
  )
}

/** Creates the lock with its content in one step, so that nobody ever reads half of it. */
function claim(file: string, mine: Holder): boolean {
  const temporary = `${file}.${process.pid}.${randomBytes(4).toString('hex')}`
  writeFileSync(temporary, JSON.stringify(mine), { mode: 0o600 })
  try {
    linkSync(temporary, file)
    return true
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EEXIST') return false
    return claimWithoutLinks(file, mine)
  } finally {
    rmSync(temporary, { force: true })
  }
}

/** For file systems that know no hard links. */
function claimWithoutLinks(file: string, mine: Holder): boolean {
  try {
    writeFileSync(file, JSON.stringify(mine), { mode: 0o600, flag: 'wx' })
    return true
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EEXIST') return false
    throw error
  }
}

function read(file: string): { readonly text: string; readonly holder: Holder | null } | null {
  try {
    const text = readFileSync(file, 'utf8')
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

/** Whether the holder is a process that runs on this host; null where its id cannot tell. */
function isRunningHere({ pid, mark, boot, host }: Holder): boolean | null {
  if (host !== hostname()) return null
  if (!isAlive(pid) || (boot !== undefined && boot !== bootMark())) return false
  const now = startMark(pid)
  // Without a mark, the id may have been given to another process since.
  return mark === null || now === null ? null : mark === now
}

/** Compares the times of touches with each other only, never with a clock of this host. */
async function isTouched(file: string, { silentForMs, lookEveryMs }: LockTiming): Promise<boolean> {
  const touchedAt = (): number | undefined => statSync(file, { throwIfNoEntry: false })?.mtimeMs
  const before = touchedAt()
  const endMs = performance.now() + silentForMs
  while (touchedAt() === before && before !== undefined && performance.now() < endMs)
    await new Promise((resolve) => setTimeout(resolve, lookEveryMs))
  const now = touchedAt()
  return now !== undefined && now !== before
}

/** Takes a stale lock out of the way, unless somebody else was faster and holds it by now. */
function removeStale(file: string, staleText: string): void {
  const aside = `${file}.stale.${randomBytes(4).toString('hex')}`
  try {
    renameSync(file, aside)
    if (readFileSync(aside, 'utf8') !== staleText) linkSync(aside, file)
  } catch {
    // Another console removed it first; the next attempt tells who holds it.
  } finally {
    rmSync(aside, { force: true })
  }
}

function inUse(directory: string, holder: Holder): { readonly ok: false; readonly error: Failure<'in-use'> } {
  const where = holder.host === hostname() ? '' : ` on ${holder.host}`
  return fail(
    'in-use',
    `The data folder ${directory} is in use by ${holder.what} (process ${holder.pid}${where}).`,
    'Use that one, end it, or choose another folder with --data.',
  )
}

function hold(file: string, mine: Holder, touchEveryMs: number): Lock {
  const own = JSON.stringify(mine)
  const isMine = (): boolean => read(file)?.text === own
  const timer = setInterval(() => {
    try {
      if (isMine()) utimesSync(file, new Date(), new Date())
    } catch {
      // The folder was removed under a running console; there is nothing left to protect.
    }
  }, touchEveryMs)
  timer.unref()
  return {
    release: () => {
      clearInterval(timer)
      if (isMine()) rmSync(file, { force: true })
    },
  }
}
