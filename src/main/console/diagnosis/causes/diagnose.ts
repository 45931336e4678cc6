/** Joins the findings about all members into one chain. A pure function of the capture, so that it can be replayed. */
import { isDeepStrictEqual } from 'node:util'
import type { CauseLink, Diagnosis, UnreadSource } from '#contract/diagnosis'
import { CONSEQUENCES, type CauseTable } from '../../engines/cause-table'
import { TIMING, type Capture } from './capture'
import { explainFailure } from './failure'
import { findFault, findLock, shows } from './faults'
import { between, cause, firstOf, noCause, type Finding, type Member } from './finding'
import { isError, isOwn, recognise, shapeOf, type Line } from './lines'
import { findPartition } from './partition'

/** By engine. */
export type Tables = ReadonlyMap<string, CauseTable | undefined>

const { slackMs, togetherMs, shutdownMs, faultMs } = TIMING
const SHOWN = { linksMax: 12, linesMax: 4, errorsMax: 10 } as const

const byTime = (one: { atMs: number }, other: { atMs: number }): number => one.atMs - other.atMs
const hasCause = (findings: readonly Finding[]): boolean => findings.some(({ isCause }) => isCause)

const membersOf = ({ members }: Capture, tables: Tables): Member[] =>
  members.map((member) => {
    const table = tables.get(member.engine)
    return { ...member, table, lines: member.lines.map((line) => recognise(line, table)) }
  })

/** Returns why the members of one cluster failed. */
function explainCluster(members: readonly Member[], capture: Capture): Finding[] {
  const { sinceMs, nodeIds, codes } = capture
  const isNamed = ({ nodeId }: Member): boolean => nodeIds.includes(nodeId)
  const isAboutFailure = shows({ codes: codes.slice(0, 1) }, 'down') && members.some(isNamed)
  const isDisruption = shows(capture, 'down', 'leadership', 'store', 'writes', 'replication', 'network')
  const locks = isAboutFailure ? [] : members.flatMap((member) => findLock(member, capture) ?? [])
  const isLockQueue = locks.length > 0 && !shows(capture, 'leadership', 'store', 'network')
  const isSuspect = (member: Member): boolean => {
    if (isNamed(member)) return true
    // One member's failure does not explain another's, and an earlier one has an incident of its own.
    if (isAboutFailure || (member.downtime?.downAtMs ?? Infinity) < sinceMs - shutdownMs) return false
    return member.wasLeader || (!isLockQueue && (nodeIds.length === 0 || shows(capture, 'leadership', 'writes')))
  }
  const findings = members.filter(isSuspect).flatMap((member) => {
    const failure = isDisruption ? explainFailure(member, capture) : []
    const failedAtMs = failure[0]?.atMs ?? Infinity
    if (hasCause(failure) && failedAtMs <= sinceMs + slackMs) return failure
    // A warning about a disk comes long before it is full.
    const untilMs = shows({ codes: codes.slice(0, 1) }, 'disk') ? Infinity : sinceMs + shutdownMs
    const fault = findFault(member, capture, Math.min(failedAtMs, untilMs))
    // A much later failure is a consequence, or somebody's remedy.
    const isLate = fault !== undefined || (!isAboutFailure && failedAtMs > sinceMs + togetherMs)
    return [...(fault ? [fault] : []), ...(isLate ? failure.map(noCause) : failure)]
  })
  // These also follow from other faults, or merely accompany them.
  const isWeak = ({ key }: Finding): boolean => ['slow-disk', 'connection-limit', 'store-lost'].includes(key)
  const strong = findings.filter((each) => !isWeak(each)).sort(byTime)
  if (hasCause(strong)) return strong
  const down = members.filter((each) => each.downtime !== null && isSuspect(each))
  const hasEnded = strong.some(({ atMs }) => atMs <= sinceMs + togetherMs)
  const partition = isDisruption && !hasEnded && !isLockQueue ? findPartition(members, capture) : undefined
  // A partition between others does not explain why a member is silent.
  if (partition && (!isAboutFailure || members.some((each) => isNamed(each) && each.host === partition.member.host)))
    return [partition, ...strong]
  const silent = down.flatMap((member) =>
    member.downtime &&
    member.downtime.refusedAtMs !== member.downtime.downAtMs &&
    (member.hostSilentAtMs ?? Infinity) <= member.downtime.untilMs
      ? noCause(cause('host-silent', member, member.downtime.downAtMs))
      : [],
  )
  return [...locks, ...(hasEnded ? strong : findings.sort(byTime)), ...silent]
}

function consequencesOf(members: readonly Member[], fromMs: number, { sinceMs }: Capture): Finding[] {
  return (['store-lost', ...CONSEQUENCES] as const)
    .flatMap((kind) =>
      members.flatMap((member): Finding[] => {
        const untilMs = kind === 'promoted' || kind === 'recovery' ? Infinity : sinceMs + faultMs
        const found = firstOf([kind], member, between(member.lines, fromMs, untilMs))
        if (found === undefined || (kind === 'peer-lost' && member.downtime !== null)) return []
        const key = found.parameters && (kind === 'demoted' || kind === 'promoted') ? (`${kind}.by` as const) : kind
        return [{ ...noCause(found), key }]
      }),
    )
    .sort(byTime)
}

/** Returns the ids of the first line of each shape. */
function distinctIds(lines: readonly Line[], countMax: number): string[] {
  const groups = Map.groupBy(lines, (line) => `${line.nodeId} ${shapeOf(line)}`)
  return [...groups.values()].slice(0, countMax).flatMap(([first]) => first?.id ?? [])
}

/** Equal findings about several members make one link. */
function linksOf(findings: readonly Finding[]): CauseLink[] {
  const groups = Map.groupBy(findings, ({ key, member, parameters }) =>
    JSON.stringify([key, member.clusterId, parameters, key.startsWith('promoted') && member.nodeId]),
  )
  return [...groups.values()].flatMap((group) =>
    group.slice(0, 1).map(({ key, atMs, member, parameters }) => {
      const members = [...new Set(group.map((each) => each.member))]
      const lines = group
        .flatMap((each) => each.lines)
        .sort((one, other) => Number(one.isDetail ?? 0) - Number(other.isDetail ?? 0) || byTime(one, other))
      return {
        kind: key.replace(/\..*/, ''),
        isCause: hasCause(group),
        atMs: Math.round(atMs),
        clusterId: member.clusterId,
        nodeIds: members.map(({ nodeId }) => nodeId),
        sentence: {
          key: `diagnosis.${key}`,
          parameters: {
            names: members
              .map(({ name }) => name)
              .sort()
              .join(', '),
            ...parameters,
          },
        },
        lineIds: distinctIds(lines, SHOWN.linesMax),
      }
    }),
  )
}

function unreadOf({ members }: Capture): UnreadSource[] {
  const all = members.flatMap(({ clusterId, name, unread }) =>
    unread.map((each) => ({ name, source: { clusterId, ...each } })),
  )
  return [...Map.groupBy(all, ({ source }) => JSON.stringify({ ...source, localized: undefined })).values()].flatMap(
    (group) =>
      group.slice(0, 1).map(({ source }) => ({ ...source, members: [...new Set(group.map(({ name }) => name))] })),
  )
}

export function diagnose(capture: Capture, tables: Tables): Diagnosis {
  const { sinceMs, earliestMs, lostStores } = capture
  const members = membersOf(capture, tables)
  const inCluster = (id: string): Member[] => members.filter(({ clusterId }) => clusterId === id)
  const own = explainCluster(inCluster(capture.clusterId), capture)
  const ownCause = own.find(({ isCause }) => isCause)
  const dependents = members.filter(({ clusterId }) => lostStores.every((store) => store.clusterId !== clusterId))
  // The failure of a host is one incident for all its clusters.
  const neighbours = members.filter(
    ({ clusterId, host, downtime }) =>
      clusterId !== capture.clusterId &&
      host !== null &&
      host === ownCause?.member.host &&
      Math.abs((downtime?.downAtMs ?? 0) - sinceMs) <= togetherMs,
  )
  const causes = [...own, ...neighbours.flatMap((member) => explainFailure(member, capture))]
  for (const { clusterId, name, atMs } of lostStores) {
    const [member] = inCluster(clusterId)
    if (member === undefined) continue
    const lost = { ...cause('store-down', member, atMs), parameters: { store: name } }
    if (clusterId === capture.clusterId) causes.push(lost)
    else if (ownCause ? ownCause.key === 'store-lost' : capture.codes[0] === 'dependency-down')
      causes.unshift(
        ...explainCluster(inCluster(clusterId), { ...capture, sinceMs: atMs, nodeIds: [], codes: ['quorum-lost'] }),
        lost,
      )
  }
  const failedAtMs = causes.map(({ atMs, key, member }) =>
    key.startsWith('partition') ? atMs - togetherMs : Math.min(atMs, member.downtime?.upAtMs ?? Infinity),
  )
  const fromMs = Math.max(earliestMs, Math.min(sinceMs, ...failedAtMs) - slackMs)
  // That its peers lost a failed member says nothing new.
  const isExplained = hasCause(causes)
  const affected = lostStores.length > 0 ? dependents : inCluster(capture.clusterId)
  // A member that is cut off cannot win an election, so it won before.
  const isEarlier = ({ key, member, atMs }: Finding): boolean =>
    key.startsWith('promoted') && atMs < sinceMs && member === ownCause?.member && ownCause.key.startsWith('partition')
  const consequences = shows(capture, 'down', 'leadership', 'store', 'replication', 'network')
    ? consequencesOf(affected, fromMs, capture).filter(
        (each) => !isEarlier(each) && (!isExplained || each.key !== 'peer-lost'),
      )
    : []
  const links = [...(capture.earlier ?? []), ...linksOf([...causes, ...consequences])]
  // An earlier cause that recurs is listed once.
  const isRepeated = ({ sentence }: CauseLink, at: number): boolean =>
    at < (capture.earlier?.length ?? 0) &&
    links.slice(at + 1).some((each) => isDeepStrictEqual(each.sentence, sentence))
  return {
    chain: links.filter((link, at) => !isRepeated(link, at)).slice(0, SHOWN.linksMax),
    unread: unreadOf(capture),
    savedLines: members.reduce((sum, { lines }) => sum + lines.length, 0),
  }
}

/** Returns the ids of the errors around the incident that the chain does not account for, the failed members' first. */
export function unrecognisedIds(capture: Capture, tables: Tables, { chain }: Diagnosis): string[] {
  // No failed statement explains a lock queue, and a busy server logs many.
  const isLockQueue = chain.length > 0 && chain.every(({ kind }) => kind === 'lock')
  const errors = membersOf(capture, tables).flatMap(({ lines, downtime }) =>
    between(lines, capture.sinceMs - shutdownMs, Infinity)
      // What a process prints when it cannot start often has no severity.
      .filter((line) => isError(line) || (downtime?.isOver === false && line.isTimeEstimated && line.severity === null))
      .filter(({ kind }) => kind !== 'routine' && kind !== 'peer-lost' && !chain.some((link) => link.kind === kind))
      .filter((line) => !isLockQueue || line.severity === 'fatal' || line.kind !== null || !isOwn(line))
      .map((line) => ({ line, rank: 2 * Number(downtime === null) + Number(line.severity !== 'fatal') })),
  )
  return distinctIds(
    errors.sort((one, other) => one.rank - other.rank).map(({ line }) => line),
    SHOWN.errorsMax,
  )
}
