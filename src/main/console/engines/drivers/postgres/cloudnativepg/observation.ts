/** Adds what Kubernetes says to an instance's own response, whether that came from SQL or from its status port. */
import { localize, t, type Text } from '#core/base'
import type { EngineRuleCode, GroupObservation, Reading } from '#core/observation'
import type { MemberResponse } from '#console/engines/engine'
import { archiveReplayReadings } from '../archive-replay'
import type { ServerResponse } from '../observation'
import { primaryServiceOf } from './address'
import { isInService, type ClusterView, type Instance } from './cluster'
import {
  BLOCKED_PHASE,
  CUT_OFF_PHASE,
  failoverQuorumOf,
  HARMLESS_PHASES,
  lowersSyncCount,
  managerStateOf,
  toleranceOf,
  unreadyStandbys,
} from './failover'
import { goDurationMs, isFenced, isOperatorSlot, PHASES } from './resources'
import type { Roster } from './roster'

/** The operator decides who the members are, whom they follow, and which of them are synchronous. */
const NOT_UNDER_OPERATOR: readonly EngineRuleCode[] = [
  'postgres.sync-lost',
  'postgres.unlisted',
  'postgres.upstream-unknown',
  'postgres.upstream-away',
]

const ofCluster = (applies: boolean, name: string, detail: Text = '', subject = ''): Reading[] =>
  applies ? [{ rule: `postgres.cnpg-${name}`, about: null, subject, ...localize({ detail }) }] : []

function phaseReadings(phase: string): Reading[] {
  if (CUT_OFF_PHASE.test(phase)) return ofCluster(true, 'operator-cut-off', phase)
  if (BLOCKED_PHASE.test(phase)) return ofCluster(true, 'operator-blocked', phase)
  return ofCluster(!HARMLESS_PHASES.includes(phase) && phase !== PHASES.diskFull, 'phase-uncertain', phase)
}

function operatorReadings({ resource, operator, pods }: ClusterView, { members }: Roster): Reading[] {
  const liveness = [
    ...ofCluster(operator === 'stopped', 'operator-stopped'),
    ...ofCluster(operator === 'unknown' || !resource, 'unread', resource ? t`the operator’s Lease` : t`the Cluster`),
  ]
  if (resource === undefined) return liveness
  const { phase, currentPrimary, fenced, isUnreconciled, spec } = resource
  return [
    ...liveness,
    ...ofCluster(isUnreconciled, 'operator-blocked', 'cnpg.io/reconciliationLoop: disabled'),
    ...phaseReadings(phase),
    ...ofCluster(
      phase === PHASES.diskFull && [...members.keys()].some((each) => !isInService(pods?.get(each))),
      'volume-full',
    ),
    ...ofCluster(fenced.length > 0, 'fenced', fenced.slice(0, members.size).join(', ')),
    ...ofCluster(isFenced(resource, currentPrimary), 'primary-fenced', currentPrimary),
    ...ofCluster(members.size < spec.instances, 'instances-missing', `${members.size}/${spec.instances}`),
  ]
}

function failoverReadings(
  { cluster: { sightings, intentions } }: Instance,
  view: ClusterView,
  roster: Roster,
): Reading[] {
  const unready = unreadyStandbys(view, roster, sightings)
  const readings = ofCluster(unready.length > 0, 'standby-unready', unready.join(', '))
  const quorum = failoverQuorumOf(view, roster, sightings)
  if (quorum === null || view.resource === undefined) return readings
  const { currentPrimary, targetPrimary } = view.resource
  const { ready, needed, isPrimaryUp } = quorum
  const isFailoverDue =
    !isPrimaryUp && targetPrimary === currentPrimary && !intentions.stopperOf(currentPrimary, false, Date.now())
  const detail = t`ready standbys: ${ready}, needed: ${needed}`
  return [
    ...readings,
    ...ofCluster(isPrimaryUp, ready < needed ? 'failover-quorum-unmet' : 'failover-quorum', detail),
    ...ofCluster(isFailoverDue && ready < needed, 'failover-withheld', detail),
  ]
}

function durabilityReadings({ role, waitsFor, peers }: GroupObservation, view: ClusterView): Reading[] {
  if (role !== 'primary' || view.lastResource === undefined || !lowersSyncCount(view.lastResource)) return []
  return [
    ...ofCluster(waitsFor !== undefined && managerStateOf(view) !== 'inactive', 'sync-preferred'),
    ...ofCluster(waitsFor === undefined && peers.every(({ sync }) => sync === 'async'), 'sync-lowered'),
  ]
}

/** Returns what contradicts a healthy status in an instance's report. */
function faultIn({ role, leaderId, ineligible = [] }: GroupObservation, id: string, isNamed: boolean): Text | null {
  if (isNamed !== (role === 'primary'))
    return isNamed
      ? t`is not running as the primary, although the status names it as such`
      : t`is also running as a primary`
  if (leaderId === null) return t`is not receiving WAL`
  return ineligible.some(({ memberId, reason }) => memberId === id && reason === 'replay-stopped')
    ? t`has paused WAL replay`
    : null
}

function disagreements(
  { cluster: { sightings, intentions } }: Instance,
  { resource }: ClusterView,
  roster: Roster,
): Reading[] {
  if (resource?.phase !== PHASES.healthy) return []
  return [...roster.members].flatMap(([name, { id }]) => {
    // Without their primary, the standbys have nothing to receive.
    const group = sightings.down.has(resource.currentPrimary) ? undefined : sightings.of(name)?.group
    const fault = sightings.down.has(name) ? t`is down` : group && faultIn(group, id, name === resource.currentPrimary)
    return fault ? ofCluster(!intentions.stopperOf(name, false, Date.now()), 'status-disagrees', fault, name) : []
  })
}

/** The designated primary of a replica cluster is a standby of another cluster, and the source of its own. */
const asDesignatedPrimary = (
  { isFedFromArchive: _archive, ...group }: GroupObservation,
  id: string,
): GroupObservation => ({ ...group, role: 'primary', leaderId: id, writesRefused: 'postgres.cnpg-replica-cluster' })

function serviceDoubt(
  { cluster: { serviceReturn }, name }: Instance,
  { served }: ClusterView,
  { progress = {} }: MemberResponse,
): Pick<GroupObservation, 'writesInDoubt'> {
  if (served?.length === 0) serviceReturn.onUnserved(Date.now())
  return served?.includes(name) && serviceReturn.isUnproven(progress, Date.now())
    ? { writesInDoubt: 'postgres.cnpg-service-unproven' }
    : {}
}

/** The kubelet is a witness too, where replication tells nothing. In a switchover, no standby streams for a while. */
function peerStatusOf(
  { report }: MemberResponse,
  { cluster }: Instance,
  { members }: Roster,
  hasLogin: boolean,
): Record<string, 'up' | 'down'> {
  const [{ view, sightings, intentions }, nowMs] = [cluster, Date.now()]
  const status = { ...report.peerStatus }
  const followers = sightings.of(view.primary)?.group.peers
  for (const [name, { id }] of members) {
    const [isReady, isDown] = [isInService(view.pods?.get(name)), sightings.down.has(name)]
    const isBystander = intentions.isSwitchingOver(nowMs) && !intentions.stopperOf(name, false, nowMs)
    if (view.pods && isDown && !isReady) status[id] ??= 'down'
    if (isBystander && isReady && !isDown) status[id] = 'up'
    // Only SQL shows a standby's replies. Without them, a ready standby is up until its primary drops it.
    const mayStream = name !== view.primary && (followers?.some((peer) => peer.id === id) ?? true)
    if (!hasLogin && mayStream && isReady && !isDown) status[id] ??= 'up'
  }
  return status
}

export function withOperator(
  { replayAgeMs, ...response }: ServerResponse,
  instance: Instance,
  roster: Roster,
  hasLogin: boolean,
): MemberResponse {
  const [{ cluster, name }, { report }] = [instance, response]
  const [{ view, reference, intentions, sightings }, [own], self] = [cluster, report.groups, roster.members.get(name)]
  if (own === undefined || self === undefined) return response
  const { resource, lastResource, primary, elected = '', served } = view
  const isDesignated = lastResource?.isReplica === true && name === primary && typeof own.leaderId !== 'string'
  const group = isDesignated ? asDesignatedPrimary(own, self.id) : own
  const forkedAt = sightings.record(name, { group, isReceiving: own.leaderId !== null })
  const [managerState, lockHolderId] = [managerStateOf(view), roster.members.get(elected)?.id]
  const isUnserved = own.role === 'primary' && served?.length === 0
  if (isUnserved || (own.role === 'primary' && name !== primary)) cluster.doubt()
  const applies = ({ rule, subject = '' }: Reading): boolean =>
    !NOT_UNDER_OPERATOR.includes(rule) && !(rule === 'postgres.slot-inactive' && isOperatorSlot(lastResource, subject))
  // An instance that joins or leaves is no standby with an unknown address.
  const peers = group.peers.filter((peer) => peer.name?.replace(/-\d+(-join)?$/, '-') !== `${reference.cluster}-`)
  const delayMs = goDurationMs(lastResource?.spec.replica?.minApplyDelay ?? '')
  const notes = { ...self.notes, ...response.members?.[0]?.notes }
  return {
    ...response,
    clusterName: `${reference.namespace}/${reference.cluster}`,
    members: Array.from(roster.members.values(), (each) => (each === self ? { ...self, notes } : each)),
    replaces: roster.removed,
    hints: [],
    report: {
      ...report,
      groups: [
        {
          ...(forkedAt && { forkedAt }),
          ...serviceDoubt(instance, view, response),
          ...group,
          peers,
          ...(group.role === 'primary' && toleranceOf(group, view, roster, sightings)),
          ...(managerState && { managerState }),
        },
      ],
      peerStatus: peerStatusOf(response, instance, roster, hasLogin),
      ...(lockHolderId && { lockHolderId }),
      ...(intentions.isSwitchingOver(Date.now()) && { isSwitchingOver: true }),
      readings: [
        ...(report.readings ?? []).filter(applies),
        ...operatorReadings(view, roster),
        ...failoverReadings(instance, view, roster),
        ...durabilityReadings(own, view),
        ...disagreements(instance, view, roster),
        ...ofCluster(isUnserved, 'not-in-service', `${reference.cluster}-rw`),
        ...ofCluster(isDesignated, 'replica-cluster'),
        ...ofCluster(isDesignated && own.leaderId === null && !own.isFedFromArchive, 'source-lost'),
        ...(isDesignated && own.isFedFromArchive ? archiveReplayReadings('postgres.cnpg-', replayAgeMs, delayMs) : []),
      ],
      extras: {
        ...report.extras,
        primaryService: primaryServiceOf(reference),
        ...(resource && { 'cnpg.phase': resource.phase, 'cnpg.currentPrimary': resource.currentPrimary }),
      },
    },
  }
}
