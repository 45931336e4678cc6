/** Decides whether a log would have told of a shutdown. The wrong file or a raised level is silent too. Pure. */
import { LOG_SEVERITIES } from '#contract/logs'
import { TIMING } from '../causes/capture'
import { between, type Member } from '../causes/finding'
import { isServers, type Line } from '../causes/lines'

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
