/**
 * What its entry points add to a cluster's state. Like the errors of clients, this is laid over the finished
 * derivation, so that it moves no traffic and blocks no repair.
 */
import { textOf } from '../base'
import { isEntryFault, type ClusterMoment, type EntryReport } from '../observation'
import { ownWritesOf } from './client-writes'
import { soleLeaderOf } from './groups'
import { message } from './message-builders'
import { joinMessages } from './summary'
import type { ClusterDerivation, HealthIssue, LocalizedMessage } from './types'

export const ENTRY_FAILING = 'entry-failing'

export const probesEntries = (engine?: { readonly sharedRules?: readonly string[] | undefined } | null): boolean =>
  engine?.sharedRules?.includes(ENTRY_FAILING) === true

/** Says what the last probe has found, without naming the entry point. */
export function entryStateMessage(report: EntryReport, derived: ClusterDerivation): LocalizedMessage {
  const { to, result, memberId, latencyMs = 0, queue, canary } = report
  const nameOf = (nodeId?: string | null): string | undefined =>
    derived.topology.nodes.find(({ id }) => id === nodeId)?.name
  const [name, leader] = [nameOf(memberId), nameOf(soleLeaderOf(derived))]
  if (queue) return message('entry.queue', queue)
  if (canary === 'blocked' || canary === 'failed') return message(`entry.canary-${canary}`, { name: name ?? '' })
  if (result === 'wrong-member' && to === 'primary' && name && leader && name !== leader)
    return message('entry.not-leader', { name, leader })
  if (result === 'right' || result === 'wrong-member' || result === 'read-only')
    return message(`entry.${result}${name === undefined ? '.unnamed' : ''}`, { name: name ?? '', latencyMs })
  return message(`entry.${result}`, { error: textOf(report, 'error') ?? '' })
}

const keyOf = ({ name }: EntryReport): string => `${ENTRY_FAILING}:${name}`

/** Returns the keys of the issues that may still hold, although the state of the cluster or the probe hides them. */
export const unprovenEntryKeys = ({ entryPoints = [] }: ClusterDerivation): string[] =>
  entryPoints.filter(({ result }) => result !== 'right').map(keyOf)

function issueOf(report: EntryReport, derived: ClusterDerivation): HealthIssue {
  const { address, to, result, sinceMs, rightAtMs, queue } = report
  const { key: stateKey, ...state } = entryStateMessage(report, derived)
  // Readers that reach the primary still get their answers.
  const stopsClients = to === 'primary' || result !== 'wrong-member'
  const topic = queue ? 'queue' : result
  return {
    key: keyOf(report),
    code: ENTRY_FAILING,
    severity: stopsClients && rightAtMs !== undefined ? 'critical' : 'warning',
    clusterId: derived.clusterId,
    by: [],
    sentence: { ...state, key: 'issue.entry', parameters: { ...state.parameters, address, stateKey } },
    cause: `cause.entry.${topic}`,
    advice: `advice.entry.${topic}`,
    ...(to === 'primary' && { clientsFailSinceMs: sinceMs }),
  }
}

/** A pool that is full stops its own clients alone, and the probe has another. */
function withUnreadPools(derived: ClusterDerivation, reports: readonly EntryReport[]): ClusterDerivation {
  const unread = reports.find(({ to, arePoolsRead }) => to === 'primary' && arePoolsRead === false)
  if (!unread || derived.sentence.key !== 'writes.silent') return derived
  const note = message('entry.pools-unread', { address: unread.address })
  return { ...derived, sentence: joinMessages(derived.sentence, note) }
}

export function withEntryPoints(derived: ClusterDerivation, { observations }: ClusterMoment): ClusterDerivation {
  if (!observations.some(({ entryPoints }) => entryPoints)) return derived
  const { entryPoints } = observations.reduce((latest, each) => (each.atMs > latest.atMs ? each : latest))
  if (entryPoints === undefined) return derived
  const [known, ownWrites] = [{ ...derived, entryPoints }, ownWritesOf(derived)]
  // A fault of the cluster explains its entry points.
  if (ownWrites === 'refused' || ownWrites === 'unknown') return known
  const failing = entryPoints.filter(({ result }) => isEntryFault(result))
  if (failing.length === 0) return withUnreadPools(known, entryPoints)
  const issues = failing.map((each) => issueOf(each, derived))
  const [faults, { rest = [], ...headline }] = [issues.map(({ sentence }) => sentence), derived.sentence]
  const stopped = failing.find(({ to }) => to === 'primary')
  const isUrgent = derived.need === 'needs-you' || issues.some(({ severity }) => severity === 'critical')
  return {
    ...known,
    ...(stopped && { writes: 'partial', ownWrites }),
    need: isUrgent ? 'needs-you' : 'watch',
    issues: [...derived.issues, ...issues],
    sentence:
      stopped && ownWrites === 'accepted' && headline.key !== 'writes.split'
        ? {
            ...message('writes.entry-failing', { address: stopped.address }),
            rest: [...faults, message('entry.own-writes'), ...rest.filter(({ key }) => key !== 'clients.silent')],
          }
        : { ...headline, rest: [...faults, ...rest] },
  }
}
