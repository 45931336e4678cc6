/** Joins the findings about all members into one chain. A pure function of the capture, so that it can be replayed. */
import { isDeepStrictEqual } from 'node:util'
import type { CauseLink, Diagnosis, UnreadSource } from '#contract/diagnosis'
import { templateOf } from '#core/evidence'
import { causeByKind, CONSEQUENCES } from '#core/observe/causes'
import type { CauseTable } from '../../engines/cause-table'
import { TIMING, type Capture } from './capture'
import { changesIn } from './changes'
import { explainCluster } from './cluster'
import { copiedIdsOf, spanAfter } from './copies'
import { entryOfCounter } from './counters'
import { withoutEndedStops } from './ended-stops'
import { failedStartOf } from './failure'
import { shows } from './faults'
import {
  between,
  byTime,
  cause,
  firstOf,
  hasCause,
  kindOf,
  noCause,
  observed,
  type Case,
  type Finding,
  type Member,
} from './finding'
import { uncomparedOf, withFormation } from './formation/explain'
import { recognise, type Line } from './lines'
import { withLoggedReason } from './logged-reason'
import { isPresent } from './presence'
import { quotationsOf, type Quoted } from './quotations'
import { linkOf } from './sentence'
import { symptomsOf } from './symptoms'
import { COMMON_ERRORS, NETWORK_KINDS, systemErrorOf } from './system-errors'

/** By engine. */
export type Tables = ReadonlyMap<string, CauseTable | undefined>

const { slackMs, togetherMs, faultMs, restartMs } = TIMING
const SHOWN = { linksMax: 12, linesMax: 4 } as const

/** A member keeps only the lines that it wrote, and not those that came with a copy of a peer's data. */
function membersOf({ members }: Capture, tables: Tables): Member[] {
  const copiedIds = new Set(
    [...Map.groupBy(members, ({ clusterId }) => clusterId).values()].flatMap((peers) => {
      const logs = peers.map(({ lines }) => lines)
      return [...copiedIdsOf(logs, tables.get(peers[0]?.engine ?? ''))]
    }),
  )
  return members.map((member) => {
    const table = tables.get(member.engine)
    const copies = member.lines.filter(({ id }) => copiedIds.has(id))
    const logged = member.lines.flatMap((line) => (copiedIds.has(line.id) ? [] : recognise(line, table)))
    const counted = (member.counters ?? []).map((each) => ({
      ...entryOfCounter(member, each),
      kind: each.kind,
      isCounter: true as const,
    }))
    return { ...member, table, logSpan: spanAfter(copies, member.logSpan), lines: [...logged, ...counted].sort(byTime) }
  })
}

const caseOf = (capture: Capture): Case => ({
  ...capture,
  symptoms: symptomsOf(capture.codes),
  isAboutMember: symptomsOf(capture.codes.slice(0, 1)).includes('down'),
})

/** What a store's own alerts would show. */
const LOST_STORE = { nodeIds: [], symptoms: ['leadership', 'writes', 'quota'], isAboutMember: false } as const

/** The first start from a base backup logs a recovery too, although nothing has crashed. */
const startsFromBackup = ({ kind, atMs }: Line, { lines }: Member): boolean =>
  kind === 'recovery' && between(lines, atMs, atMs + togetherMs).some(({ clears }) => clears === 'recovery')

function consequencesOf(members: readonly Member[], fromMs: number, lastCauseAtMs: number): Finding[] {
  return (['store-lost', ...CONSEQUENCES] as const)
    .flatMap((kind) =>
      members.flatMap((member): Finding[] => {
        const untilMs = kind === 'promoted' || kind === 'recovery' ? Infinity : lastCauseAtMs + faultMs
        const lines = between(member.lines, fromMs, untilMs).filter((line) => !startsFromBackup(line, member))
        const found = firstOf([kind], member, lines)
        if (found === undefined || (kind === 'peer-lost' && member.downtime !== null)) return []
        const key = found.parameters && (kind === 'demoted' || kind === 'promoted') ? (`${kind}.by` as const) : kind
        return [{ ...noCause(found), key }]
      }),
    )
    .sort(byTime)
}

/** Returns the ids of the first line of each template. */
function distinctIds(lines: readonly Line[], countMax: number): string[] {
  const groups = Map.groupBy(lines, (line) => `${line.nodeId} ${templateOf(line)}`)
  return [...groups.values()].slice(0, countMax).flatMap(([first]) => first?.id ?? [])
}

/** Equal findings about several members make one link. */
function linksOf(findings: readonly Finding[]): CauseLink[] {
  const groups = Map.groupBy(findings, ({ key, member, parameters }) =>
    JSON.stringify([key, member.clusterId, parameters, key.startsWith('promoted') && member.nodeId]),
  )
  return [...groups.values()].flatMap((group) =>
    group.slice(0, 1).map((first) => {
      const presence = group.filter(({ isCause }) => isCause).map(isPresent)
      const isKnown = presence.includes(true) || (presence.length > 0 && !presence.includes(undefined))
      const members = [...new Set(group.map((each) => each.member))]
      const lines = group
        .flatMap((each) => each.lines)
        .sort((one, other) => Number(one.isDetail ?? 0) - Number(other.isDetail ?? 0) || byTime(one, other))
      const observations = group.flatMap((each) => each.observations).slice(0, SHOWN.linesMax)
      return {
        ...linkOf(first, members),
        isCause: hasCause(group),
        ...(isKnown && { isPresent: presence.includes(true) }),
        lineIds: distinctIds(lines, SHOWN.linesMax),
        ...(observations.length > 0 && { observations }),
      }
    }),
  )
}

export function unreadOf({ members }: Pick<Capture, 'members'>): UnreadSource[] {
  const all = members.flatMap(({ clusterId, name, unread }) =>
    unread.map((each) => ({ name, source: { clusterId, ...each } })),
  )
  return [...Map.groupBy(all, ({ source }) => JSON.stringify({ ...source, localized: undefined })).values()].flatMap(
    (group) =>
      group.slice(0, 1).map(({ source }) => ({ ...source, members: [...new Set(group.map(({ name }) => name))] })),
  )
}

/** Names a common system error in a quotation that is linked to the symptom. */
function quotedCause([decisive]: readonly Quoted[]): Finding[] {
  const kind = decisive && decisive.link !== 'clients' && systemErrorOf(decisive.line)
  if (!kind || !COMMON_ERRORS.includes(kind)) return []
  const { member, line, link } = decisive
  return link !== 'replicas' || NETWORK_KINDS.includes(kind) ? [cause(kind, member, line.atMs, line)] : []
}

/** Returns the failed starts of the incident's members that no finding states yet. */
function failedStartsOf(members: readonly Member[], findings: readonly Finding[], incident: Case): Finding[] {
  const { nodeIds, alertedNodeIds = [], untilMs } = incident
  return members.flatMap((member) => {
    const kinds = findings.filter((each) => each.member === member).map(kindOf)
    const isInvolved = kinds.length > 0 || [...nodeIds, ...alertedNodeIds].includes(member.nodeId)
    const isStated = kinds.some((kind) => kind === 'start-failed' || causeByKind(kind)?.prevents === 'start')
    const start = isInvolved && !isStated ? failedStartOf(member, incident) : undefined
    return start && start.finding.atMs <= (untilMs ?? Infinity) ? start.finding : []
  })
}

/** Returns the members that are down after a start whose failure no finding explains. What ended them does not. */
function unexplainedStartsIn(findings: readonly Finding[]): Member[] {
  const isExplained = (member: Member): boolean =>
    findings.some((each) => each.member === member && each.isCause && !causeByKind(kindOf(each))?.ending)
  return findings.flatMap(({ key, member }) =>
    key === 'start-failed' && member.downtime?.isOver === false && !isExplained(member) ? member : [],
  )
}

/** A shutdown that has just ended may be half of a restart, whose failure would be the cause. */
const mayRestart = ({ key, lines, member: { downtime, readAtMs } }: Finding): boolean =>
  key === 'stopped' && downtime?.isOver === false && (readAtMs ?? Infinity) < (lines.at(-1)?.atMs ?? 0) + restartMs

/** A store explains no leader that has gone down, and no stop that began after its own had ended. */
function covers({ untilMs = Infinity }: Capture['lostStores'][number], capture: Capture): boolean {
  const { clusterId, members, sinceMs, failingSinceMs } = capture
  const isLeaderDown = members.some(
    (each) =>
      each.clusterId === clusterId && each.wasLeader && (each.downtime?.downAtMs ?? Infinity) <= sinceMs + togetherMs,
  )
  return !isLeaderDown && untilMs >= Math.min(sinceMs, failingSinceMs ?? Infinity) - slackMs
}

export function diagnose(capture: Capture, tables: Tables, willReadAgain = false): Diagnosis {
  const { sinceMs, earliestMs } = capture
  const lostStores = capture.lostStores.filter((store) => covers(store, capture))
  const [members, incident] = [membersOf(capture, tables), caseOf(capture)]
  const inCluster = (id: string): Member[] => members.filter(({ clusterId }) => clusterId === id)
  const logged = withLoggedReason(explainCluster(inCluster(capture.clusterId), incident), members, incident)
  const found = withoutEndedStops(withFormation(logged, inCluster(capture.clusterId), capture))
  const unstarted = unexplainedStartsIn(found)
  const isOpen = (member: Member): boolean => !hasCause(found) || unstarted.includes(member)
  const quoted = members.some(isOpen) ? quotationsOf(inCluster(capture.clusterId), incident) : []
  const quotations = quoted.filter(({ link, member }) => link !== undefined && isOpen(member))
  const causes = [...found, ...(lostStores.length > 0 ? [] : quotedCause(quotations))]
  const ownCause = causes.find(({ isCause }) => isCause)
  for (const { clusterId, name, atMs, isOver } of lostStores) {
    const [member] = inCluster(clusterId)
    if (member === undefined) continue
    const parameters = { store: name }
    const refusal = observed('no-writes', member, atMs, parameters)
    const lost = { ...cause('store-down', member, atMs, refusal), isPresent: !isOver, parameters }
    if (ownCause ? ownCause.key === 'store-lost' : capture.codes.includes('dependency-down'))
      causes.unshift(...explainCluster(inCluster(clusterId), { ...capture, ...LOST_STORE, sinceMs: atMs }), lost)
  }
  const failedAtMs = causes.map(({ atMs, key, member }) =>
    key.startsWith('partition') ? atMs - togetherMs : Math.min(atMs, member.downtime?.upAtMs ?? Infinity),
  )
  const fromMs = Math.max(capture.isOnsetUnseen ? 0 : earliestMs, Math.min(sinceMs, ...failedAtMs) - slackMs)
  // That its peers lost a failed member says nothing new.
  const isExplained = hasCause(causes)
  // A member that is cut off cannot win an election, so it won before.
  const isEarlier = ({ key, member, atMs }: Finding): boolean =>
    key.startsWith('promoted') && atMs < sinceMs && member === ownCause?.member && ownCause.key.startsWith('partition')
  const consequences = shows(incident, 'down', 'leadership', 'store', 'replication', 'network')
    ? consequencesOf(inCluster(capture.clusterId), fromMs, Math.max(sinceMs, ...failedAtMs)).filter(
        (each) => !isEarlier(each) && (!isExplained || each.key !== 'peer-lost'),
      )
    : []
  const settled = causes.map((each) => (willReadAgain && mayRestart(each) ? noCause(each) : each))
  const failedStarts = failedStartsOf(inCluster(capture.clusterId), causes, incident)
  const links = [...(capture.earlier ?? []), ...linksOf([...settled, ...failedStarts, ...consequences])]
  const isUnexplained = (member: Member): boolean => !isExplained || unexplainedStartsIn(causes).includes(member)
  const quotedNodeIds = quotations.flatMap(({ link, member }) =>
    (link === 'start' || link === 'end') && isUnexplained(member) ? member.nodeId : [],
  )
  // An earlier cause that recurs is listed once.
  const isRepeated = ({ sentence }: CauseLink, at: number): boolean =>
    at < (capture.earlier?.length ?? 0) &&
    links.slice(at + 1).some((each) => isDeepStrictEqual(each.sentence, sentence))
  return {
    chain: links.filter((link, at) => !isRepeated(link, at)).slice(0, SHOWN.linksMax),
    unread: [...unreadOf(capture), ...uncomparedOf(capture)],
    ...(quotedNodeIds.length > 0 && { quotedNodeIds: [...new Set(quotedNodeIds)] }),
    ...changesIn(members, incident, found, quotations),
    // The kernel's are there even if no log of a member is known.
    savedLines: capture.members.flatMap(({ lines }) => lines).filter(({ source }) => source !== 'kernel').length,
  }
}

/** Returns the messages that the incident quotes. */
export const quotationsIn = (capture: Capture, tables: Tables): Quoted[] =>
  quotationsOf(membersOf(capture, tables), caseOf(capture))
