/** Reads one member's host, logs, sessions and counters, and adds them to what is saved about it. */
import type { LogEntry, LogExcerpt, LogQuery } from '#contract/logs'
import type { MemberSessions } from '#contract/sessions'
import type { Slowness } from '#core/activity'
import { errorText, localize, mapText, redactMessage, type Result } from '#core/base'
import type { MemberHostState } from '#core/host'
import type { NodeObservation } from '#core/observation'
import type { CauseTable } from '../../engines/cause-table'
import { logsShutdowns } from '../runs/silence'
import { TIMING, type CapturedMember } from './capture'
import { copiedIdsOf, spanAfter } from './copies'
import { readCounters } from './counters'
import { addEntries, type Onset } from './excerpt'
import { queuesOf } from './faults'
import { explainFailure } from './failure'
import { isTight, lackOf, type Member } from './finding'
import { isOwn, recognise } from './lines'
import type { Sighting } from './sightings'
import { parseSockets, socketsScript } from './sockets'

export interface Readers {
  readonly nowMs: () => number
  readonly logs: (query: LogQuery, signal: AbortSignal) => Promise<LogExcerpt>
  readonly hostState: (clusterId: string, nodeId: string, signal: AbortSignal) => Promise<Result<MemberHostState>>
  /** Returns the output of a script on the member's host; null if it could not be run. */
  readonly onHost: (clusterId: string, nodeId: string, script: string, signal: AbortSignal) => Promise<string | null>
  /** Null if the engine has none. Rejects if they are unreadable. */
  readonly sessions: (clusterId: string, nodeId: string, signal: AbortSignal) => Promise<MemberSessions | null>
  readonly slowness?: (clusterId: string, nodeId: string) => Slowness | undefined
  readonly inspect: <Control, Value>(
    clusterId: string,
    nodeId: string,
    signal: AbortSignal,
    read: (control: Control) => Promise<Value>,
  ) => Promise<Value>
}

export type OpenMember = { -readonly [Key in keyof CapturedMember]: CapturedMember[Key] }

export interface Reading extends Onset {
  readonly readers: Readers
  /** The host of any other member is examined once. */
  readonly isSuspect: boolean
  /** The incident's end, unless it is open. */
  readonly untilMs: number | null
  /** The time since a symptom or member last joined or returned. */
  readonly quietMs: number
  readonly sighting: Sighting | undefined
  /** Of all members. */
  readonly ports: readonly number[]
  readonly signal: AbortSignal
}

const READ = { linesMax: 1_000, unseenMs: 86_400_000, statesMax: 8, rowsMax: 20 } as const

const essenceOf = ({ process, volumes, unit, pids }: MemberHostState): string =>
  JSON.stringify([process, pids[0], volumes.map(lackOf), volumes.map(isTight), unit?.['Result']])

async function readHost(member: OpenMember, { readers, isSuspect, signal }: Reading): Promise<void> {
  if (member.host === null || (!isSuspect && member.hostStates.length > 0)) return
  const state = await readers.hostState(member.clusterId, member.nodeId, signal)
  if (!state.ok) return
  const [last, atMs] = [member.hostStates.at(-1), readers.nowMs()]
  if (last && essenceOf(last) === essenceOf(state.value) && (state.value.bootedAtMs ?? 0) < last.atMs) return
  member.hostStates = [...member.hostStates.slice(0, READ.statesMax - 1), { ...state.value, atMs }]
}

async function readSockets(member: OpenMember, { readers, ports, quietMs, signal }: Reading): Promise<void> {
  const { atMs = 0, silentAtMs, silent = [] } = member.sockets ?? {}
  if (Math.min(quietMs, atMs - (silentAtMs ?? -Infinity)) > TIMING.faultMs) return
  const output = await readers.onHost(member.clusterId, member.nodeId, socketsScript(ports), signal)
  if (output === null) return
  const sockets = parseSockets(output, readers.nowMs())
  member.sockets = {
    ...sockets,
    silent: [...new Set([...silent, ...sockets.silent])],
    silentAtMs: sockets.silent.length > 0 ? sockets.atMs : silentAtMs,
  }
}

/** Returns the member's last entries before `untilMs`, for its baseline. */
async function readHistory({ clusterId, nodeId }: OpenMember, { readers, signal }: Reading, untilMs: number) {
  const range = { sinceMs: Math.max(0, untilMs - TIMING.baselineMs), untilMs }
  const { entries } = await readers.logs(
    { clusterId, nodeId, ...range, limit: READ.linesMax, skipsKernel: true },
    signal,
  )
  return entries
}

async function readLogs(member: OpenMember, reading: Reading): Promise<void> {
  const { readers, sinceMs, untilMs, signal } = reading
  const { clusterId, nodeId, downtime, logSpan } = member
  const [atMs, failedAtMs] = [readers.nowMs(), downtime?.downAtMs ?? sinceMs]
  const upAtMs = downtime ? Math.max(downtime.upAtMs ?? 0, sinceMs - READ.unseenMs) : sinceMs
  const fromMs = logSpan ? logSpan[1] - TIMING.togetherMs : Math.min(sinceMs, upAtMs) - TIMING.savedMs
  const read = (toMs: number | null): Promise<LogExcerpt> =>
    readers.logs(
      { clusterId, nodeId, sinceMs: fromMs, ...(toMs !== null && { untilMs: toMs }), limit: READ.linesMax },
      signal,
    )
  const startOf = ({ sources, entries }: LogExcerpt): number =>
    sources.some(({ kind, isTruncated }) => isTruncated && kind !== 'kernel')
      ? (entries.find(isOwn)?.atMs ?? atMs)
      : fromMs
  const latest = await read(untilMs && untilMs + TIMING.slackMs)
  // The lines that follow a failure can outnumber the limit.
  const onset =
    startOf(latest) > Math.max(fromMs, upAtMs) && fromMs < failedAtMs ? await read(failedAtMs + TIMING.slackMs) : latest
  // A member that is down cannot serve its log, and need not if it has another.
  const own = latest.sources.filter(({ kind }) => kind !== 'kernel' && kind !== 'engine')
  if (own.length > 0 && own.every(({ problem }) => problem === null))
    member.logSpan = [logSpan?.[0] ?? startOf(onset), atMs]
  if (own.some(({ problem }) => problem?.code === 'unreachable')) member.hostSilentAtMs ??= atMs
  member.unread = [
    ...latest.sources.flatMap(({ kind, problem }) => (problem ? { source: kind, ...problem } : [])),
    ...member.unread.filter(({ source }) => source === 'sessions'),
  ]
  const isReadable = latest.sources.some(({ kind, problem }) => kind !== 'kernel' && problem === null)
  // A flood that fills the limit must not become its own baseline, unless only the log can tell when it began.
  const historyEndMs = reading.isOnsetUnseen ? startOf(onset) : fromMs
  const entries = [...onset.entries, ...latest.entries]
  const needsBaseline = isReadable && !member.messages
  // On a slow host, the cause is published without waiting for the baseline.
  if (needsBaseline) member.lines = addEntries(member, entries, reading).lines
  const history = needsBaseline ? await readHistory(member, reading, historyEndMs) : []
  const all = [...history, ...entries]
  const copiedIds = copiedIdsOf([[...new Map(all.map((each) => [each.id, each])).values()]], reading.table)
  const isWritten = ({ id }: LogEntry): boolean => !copiedIds.has(id)
  const copies = all.filter((entry) => !isWritten(entry))
  member.logSpan = spanAfter(copies, member.logSpan)
  member.lines = member.lines.filter(isWritten)
  const { lines, messages } = addEntries(member, all.filter(isWritten), reading)
  const hasGaps = messages.hasGaps === true || startOf(latest) > (logSpan?.[1] ?? Math.max(fromMs, messages.fromMs))
  member.lines = lines
  if (isReadable) member.messages = { ...messages, hasGaps }
}

/** A quiet server may have logged nothing for weeks. Its last lines are judged once, and not saved. */
async function readEarlier(member: OpenMember, { readers, table, sinceMs, signal }: Reading): Promise<void> {
  const { clusterId, nodeId, downtime, hostStates, loggedEarlier } = member
  if (downtime === null || loggedEarlier !== undefined) return
  const having = (lines: readonly LogEntry[]): Member => ({
    ...member,
    table,
    lines: lines.map((line) => recognise(line, table)),
  })
  const [recent, untilMs] = [having(member.lines), downtime.downAtMs]
  const [end] = explainFailure({ ...recent, loggedEarlier: true }, { sinceMs, earliestMs: sinceMs })
  if (end?.key !== 'killed.silently' || logsShutdowns(recent, untilMs)) return
  const { entries, sources } = await readers.logs(
    { clusterId, nodeId, sinceMs: hostStates[0]?.bootedAtMs ?? 0, untilMs, limit: READ.linesMax, skipsKernel: true },
    signal,
  )
  if (sources.every(({ kind }) => kind !== 'host')) member.loggedEarlier = logsShutdowns(having(entries), untilMs)
}

const rootsOf = (sessions: MemberSessions | null): string =>
  queuesOf(sessions)
    .map(([root]) => root?.id)
    .join()

function keepsTransaction(saved: MemberSessions | null, read: MemberSessions | null): boolean {
  if (saved === null || read === null) return false
  const lasting = read.sessions.filter(({ transactionMs }) => (transactionMs ?? 0) > read.atMs - saved.atMs)
  return queuesOf(saved).some(([root]) => lasting.some(({ id }) => id === root?.id))
}

/** A queue is followed until it is gone, and replaced if another session takes its head. */
async function readSessions(member: OpenMember, { readers, quietMs, untilMs, signal }: Reading): Promise<void> {
  const hasQueue = rootsOf(member.sessions) !== '' && !member.isQueueOver
  if (member.downtime?.isOver === false || (!hasQueue && (untilMs !== null || quietMs > 2 * TIMING.faultMs))) return
  const others = (): OpenMember['unread'] => member.unread.filter(({ source }) => source !== 'sessions')
  try {
    const read = await readers.sessions(member.clusterId, member.nodeId, signal)
    member.unread = others()
    // Its waiters may time out and return, so a queue lasts while its root keeps that transaction.
    member.isQueueOver = rootsOf(read) === '' && !keepsTransaction(member.sessions, read)
    if (read === null || (member.sessions !== null && ['', rootsOf(member.sessions)].includes(rootsOf(read)))) return
    const saved = { ...read, omitted: { ...read.omitted } }
    for (const list of ['blocking', 'clients', 'sessions'] as const) {
      saved.omitted[list] += Math.max(0, read[list].length - READ.rowsMax)
      Object.assign(saved, { [list]: read[list].slice(0, READ.rowsMax) })
    }
    member.sessions = saved
  } catch (error) {
    const message = mapText(errorText(error), (each) => redactMessage(each))
    if (member.sessions === null)
      member.unread = [...others(), { source: 'sessions', code: 'failed', ...localize({ message }) }]
  }
}

function notePolledQueue(member: OpenMember, { progress }: NodeObservation, table: CauseTable | undefined): void {
  const queue = progress?.findings?.find(
    ({ kind, rule = '' }) => kind === 'table-lock' || kind === 'row-lock' || rule === table?.lockRule,
  )
  if (queue) {
    const { sinceMs, blocker, count = 1 } = queue
    member.polledQueue = { sinceMs, session: blocker?.sessionId, count, isPresent: true }
  } else if (member.polledQueue) member.polledQueue = { ...member.polledQueue, isPresent: false }
}

async function readEngine(member: OpenMember, { readers, table, sighting, sinceMs, signal }: Reading): Promise<void> {
  if (!sighting?.observation) return
  const { observation, downtime, beforeSilence } = sighting
  const hasJustReturned =
    (downtime?.untilMs ?? 0) >= Math.max(sinceMs - TIMING.slackMs, observation.atMs - TIMING.shutdownMs)
  member.counters = await readCounters(member.counters ?? [], table, {
    observation,
    beforeSilence: hasJustReturned ? beforeSilence : null,
    slowness: readers.slowness?.(member.clusterId, member.nodeId),
    fromMs: sinceMs - TIMING.togetherMs,
    inspect: (read) => readers.inspect(member.clusterId, member.nodeId, signal, read),
  })
}

export async function readMember(member: OpenMember, reading: Reading): Promise<void> {
  // The queue may be gone by the time that the sessions have been read.
  if (reading.sighting?.observation) notePolledQueue(member, reading.sighting.observation, reading.table)
  await Promise.all([
    // In this order, a process that was found gone has written its last line.
    readHost(member, reading)
      .then(() => readLogs(member, reading))
      .then(() => readEarlier(member, reading)),
    readSockets(member, reading),
    // One after the other, so that they take one of the member's connections.
    readSessions(member, reading).then(() => readEngine(member, reading)),
  ])
}
