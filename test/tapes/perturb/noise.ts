/** Adds harmless lines to the members' logs, and to those of their kernels. */
import type { Random } from '#core/base'
import { KERNEL_LOG } from '../logs'
import type { LogLine, Tape } from '../tape'
import { ALL_WAYS, CONSOLE_WAYS, pick, secondsAfterFault, type Changed, type Changes, type Original } from './change'
import { donorsOf } from './donors'
import { hostsOf, indexAfter, logsOf, runningTimesOf, withLog, type Log } from './members'
import { KERNEL_MESSAGES, programOf, WRITTEN_MS } from './programs'
import { moveTimes } from './stamps'

const ENTRIES_PER_LOG = 3
/** Where a line is most easily taken for the cause. */
const NEAR_FAULT_MS = { before: 3_000, after: 6_000, share: 0.7 }
/** Redis begins each line with its process and role. */
const REDIS_PROCESS = /^\d+:[A-Z] /
const HAS_TIME = /\d\d:\d\d:\d\d/
const HAS_MILLISECONDS = /:\d\d[.,]\d{3}/

/** Lines that belong together, and the time that they state. */
export interface Entry {
  readonly atMs: number
  readonly text: string
}

function chooseTime(times: readonly number[], { cues }: Tape, random: Random): number | undefined {
  const near = times.filter(
    (atMs) => atMs > cues.fault - NEAR_FAULT_MS.before && atMs < cues.injected + NEAR_FAULT_MS.after,
  )
  return pick(random.next() < NEAR_FAULT_MS.share ? near : times, random)
}

function linesOf(entry: Entry, atMs: number, before: readonly LogLine[]): LogLine[] {
  const process = REDIS_PROCESS.exec(before.findLast(([, , text]) => /^\d+:[MSX] /.test(text))?.[2] ?? '')?.[0]
  const stampMs = HAS_MILLISECONDS.test(entry.text) ? atMs : atMs - (atMs % 1_000)
  return entry.text.split('\n').map((line) => {
    const text = moveTimes(line, stampMs - entry.atMs).replace(REDIS_PROCESS, (own) => process ?? own)
    return [atMs, HAS_TIME.test(line) ? stampMs : null, text]
  })
}

function changedBy(tape: Tape, added: readonly (readonly [host: string, line: LogLine])[]): Changed | null {
  if (added.length === 0) return null
  const rows = added.map(([host, [atMs, , text]]) => `\n  ${host} at ${secondsAfterFault(tape, atMs)}: ${text}`)
  return { tape, description: `Added:${rows.join('')}`, added: added.map(([, line]) => line) }
}

/** A member logs each entry at most once, and only while it runs. */
function addEntries({ tape }: Original, random: Random, entriesFor: (log: Log) => readonly Entry[]): Changed | null {
  const added: [string, LogLine][] = []
  let changed = tape
  for (const log of logsOf(tape)) {
    const times = runningTimesOf(tape, log.host, programOf(log.file)?.port ?? 0)
    const entries = entriesFor(log)
    const lines = [...log.lines]
    for (const entry of new Set(Array.from({ length: ENTRIES_PER_LOG }, () => pick(entries, random)))) {
      const atMs = chooseTime(times, tape, random)
      if (entry === undefined || atMs === undefined) continue
      const at = indexAfter(lines, atMs)
      const own = linesOf(entry, atMs, lines.slice(0, at))
      lines.splice(at, 0, ...own)
      added.push(...own.map((line): [string, LogLine] => [log.host, line]))
    }
    changed = withLog(changed, log, lines)
  }
  return changedBy(changed, added)
}

function addKernelMessages({ tape }: Original, random: Random): Changed | null {
  const { start, end } = tape.cues
  const times = Array.from({ length: (end - start) / 100 }, (_, at) => start + 100 * at)
  const added: [string, LogLine][] = []
  let changed = tape
  for (const host of hostsOf(tape)) {
    const lines = [...new Set(Array.from({ length: ENTRIES_PER_LOG }, () => pick(KERNEL_MESSAGES, random) ?? ''))]
      .flatMap((entry) => {
        const atMs = chooseTime(times, tape, random) ?? start
        return entry.split('\n').map((text): LogLine => [atMs, atMs, `${(atMs / 1_000).toFixed(6)} kernel: ${text}`])
      })
      .sort(([one], [other]) => one - other)
    changed = withLog(changed, { host, file: KERNEL_LOG }, lines)
    added.push(...lines.map((line): [string, LogLine] => [host, line]))
  }
  return changedBy(changed, added)
}

const writtenFor = ({ file }: Log): Entry[] =>
  programOf(file)?.harmless.map((text) => ({ atMs: WRITTEN_MS, text })) ?? []

export const NOISE: Changes = {
  noise: { row: 'noise', ways: ALL_WAYS, apply: (original, random) => addEntries(original, random, writtenFor) },
  borrowed: {
    row: 'noise',
    ways: ALL_WAYS,
    apply: (original, random) => addEntries(original, random, ({ file }) => donorsOf(original.name, file)),
  },
  kernel: { row: 'noise', ways: CONSOLE_WAYS, apply: addKernelMessages },
}
