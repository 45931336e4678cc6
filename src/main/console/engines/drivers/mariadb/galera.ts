/** Converts the responses of a Galera node to an observation. Pure. */
import { splitHostPort } from '#core/base'
import type { GroupObservation, Ineligibility, Reading } from '#core/observation'
import type { MemberResponse } from '../../engine'
import { MEMBERS_MAX } from '../../limits'
import { endpointId, findMemberByAddress, type KnownMember } from '../../polling/membership'
import { buildLag, buildLogObservation, NOT_REPORTED } from '../../polling/observation-builders'
import { splitEndpoint } from '../../connection/transport'
import {
  resolveReportedEndpoint,
  serverDisplayName,
  type GaleraStatus,
  type ReplicationSource,
} from '../mysql-family/responses'
import { bootstrapReading, type Candidate } from '../mysql-family/bootstrap'
import { applierStep, progressOf } from '../mysql-family/progress'
import { currentReports } from '../mysql-family/topology'
import { channelReadings, lagMetric } from '../mysql-family/channels'
import { buildServerObservation, versionOf, type PollContext } from '../mysql-family/server'
import { galeraWriteRejection, innodbReadOnlyOption, writeEvidenceOf } from '../mysql-family/write-availability'

const DEFAULT_CLUSTER_NAME = 'my_wsrep_cluster'

/** Outside the primary component, the view ID is 2^64 - 1 or -1. */
const NO_VIEW = 2n ** 64n - 1n

/** Returns one entry per member of the component: an address, `AUTO` if none is configured, or '' for an arbitrator. */
const incomingAddresses = ({ wsrep_incoming_addresses: listed, wsrep_cluster_size: size }: GaleraStatus): string[] =>
  size === 0 ? [] : listed.split(',', MEMBERS_MAX)

/** Galera's own IDs change with every start, so a member's ID is its announced address, or else its name and port. */
function membersOf(
  galera: GaleraStatus,
  { endpoint, known }: PollContext,
): { readonly own: KnownMember; readonly others: readonly KnownMember[] } {
  const announced = incomingAddresses(galera)
  const members = announced.map((each): KnownMember | undefined => {
    const { host, port } = splitHostPort(each.trim(), 0)
    const address = resolveReportedEndpoint(host, port, splitEndpoint(endpoint).host)
    return address === null || announced.indexOf(each) !== announced.lastIndexOf(each)
      ? undefined
      : { id: endpointId(each), name: each, addresses: [address], voter: true }
  })
  const listed = members[Number(galera.wsrep_local_index)]
  const { wsrep_node_name: name, hostname, port } = galera
  // While a node joins or leaves, its list may be stale, empty, or without the node itself.
  const isBetweenViews = announced[Number(galera.wsrep_local_index)] === undefined || !galera.wsrep_ready
  const configured = galera.wsrep_node_incoming_address ?? ''
  const id =
    listed?.id ??
    (isBetweenViews ? findMemberByAddress(known, endpoint)?.id : undefined) ??
    known.find((each) => each.id === endpointId(configured))?.id ??
    endpointId(`${name}:${port}`)
  return {
    own: {
      id,
      name: name === hostname ? serverDisplayName(name, port) : name,
      addresses: listed?.addresses ?? [],
      voter: true,
    },
    others: members.filter((each) => each !== undefined).filter((each) => each !== listed),
  }
}

const seedsOf = ({ wsrep_cluster_address }: GaleraStatus): string[] =>
  /^gcomm:\/\/([^?]*)/.exec(wsrep_cluster_address)?.[1]?.split(',', MEMBERS_MAX) ?? []

/** The seed hosts, and hosts that announce no port, may accept clients on the same port as this member. */
function candidateEndpoints(galera: GaleraStatus, { endpoint }: PollContext): string[] {
  const hosts = [...seedsOf(galera), ...incomingAddresses(galera).filter((each) => each.endsWith(':0'))].map(
    (each) => splitHostPort(each.trim(), 0).host,
  )
  return [...new Set(hosts)].flatMap(
    (host) => resolveReportedEndpoint(host, galera.port, splitEndpoint(endpoint).host) ?? [],
  )
}

function groupOf(galera: GaleraStatus, ownId: string): GroupObservation {
  const {
    wsrep_cluster_conf_id: confId,
    wsrep_last_committed: value,
    wsrep_local_recv_queue: entries,
    wsrep_local_state_comment: state,
  } = galera
  const isInView = galera.wsrep_cluster_status === 'Primary' && confId >= 0n && confId !== NO_VIEW
  const committed =
    value < 0n || value === NO_VIEW
      ? NOT_REPORTED
      : ({ unit: 'entries', lineage: galera.wsrep_cluster_state_uuid, value } as const)
  const flow = galera.wsrep_flow_control_requested === 'true' ? `${state}, flow control` : state
  return {
    groupId: 'main',
    rule: 'last-view',
    role: !isInView ? 'observer' : galera.wsrep_ready ? 'primary' : 'learner',
    leaderId: null,
    members: NOT_REPORTED,
    fence: isInView ? { kind: 'view', value: confId } : NOT_REPORTED,
    log: buildLogObservation({ committed, applied: committed }),
    peers: isInView
      ? [
          {
            id: ownId,
            stage: 'applied',
            position: committed,
            lag: buildLag({ basis: 'server-computed', entries }),
            flow,
          },
        ]
      : [],
    ...(isInView && {
      view: {
        size: galera.wsrep_cluster_size,
        arbiters: incomingAddresses(galera).filter((each) => each === '' || each === 'garb').length,
      },
    }),
  }
}

/** Returns why the node could not accept the writes of a failed node. It still votes. */
function ineligibilityOf(galera: GaleraStatus): Omit<Ineligibility, 'memberId'> | null {
  if (galera.wsrep_reject_queries !== 'NONE')
    return { reason: 'paused', setting: `wsrep_reject_queries=${galera.wsrep_reject_queries}` }
  const variable = (['read_only', 'transaction_read_only', 'tx_read_only'] as const).find((each) => galera[each])
  const setting = variable === undefined ? innodbReadOnlyOption(galera) : `${variable}=ON`
  if (setting !== null) return { reason: 'configuration', setting }
  return galera.wsrep_ready ? null : { reason: 'syncing', setting: 'wsrep_ready=OFF' }
}

/**
 * Galera evicts an unresponsive node from the view after `evs.suspect_timeout`. Nodes that announce no address can only
 * be counted.
 */
function peerStatusOf(
  { view }: GroupObservation,
  galera: GaleraStatus,
  listed: readonly KnownMember[],
  known: readonly KnownMember[],
): Record<string, 'up' | 'down'> {
  if (view === undefined) return {}
  const nodes = view.size - view.arbiters
  const isOperational = (galera.wsrep_evs_state ?? 'OPERATIONAL') === 'OPERATIONAL'
  return Object.fromEntries(
    known
      .filter(({ id }) => id !== listed[0]?.id)
      .flatMap(({ id }): [string, 'up' | 'down'][] => {
        const isListed = listed.some((each) => each.id === id)
        if (listed.length === nodes && !isListed) return [[id, 'down']]
        return isOperational && (isListed || known.length === nodes) ? [[id, 'up']] : []
      }),
  )
}

/** The last report of each node, by its ID. */
export type NodeReports = Map<string, Candidate<GaleraStatus> & { readonly atMs: number }>

/** A node that has not been in a view since it started does not show what it has. */
const includes = (one: GaleraStatus, other: GaleraStatus): boolean =>
  one.wsrep_cluster_state_uuid === other.wsrep_cluster_state_uuid &&
  [one, other].every(({ wsrep_last_committed: value }) => value > 0n && value !== NO_VIEW) &&
  one.wsrep_last_committed >= other.wsrep_last_committed

function progressOfNode(galera: GaleraStatus, isInView: boolean, context: PollContext) {
  const isPaused = galera.wsrep_flow_control_active === 'true'
  const heldBy = isPaused && ({ rule: 'mariadb.flow-control-stall', isClusterWide: true } as const)
  const isBehind = isInView && galera.wsrep_ready && !galera.wsrep_desync && galera.wsrep_local_recv_queue > 0n
  return progressOf(galera, context, isInView ? { commits: galera.wsrep_local_commits, heldBy } : null, {
    applied: applierStep(galera, context, { position: galera.wsrep_last_committed, isBehind }),
  })
}

/**
 * `sources`: the channels by which the node replicates from outside the cluster. `weight` is its `pc.weight`. Also
 * stores the node's own report in `reports`.
 */
export function buildGaleraResponse(
  galera: GaleraStatus,
  { sources, weight }: { readonly sources: readonly ReplicationSource[]; readonly weight: number },
  context: PollContext,
  reports: NodeReports = new Map(),
): MemberResponse {
  const { own, others } = membersOf(galera, context)
  const group = groupOf(galera, own.id)
  const { view } = group
  const report = { name: own.name, isOutside: view === undefined, position: galera, atMs: context.clock.requestedAtMs }
  const nodes = [report, ...currentReports(own.id, context, reports).values()]
  const isUnchanged = reports.get(own.id)?.position.wsrep_last_committed === galera.wsrep_last_committed
  reports.set(own.id, report)
  const { wsrep_local_state_comment: state, wsrep_cluster_weight: total, wsrep_cluster_state_uuid: uuid } = galera
  const undiscoveredCount =
    view === undefined
      ? 0
      : view.size - view.arbiters - new Set([...context.known, own, ...others].map(({ id }) => id)).size
  const isDonor = state.startsWith('Donor')
  // A state transfer and a global lock both desync the node like `wsrep_desync`, and are indistinguishable. The lock
  // blocks its writes; a transfer may.
  const mayBeLocked = isDonor && (galera.wsrep_desync_count ?? 1) > Number(galera.wsrep_desync)
  const pausedFraction = context.rates['mariadb.flow-control'] ?? 0
  const writes = writeEvidenceOf(galera, context, galeraWriteRejection(galera))
  const isWeighted = total !== undefined && (weight !== 1 || total !== view?.size)
  const ineligibility = ineligibilityOf(galera)
  const readings: (Reading | false)[] =
    view === undefined
      ? [
          bootstrapReading(context, nodes, seedsOf(galera).length, includes) ?? {
            rule: 'mariadb.non-primary',
            detail: galera.wsrep_cluster_status,
          },
        ]
      : [
          ...writes.readings,
          (isDonor ? mayBeLocked || !galera.wsrep_desync : state !== 'Synced' && galera.wsrep_ready) && {
            rule: isDonor ? 'mariadb.donor' : 'mariadb.not-synced',
            detail: state,
          },
          isDonor &&
            galera.wsrep_local_recv_queue > 0n && {
              rule: 'mariadb.donor-behind',
              value: Number(galera.wsrep_local_recv_queue),
            },
          // A pause without a commit is judged as a stall.
          !(galera.wsrep_flow_control_active === 'true' && isUnchanged) &&
            pausedFraction > 0 && { rule: 'mariadb.flow-control', value: pausedFraction, about: null },
          isWeighted && { rule: 'mariadb.weights', about: null },
          undiscoveredCount > 0 && { rule: 'mariadb.unfound-members', value: undiscoveredCount, about: null },
          galera.slaves_connected > 0 && { rule: 'mariadb.asynchronous-replicas', value: galera.slaves_connected },
          ...sources.flatMap((source) => channelReadings(source, own.name, context)),
        ]
  const version = versionOf(galera.version)
  return {
    label: `MariaDB ${version} with Galera`,
    ...(galera.wsrep_cluster_name !== DEFAULT_CLUSTER_NAME && { clusterName: galera.wsrep_cluster_name }),
    clusterId: /^[0-]*$/.test(uuid) ? null : uuid,
    memberId: own.id,
    members: [own, ...others],
    hints: undiscoveredCount > 0 || view === undefined ? candidateEndpoints(galera, context) : [],
    progress: progressOfNode(galera, view !== undefined, context),
    report: buildServerObservation(galera, context, {
      groups: [
        view === undefined
          ? group
          : {
              ...group,
              ...(mayBeLocked && writes.readings.length === 0 && { writesInDoubt: 'mariadb.donor' }),
              ...writes.group,
              ...(isWeighted && { view: { ...view, weight: { own: weight, total } } }),
              ...(ineligibility && { ineligible: [{ memberId: own.id, ...ineligibility }] }),
            },
      ],
      version,
      clientAddress: own.addresses[0] ?? context.endpoint,
      peerStatus: peerStatusOf(group, galera, [own, ...others], context.known),
      readings: readings.filter((each) => each !== false),
      vitals: { 'proposals-pending': galera.wsrep_local_send_queue },
      metrics: { ...lagMetric(sources, context), 'mariadb.receive-queue': Number(galera.wsrep_local_recv_queue) },
      extras: {
        wsrep_provider_version: galera.wsrep_provider_version,
        wsrep_cluster_status: galera.wsrep_cluster_status,
        wsrep_cluster_size: galera.wsrep_cluster_size,
        wsrep_local_state_comment: state,
        wsrep_ready: galera.wsrep_ready,
      },
    }),
  }
}
