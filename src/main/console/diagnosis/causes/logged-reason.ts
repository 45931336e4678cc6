/** Finds the reason of a failure in log files, where no poll ties a line to a symptom. Pure. */
import { LOG_FILES_CLUSTER_ID } from '#contract/log-files'
import { errorFieldsOf } from '#core/evidence'
import { causeByKind, FAULTS, OUTCOMES, START_FAILURES, type LoggedKind } from '#core/observe/causes'
import { endsFault, runAt } from '../runs'
import { TIMING } from './capture'
import { between, cause, kindOf, noCause, type Case, type Finding, type Member } from './finding'
import { isError, isOfClient, isOwn, wasOutlived, type Line } from './lines'
import { COMMON_ERRORS, NETWORK_KINDS, systemErrorOf } from './system-errors'

interface Reason {
  readonly kind: LoggedKind
  readonly line: Line
  readonly member: Member
}

const REASONS: readonly LoggedKind[] = [
  ...START_FAILURES,
  ...FAULTS.flatMap(({ kind }) => (kind === 'switchover' ? [] : kind)),
  ...COMMON_ERRORS,
]
/** They tell that a process has failed, but not why. */
const BARE_FAILURES = ['crashed', 'exited', 'start-failed']
/** A server reports these as an error in the setting that names the file or the host. */
const UNUSABLE_VALUES: readonly LoggedKind[] = ['no-permission', 'dns-failure']
const OF_PEER = /\b(?:peer|prober|heartbeat)\b/i
const NO_CONNECTION = /connection refused|no route to host|network is unreachable|i\/o timeout|connection timed out/i

export function failsToConnect(line: Line, { lines }: Member): boolean {
  const isRefused = [line.message, ...errorFieldsOf(line)].some((text) => NO_CONNECTION.test(text))
  if (line.kind !== 'peer-lost') return line.kind === null && isRefused && OF_PEER.test(line.message)
  return isRefused || !!line.isOfSource || (!!line.isTimeout && lines.some(({ kind }) => kind === 'quorum-lost'))
}

function kindOfReason(line: Line, member: Member): LoggedKind | undefined {
  if (!isOwn(line) || line.isDetail) return undefined
  const named = REASONS.find((kind) => kind === line.kind)
  if (isOfClient(line) || (named && !OUTCOMES.includes(named))) return named
  const error = systemErrorOf(line)
  // Healthy servers mention missing files, and anybody can fail a handshake.
  const isAboutPeer = line.kind !== null || OF_PEER.test(line.message)
  if (error && (isError(line) || (NETWORK_KINDS.includes(error) && isAboutPeer))) return error
  return named ?? (failsToConnect(line, member) ? 'peer-unreachable' : undefined)
}

/** A later line of the member shows that the fault has passed. */
const isOver = ({ kind, line, member: { lines } }: Reason): boolean =>
  lines.slice(lines.indexOf(line)).some((each) => endsFault(each, kind))

/** What a member merely warns of does not end its process. */
const mayBeFatal = ({ kind, line, member }: Reason): boolean =>
  kind !== 'peer-unreachable' &&
  !wasOutlived(line, runAt(member, line.atMs)?.lines ?? []) &&
  (isError(line) || line.severity === null || !!causeByKind(kind)?.prevents || line === member.lines.at(-1))

/** Lower ranks say more: a fault before what it has made fail, and an error before a warning. */
const rankOf = ({ kind, line }: Reason): number =>
  2 * (1 + [...OUTCOMES, 'peer-unreachable'].indexOf(kind)) + (isError(line) ? 0 : 1)

function reasonsOf(member: Member, fromMs: number, untilMs: number): Reason[] {
  return between(member.lines, fromMs, untilMs).flatMap((line) => {
    const kind = kindOfReason(line, member)
    return kind ? { kind, line, member } : []
  })
}

/** Returns the findings, led by the line that says most, unless they have a specific cause already. */
export function withLoggedReason(found: readonly Finding[], members: readonly Member[], incident: Case): Finding[] {
  const root = found.find(({ isCause }) => isCause)
  const rootKind = root && kindOf(root)
  const isBare = rootKind === undefined || [...BARE_FAILURES, ...OUTCOMES, 'bad-setting'].includes(rootKind)
  if (incident.clusterId !== LOG_FILES_CLUSTER_ID || !isBare) return [...found]
  const hasFailed = (member: Member): boolean =>
    found.some((each) => each.member === member && BARE_FAILURES.includes(kindOf(each)))
  const [fromMs, untilMs] =
    root && (rootKind === 'crashed' || rootKind === 'bad-setting')
      ? [root.atMs - TIMING.togetherMs, root.atMs + TIMING.slackMs]
      : [incident.sinceMs - TIMING.togetherMs, incident.untilMs ?? Infinity]
  const [best] = members
    .filter((member) => hasFailed(member) || (incident.isFromFiles && incident.nodeIds.includes(member.nodeId)))
    .flatMap((member) => reasonsOf(member, fromMs, untilMs))
    .filter((each) => rootKind !== 'bad-setting' || UNUSABLE_VALUES.includes(each.kind))
    .filter((each) => (hasFailed(each.member) ? mayBeFatal(each) : !isOver(each)))
    .sort((one, other) => rankOf(one) - rankOf(other) || one.line.atMs - other.line.atMs)
  if (best === undefined || best.kind === rootKind) return [...found]
  const { kind, line, member } = best
  const reason = { ...cause(kind, member, line.atMs, line), ...(line.by && { parameters: { program: line.by } }) }
  if (kind !== 'peer-unreachable') return [reason, ...found.map(noCause)]
  // The peer may be down or cut off, and only its own log can say why.
  return [...found.filter((each) => each.key !== 'peer-lost' || each.member !== member), noCause(reason)]
}
