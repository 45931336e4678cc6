/** Reads each member's log, and tells whether that is the one to which its server writes now. */
import type { LogExcerpt, LogQuery } from '#contract/logs'
import { joined, t, textOf, type Translations } from '#core/base'
import type { NodeObservation } from '#core/observation'
import { shellQuote } from '#main/ssh/shell'
import { isSameSeries } from '../diagnosis/logs/host-script'
import type { Attachment } from '../engines/attach/attachment'
import type { HostedMember } from '../hosts/member-hosts'
import type { Needs } from './session'

const TIMEOUT_MS = 15_000
/** A server logs before it counts as started, and its clock may be ahead. */
const START_SLACK_MS = 600_000
const ENTRIES = 200
/** These also log about a server whose own log is elsewhere. */
const SUPERVISORS = ['kernel', 'systemd', 'runtime']

export type ReadLog = (query: Pick<LogQuery, 'sinceMs' | 'anyOf'>) => Promise<LogExcerpt>

/** What a server serves itself ends with it. */
const isLasting = (kind: string): boolean => kind !== 'kernel' && kind !== 'engine'

/**
 * Null if the log was read. `movedLog` are the phrases with which a log says that it continues elsewhere. `logInstead`
 * returns the log of the member's process, unless that is among the given files.
 */
export async function whyLogUnread(
  read: ReadLog,
  { startedAtMs = 0 }: Pick<NodeObservation, 'startedAtMs'>,
  movedLog: readonly string[],
  logInstead: (files: readonly string[]) => Promise<string | undefined>,
): Promise<Translations | null> {
  const sinceMs = Math.max(0, startedAtMs - START_SLACK_MS)
  const excerpt = await read({ sinceMs })
  const sources = excerpt.sources.filter(({ kind }) => isLasting(kind))
  const problem = sources.find((each) => each.problem !== null)?.problem
  if (problem) return joined(textOf(problem, 'message'), textOf(problem, 'hint'))
  if (sources.some(({ isCurrent }) => isCurrent)) return null
  const isInFiles = sources.length > 0 && sources.every(({ kind }) => kind === 'file')
  const other = isInFiles ? await logInstead(sources.map(({ name }) => name)) : undefined
  if (other !== undefined) return t`Its process logs to ${other}. Put that file in its host access settings.`
  const entries = excerpt.entries.filter(({ source, program }) => isLasting(source) && !SUPERVISORS.includes(program))
  if (entries.length === 0)
    return t`Its known logs have no entry since it started. Add its current log to its host access settings.`
  const isNotice = ({ message }: { readonly message: string }): boolean =>
    movedLog.some((phrase) => message.toLowerCase().startsWith(phrase))
  const notice = movedLog.length > 0 ? (await read({ sinceMs, anyOf: movedLog })).entries.findLast(isNotice) : undefined
  if (notice === undefined) return null
  // A manager, such as Patroni, goes on writing to the log that its server has left.
  return entries.some((each) => each.program === notice.program && each.atMs >= notice.atMs && !isNotice(each))
    ? null
    : t`Its log only says that logging has moved. Let the SSH user read its data directory, or add its current log to its host access settings.`
}

/** For a server that does not name its log. Undefined also if its process does not show one. */
async function logOfProcess(
  { hosts }: Pick<Needs, 'hosts'>,
  member: HostedMember,
  files: readonly string[],
): Promise<string | undefined> {
  if (member.service.daemon !== undefined) return undefined
  const configFile = hosts.reported.of(member.clusterId, member.nodeId)?.configFile ?? member.service.configFile
  const examined = await hosts.processes.examine(member, { configFile })
  const own = (examined.ok ? examined.value.layout?.fields.logFiles : undefined) ?? []
  if (own.length === 0 || own.some((each) => files.some((file) => isSameSeries(each, file)))) return undefined
  const links = own.flatMap((each) => files.map((file) => `[ ${shellQuote(each)} -ef ${shellQuote(file)} ]`))
  const compared = await hosts.members.read(member.service, `${links.join(' || ')} || echo other`)
  return compared.ok && /^other$/m.test(compared.value.output) ? own[0] : undefined
}

/** By member id. Each running member is first asked where it logs. */
export async function unreadLogs(
  { hosts, diagnosis }: Needs,
  { info, engine, observed }: Attachment,
  memberIds: readonly string[],
): Promise<{ readonly memberId: string; readonly reason: Translations }[]> {
  const movedLog = (await engine.loadOperations?.())?.OPERATIONS.facts?.movedLog ?? []
  const { observations } = observed.moment()
  const checks = memberIds.map(async (nodeId) => {
    const [report, service] = [
      observations.find((each) => each.nodeId === nodeId),
      hosts.members.serviceOf(info.id, nodeId),
    ]
    if (report && service) await hosts.reported.ask(report)
    const read: ReadLog = (query) =>
      diagnosis.logs.read(
        { ...query, clusterId: info.id, nodeId, limit: ENTRIES, skipsKernel: true },
        AbortSignal.timeout(TIMEOUT_MS),
      )
    const reason = await hosts.processes.inTurn(service?.host ?? nodeId, () =>
      whyLogUnread(read, report ?? {}, movedLog, async (files) =>
        service ? logOfProcess({ hosts }, { clusterId: info.id, nodeId, service }, files) : undefined,
      ),
    )
    return reason ? [{ memberId: nodeId, reason }] : []
  })
  return (await Promise.all(checks)).flat()
}
