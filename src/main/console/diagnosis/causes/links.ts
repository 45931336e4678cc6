/** Decides which new message is linked to an incident's symptom. Any other is a clue, and never the cause. Pure. */
import type { QuotationLink } from '#contract/diagnosis'
import { carriesError, errorFieldsOf, speaksOfFailure } from '#core/evidence'
import { causeByKind, CONSEQUENCES } from '#core/observe/causes'
import { clientErrorOf } from '../client-errors/log-reading'
import { endsProcess, readyLinesOf, runsOf, startsOf } from '../runs'
import { isStartupAdvice, type PhasedLine } from '../runs/phases'
import { TIMING } from './capture'
import { failedStartOf } from './failure'
import { shows } from './faults'
import { between, type Case, type Member } from './finding'
import { isError, isOfClient, isOwn, type Line } from './lines'
import { isAboutConsumer } from './symptoms'
import { NETWORK_KINDS, systemErrorOf } from './system-errors'

/** A message that is new or surging. `line` is its first occurrence. */
export interface Novel {
  readonly member: Member
  readonly line: PhasedLine
  readonly count: number
  readonly lastAtMs: number
}

const { slackMs, leadMs, togetherMs } = TIMING
/** A process that cannot go on after a failure says so within this time. */
export const GIVE_UP_MS = 100
/** From this count on, an error is one that somebody keeps getting. */
const RECURRENCES_MIN = 3
/** A message must make up a share of the clients' errors. One that is about as frequent may be of any kind. */
const SIZE = { shareMin: 0.2, factorMax: 1.5 } as const
/** How engines call replication, its roles and its logs. */
const REPLICATION =
  /\b(?:replica\w*|primary|master|slave|standby|leader|follower|upstream|sync source|wal|oplog|(?:bin|relay )log|raft)\b/i
const HANG_UP = /reset by peer|broken pipe|unexpected EOF|connection to client lost/i

const complains = (line: PhasedLine): boolean =>
  isError(line) || ((speaksOfFailure(line) || carriesError(line) || !!line.isSystemError) && !isStartupAdvice(line))

/** A line of the life cycle, or a consequence, tells what happened but not why. */
const mayTellWhy = ({ kind }: Line): boolean =>
  kind === null ||
  kind === 'crashed' ||
  (causeByKind(kind) !== undefined && !causeByKind(kind)?.ending && !CONSEQUENCES.some((each) => each === kind))

const isOfServer = (line: Line): boolean =>
  isOwn(line) && !isOfClient(line) && !line.fields['client'] && !line.fields['user']

/** Returns the lines of its run from this one on, or null if the process went on to serve. */
function restOfRun({ member, line: { id } }: Novel): Line[] | null {
  const { lines = [], readyLines = [] } = runsOf(member).find((run) => run.lines.some((each) => each.id === id)) ?? {}
  const rest = lines.slice(lines.findIndex((each) => each.id === id))
  return rest.some((each) => readyLines.includes(each)) ? null : rest
}

/** Where each session has a process, a fatal error mostly ends that session alone. */
function isOfMainProcess({ pid }: Line, member: Member): boolean {
  const logged = [...startsOf(member), ...readyLinesOf(member)].flatMap((each) => each.pid ?? [])
  const known = logged.length > 0 ? logged : member.hostStates.flatMap(({ pids }) => pids)
  return pid === null || known.length === 0 || known.includes(pid)
}

/** True for an error that a running process did not survive. */
function endedProcess(novel: Novel): boolean {
  const { member, line } = novel
  if (!isError(line) && line.kind !== 'crashed') return false
  const rest = restOfRun(novel) ?? []
  if (between(rest, line.atMs, line.atMs + slackMs).some((each) => isOwn(each) && endsProcess(each))) return true
  const { downtime } = member
  return (
    line.severity === 'fatal' &&
    !!downtime?.refusedAtMs &&
    line.atMs >= (downtime.upAtMs ?? downtime.downAtMs - togetherMs) - slackMs &&
    isOfMainProcess(line, member) &&
    rest.every((each) => !isOwn(each) || each.atMs <= line.atMs + slackMs)
  )
}

/** True for a message among those with which an attempt to start ended. */
function isLastWord(novel: Novel): boolean {
  const { line, lastAtMs } = novel
  const rest = restOfRun(novel)?.filter(({ program }) => program === line.program) ?? []
  const end = rest.find((each) => each.severity === 'fatal' || endsProcess(each)) ?? rest.at(-1)
  return end !== undefined && end.atMs - lastAtMs <= leadMs
}

/** Returns the words that name what a text is about. Short words, and those that any failure has, name nothing. */
const subjectsOf = (text: string): string[] =>
  (text.toLowerCase().match(/[a-z]{7,}/g) ?? []).filter(
    (word) => !/^(directory|database|process|service|\w+ing)$/.test(word) && !speaksOfFailure({ message: word }),
  )

/** A start may log its reason at a lower level, and then give up with a fatal line on the same subject. */
function reasonFor<Each extends Novel>(error: Each, all: readonly Each[]): Each {
  const { line } = error
  if (line.severity !== 'fatal' || systemErrorOf(line)) return error
  const subjects = [line.message, ...errorFieldsOf(line)].flatMap(subjectsOf)
  const isReason = ({ line: each }: Each): boolean =>
    each.severity !== 'fatal' &&
    between([each], line.atMs - GIVE_UP_MS, line.atMs).length > 0 &&
    speaksOfFailure(each) &&
    subjectsOf(each.message).some((word) => subjects.includes(word))
  return all.findLast(isReason) ?? error
}

function failedStart<Each extends Novel>(all: readonly Each[], member: Member, incident: Case): Each | undefined {
  const sinceMs = failedStartOf(member, incident)?.sinceMs ?? Infinity
  const last = all.filter((each) => each.lastAtMs >= sinceMs - slackMs && each.line.atMs >= sinceMs - togetherMs)
  const words = last.filter((each) => (each.line.phase === 'down' || each.line.atMs >= sinceMs) && isLastWord(each))
  const error = words.find(({ line }) => isError(line) || line.kind === 'crashed')
  if (error) return reasonFor(error, words)
  // Some engines have no level above a warning, or print why they give up without any.
  const lastLine = member.lines.findLast(isOwn)
  const isParting = ({ line, lastAtMs }: Each): boolean => lastAtMs === lastLine?.atMs && !isStartupAdvice(line)
  return words.find(({ line }) => complains(line)) ?? words.find(isParting)
}

const recurs = ({ count, member, lastAtMs }: Novel, { sinceMs }: Case): boolean =>
  count >= RECURRENCES_MIN && member.downtime?.isOver !== false && lastAtMs >= sinceMs - slackMs

/** Returns the share of the counted errors that the message accounts for. NaN if that is not known. */
function shareOf({ member: { clientErrorsPerSecond, messages }, line, count, lastAtMs }: Novel): number {
  if (clientErrorsPerSecond === undefined || messages?.hasGaps) return NaN
  return (1_000 * count) / (clientErrorsPerSecond * (lastAtMs - line.atMs))
}

const isTooRare = (novel: Novel): boolean => shareOf(novel) < SIZE.shareMin
const isAsFrequent = (novel: Novel): boolean => Math.abs(Math.log(shareOf(novel))) <= Math.log(SIZE.factorMax)

function failsClients<Each extends Novel>(all: readonly Each[], member: Member, incident: Case): Each | undefined {
  if (incident.isAboutMember) return undefined
  const erring = all
    .filter((each) => recurs(each, incident) && each.line.phase === 'running' && each.line.kind !== 'peer-lost')
    .filter((each) => !isTooRare(each))
    .sort((one, other) => other.count - one.count)
  const ofKind = (...kinds: string[]): Each | undefined =>
    erring.find(({ line }) => kinds.includes(clientErrorOf(line) ?? ''))
  const write = shows(incident, 'writes') || member.clientsFail === 'requests' ? ofKind('write') : undefined
  // Files measure nothing, so only a failed statement shows there that an application is affected.
  if (incident.isFromFiles) return write ?? erring.find(({ line }) => isError(line) && isOfClient(line))
  // A rejected login, a conflict or a failed read stops no writes, unless the polls have measured such a failure.
  if (member.clientsFail === 'requests')
    return write ?? ofKind('conflict', 'other') ?? erring.find((each) => isError(each.line) && isAsFrequent(each))
  return write ?? (member.clientsFail === 'logins' || shows(incident, 'connections') ? ofKind('login') : undefined)
}

function failsReplication(novel: Novel, incident: Case): boolean {
  const { line } = novel
  if (incident.isAboutMember || !recurs(novel, incident) || !complains(line)) return false
  // A consumer that gives up breaks its connection, whatever its reason.
  if (incident.codes.every(isAboutConsumer) && HANG_UP.test(line.message)) return false
  if (NETWORK_KINDS.some((kind) => kind === systemErrorOf(line)))
    return !shows(incident, 'down') && shows(incident, 'replication', 'network', 'leadership')
  return shows(incident, 'replication') && [line.message, ...errorFieldsOf(line)].some((text) => REPLICATION.test(text))
}

/** Returns the message of one member that explains the incident, with its link. `all` are given oldest first. */
export function linkedAmong<Each extends Novel>(
  all: readonly Each[],
  member: Member,
  incident: Case,
): (Each & { readonly link: QuotationLink }) | undefined {
  const own = all.filter((each) => each.member === member && isOwn(each.line))
  const ofPooler = all.filter((each) => each.member === member && each.line.program === 'pgbouncer')
  const ofServer = own.filter(({ line }) => isOfServer(line))
  const reasons = ofServer.filter(({ line }) => mayTellWhy(line))
  const candidates = [
    // What keeps a member down comes before what first ended it.
    ['start', failedStart(reasons, member, incident)],
    ['end', reasons.find(endedProcess)],
    ['clients', failsClients([...own, ...ofPooler], member, incident)],
    ['replicas', ofServer.find((each) => each.line.kind !== 'routine' && failsReplication(each, incident))],
  ] as const
  return candidates.flatMap(([link, each]) => (each ? { ...each, link } : []))[0]
}

/** True if a peer's lines of that time name the member. Only then is the peer's error about the member's start. */
export function namesMember({ member: peer, line }: Novel, { name, host }: Member): boolean {
  const names = [name, host?.replace(/^.*@|:\d+$/g, '')]
  return between(peer.lines, line.atMs - slackMs, line.atMs + slackMs).some(({ message }) =>
    message.split(/[^\w.-]+/).some((word) => names.includes(word)),
  )
}
