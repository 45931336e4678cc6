/** Decides whether a log would have told of a shutdown. The wrong file or a raised level is silent too. Pure. */
import { LOG_SEVERITIES, type LogEntry } from '#contract/logs'
import { stampOf } from '#core/log-files'
import type { CauseTable } from '../../engines/cause-table'
import { TIMING } from './capture'
import { between, type Member } from './finding'
import { isOwn, type Line } from './lines'

/** False for the lines of the system, and for those of the server's manager. */
export const isServers = (entry: LogEntry, table: CauseTable | undefined): boolean =>
  isOwn(entry) && entry.program === (table?.translated ?? entry.program)

/** Returns the time with which a message ends, if its zone is known. */
export function statedTimeOf({ message }: Line): number | undefined {
  const stamp = stampOf(message.slice(message.lastIndexOf(' at ') + ' at '.length))
  return stamp?.clock === 'zoned' ? stamp.atMs : undefined
}

/** Returns the line with which a start tells how the previous process ended. `lines` begin with that start. */
export function verdictOfStart(lines: readonly Line[]): Line | undefined {
  const start = between(lines, 0, (lines[0]?.atMs ?? 0) + TIMING.togetherMs)
  const at = start.findIndex(({ kind, followsCleanStop }) => kind === 'recovery' || followsCleanStop)
  // The first start from a backup recovers too, although nothing has crashed.
  const next = start.slice(at).find(({ kind, clears }) => kind === 'starting' || clears === 'recovery')
  return next?.clears ? undefined : start[at]
}

/** Returns the lines of the program that logs shutdowns, at a level that shows them, in a log that outlives it. */
const witnessesOf = ({ lines, table }: Member): Line[] =>
  lines.filter(
    (line) =>
      isServers(line, table) &&
      line.source !== 'engine' &&
      !line.isClientText &&
      line.severity !== null &&
      LOG_SEVERITIES.indexOf(line.severity) <= LOG_SEVERITIES.indexOf(table?.shutdownLevel ?? 'info'),
  )

/** Returns whether the process that ran until `endMs` wrote such a line. */
export function logsShutdowns(member: Member, endMs: number): boolean {
  const gone = member.hostStates.find(({ process }) => process === 'absent')
  const lines = between(witnessesOf(member), gone?.bootedAtMs ?? 0, endMs)
  const turn = lines.findLast(({ kind }) => kind === 'stopped' || kind === 'starting' || kind === 'ready')
  if (lines.length === 0 || turn?.kind === 'stopped' || lines.at(-1)?.kind === 'redirected') return false
  // A file may be another instance's. In a container a server is process 1, which its host numbers otherwise.
  if (turn?.source !== 'file' || (turn.pid ?? 1) === 1 || !gone?.pids.length) return true
  return lines.some(({ pid }) => pid !== null && gone.pids.includes(pid))
}

/** Returns whether the log went on while the member was dead. Lines with a process ID may be an orphaned child's. */
export function isAnothersLog(member: Member, restartMs = Infinity): boolean {
  const { downtime } = member
  if (!downtime?.refusedAtMs) return false
  const untilMs = Math.min(restartMs, downtime.untilMs) - TIMING.preambleMs
  return between(witnessesOf(member), downtime.refusedAtMs + TIMING.slackMs, untilMs).some(
    ({ pid, source }) => pid === null && source === 'file',
  )
}
