/** Adds what Kubernetes says to an instance's own response, whether that came from SQL or from its status port. */
import { localize, t, type Text } from '#core/base'
import type { EngineRuleCode, GroupObservation, Reading } from '#core/observation'
import type { MemberResponse } from '#console/engines/engine'
import { primaryServiceOf } from './address'
import { isInService, type ClusterView, type Instance } from './cluster'
import { BLOCKED_PHASE, isFenced, isOperatorSlot, PHASES } from './resources'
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

export function managerStateOf({ resource, operator }: ClusterView): GroupObservation['managerState'] {
  if (operator === 'stopped' || resource?.isUnreconciled || resource?.phase === PHASES.diskFull) return 'inactive'
  return operator === 'unknown' || resource === undefined || BLOCKED_PHASE.test(resource.phase) ? 'unknown' : undefined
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
    ...ofCluster(BLOCKED_PHASE.test(phase), 'operator-blocked', phase),
    ...ofCluster(
      phase === PHASES.diskFull && [...members.keys()].some((each) => !isInService(pods?.get(each))),
      'volume-full',
    ),
    ...ofCluster(fenced.length > 0, 'fenced', fenced.slice(0, members.size).join(', ')),
    ...ofCluster(isFenced(resource, currentPrimary), 'primary-fenced', currentPrimary),
    ...ofCluster(members.size < spec.instances, 'instances-missing', `${members.size}/${spec.instances}`),
  ]
}

/** Returns what contradicts a healthy status in an instance's report. */
function faultIn({ role, leaderId, ineligible = [] }: GroupObservation, id: string, isNamed: boolean): Text | null {
  if (isNamed !== (role === 'primary')) return isNamed ? t`is not the primary that it names` : t`is another primary`
  if (leaderId === null) return t`receives no WAL`
  return ineligible.some(({ memberId, reason }) => memberId === id && reason === 'replay-stopped')
    ? t`has paused its replay`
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
): Record<string, 'up' | 'down'> {
  const [{ view, sightings, intentions }, nowMs] = [cluster, Date.now()]
  const status = { ...report.peerStatus }
  for (const [name, { id }] of members) {
    const [isReady, isDown] = [isInService(view.pods?.get(name)), sightings.down.has(name)]
    const isBystander = intentions.isSwitchingOver(nowMs) && !intentions.stopperOf(name, false, nowMs)
    if (view.pods && isDown && !isReady) status[id] ??= 'down'
    if (isBystander && isReady && !isDown) status[id] = 'up'
  }
  return status
}

export function withOperator(response: MemberResponse, instance: Instance, roster: Roster): MemberResponse {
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
          ...(managerState && { managerState }),
        },
      ],
      peerStatus: peerStatusOf(response, instance, roster),
      ...(lockHolderId && { lockHolderId }),
      ...(intentions.isSwitchingOver(Date.now()) && { isSwitchingOver: true }),
      readings: [
        ...(report.readings ?? []).filter(applies),
        ...operatorReadings(view, roster),
        ...disagreements(instance, view, roster),
        ...ofCluster(isUnserved, 'not-in-service', `${reference.cluster}-rw`),
        ...ofCluster(isDesignated, 'replica-cluster'),
        ...ofCluster(isDesignated && own.leaderId === null && !own.isFedFromArchive, 'source-lost'),
      ],
      extras: {
        ...report.extras,
        primaryService: primaryServiceOf(reference),
        ...(resource && { 'cnpg.phase': resource.phase, 'cnpg.currentPrimary': resource.currentPrimary }),
      },
    },
  }
}
