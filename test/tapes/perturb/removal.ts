/** Takes away a log, a part of one, or host access. */
import type { Random } from '#core/base'
import type { Tape } from '../tape'
import { ALL_WAYS, CONSOLE_WAYS, pick, secondsAfterFault, type Changed, type Changes, type Original } from './change'
import { clustersOf, hasFailed, hostsOf, indexAfter, logsOf, withClusters, withLog, type Log } from './members'

/** How often a change hits a member that has failed, whose log says the most. */
const FAILED_SHARE = 0.6
/** A cut falls up to this far after one of the log's lines. */
const AFTER_LINE_MS = 3

export function chooseLog(tape: Tape, random: Random): Log | undefined {
  const logs = logsOf(tape)
  const failed = logs.filter(({ host }) => hasFailed(tape, host))
  return pick(failed.length > 0 && random.next() < FAILED_SHARE ? failed : logs, random)
}

/** Returns a time up to `untilMs`. Half of them fall among the lines since the fault, which come in bursts. */
export function chooseCut({ cues }: Tape, { lines }: Log, untilMs: number, random: Random): number {
  const stamps = lines.flatMap(([, atMs]) => (atMs !== null && atMs >= cues.fault && atMs < untilMs ? atMs : []))
  const stampMs = random.next() < 0.5 ? pick([...new Set(stamps)], random) : undefined
  return stampMs === undefined ? random.integer(cues.start, untilMs) : stampMs + random.integer(0, AFTER_LINE_MS)
}

function removeLog({ tape }: Original, random: Random): Changed | null {
  const log = chooseLog(tape, random)
  return log ? { tape: withLog(tape, log, null), description: `Removed ${log.file} of ${log.host}.` } : null
}

const cutting =
  (part: 'start' | 'end' | 'span') =>
  ({ tape, way }: Original, random: Random): Changed | null => {
    const log = chooseLog(tape, random)
    if (log === undefined) return null
    // A host has rotated its log before the console reads it.
    const { fault, attach, reopen, end } = tape.cues
    const untilMs = { watched: fault, late: attach, closed: reopen, files: end }[way]
    const [one, other] = [chooseCut(tape, log, untilMs, random), chooseCut(tape, log, untilMs, random)]
    const [fromMs = 0, toMs = 0] = { start: [0, one], end: [one, Infinity], span: [one, other].sort() }[part]
    const [from, to] = [indexAfter(log.lines, fromMs), indexAfter(log.lines, toMs)]
    if (from === to) return null
    const after = part === 'start' ? '' : ` after ${secondsAfterFault(tape, fromMs)}`
    const upTo = part === 'end' ? '' : ` up to ${secondsAfterFault(tape, toMs)}`
    return {
      tape: withLog(tape, log, log.lines.toSpliced(from, to - from)),
      description: `Removed the ${to - from} lines${after}${upTo} from ${log.file} of ${log.host}.`,
    }
  }

function removeHostAccess({ tape }: Original, random: Random): Changed | null {
  const host = chooseLog(tape, random)?.host
  if (host === undefined) return null
  const hosts = random.next() < 0.25 ? hostsOf(tape) : [host]
  const clusters = clustersOf(tape).map((cluster) => ({
    ...cluster,
    members: Object.fromEntries(
      Object.entries(cluster.members).filter(([, each]) => !hosts.includes(each.service.host)),
    ),
  }))
  return { tape: withClusters(tape, clusters), description: `Removed the access to ${hosts.join(', ')}.` }
}

export const REMOVAL: Changes = {
  'no-log': { row: 'removal', ways: ALL_WAYS, apply: removeLog },
  'no-start': { row: 'removal', ways: ALL_WAYS, apply: cutting('start') },
  // On a host, a log that reads to its end is complete.
  'no-end': { row: 'removal', ways: ['files'], apply: cutting('end') },
  'no-span': { row: 'removal', ways: ['files'], apply: cutting('span') },
  'no-host': { row: 'removal', ways: CONSOLE_WAYS, apply: removeHostAccess },
}
