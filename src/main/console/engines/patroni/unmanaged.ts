/** A member whose PostgreSQL answers while its Patroni does not. Pure. */
import {
  knownOr,
  unknown,
  type GroupObservation,
  type PeerObservation,
  type Reading,
} from '../../../../core/observation'
import type { Answer } from '../engine'
import type { KnownMember } from '../membership'
import { lagWith, logWith, NOT_REPORTED, saidWith } from '../said'
import { clusterIdOf, commitsWait, GROUP_ID, roleOf, STANDBY_CLUSTER } from './observation'
import { holderIn, type Cluster } from './pages'
import { failoverOf, PAUSED } from './promotion'
import { currentCluster, databaseAt, type Told } from './told'

/** What a server was when it was last known. Without Patroni, only a restart by hand makes a primary a standby. */
export interface Standing {
  readonly role: 'primary' | 'standby-leader' | 'standby'
  readonly timeline: bigint | null | undefined
}

export function standingOf({ own }: Told): Standing | null {
  const role = own.role === 'standby_leader' ? 'standby-leader' : roleOf(own) === 'primary' ? 'primary' : 'standby'
  return own.xlog ? { role, timeline: own.timeline } : null
}

/** By PostgreSQL's own answer. */
export function standingBy({
  said: {
    groups: [group],
  },
}: Answer): Standing {
  return {
    role: group?.role === 'primary' ? 'primary' : 'standby',
    timeline: group && knownOr(group.fence, null)?.value,
  }
}

/** Null unless the store has both the member and a leader. */
export function standingIn(cluster: Cluster | null, name: string): Standing | null {
  const [listed, holder] = [cluster?.members.find((each) => each.name === name), cluster && holderIn(cluster)]
  if (listed === undefined || !holder) return null
  return {
    role: listed !== holder ? 'standby' : holder.role === 'standby_leader' ? 'standby-leader' : 'primary',
    timeline: listed.timeline,
  }
}

export interface Unmanaged {
  readonly self: KnownMember
  readonly known: readonly KnownMember[]
  readonly standing: Standing | null
  /** The last answer of its own REST API, and the present one of another member. */
  readonly last: Told | null
  readonly other: Told | null
}

/** Without a database login nothing tells whom it feeds, and the standbys are not blamed for that. */
const assumedPeer = ({ id }: KnownMember): PeerObservation => ({
  id,
  stage: 'applied',
  position: NOT_REPORTED,
  lag: lagWith({ basis: 'self-report-difference' }),
  flow: NOT_REPORTED,
})

function groupOf({ self, known, standing, last, other }: Unmanaged): GroupObservation {
  const latest = other ?? last
  const group: GroupObservation = {
    groupId: GROUP_ID,
    rule: 'primary',
    members: NOT_REPORTED,
    log: logWith({}),
    peers: [],
    ...(latest && { failover: failoverOf(latest) }),
    role: NOT_REPORTED,
    leaderId: unknown('unreachable'),
    fence: typeof standing?.timeline === 'bigint' ? { kind: 'pg-timeline', value: standing.timeline } : NOT_REPORTED,
  }
  if (standing === null || standing.role === 'standby') {
    const bar = latest?.own.pause ? PAUSED : ({ reason: 'unhealthy', setting: 'Patroni' } as const)
    return {
      ...group,
      ...(standing && { role: 'standby', leaderId: NOT_REPORTED }),
      ineligible: [{ memberId: self.id, ...bar }],
    }
  }
  const leading = {
    ...group,
    role: 'primary',
    leaderId: self.id,
    peers: known.filter(({ id }) => id !== self.id).map(assumedPeer),
  } as const
  if (standing.role === 'standby-leader') return { ...leading, writesRefused: STANDBY_CLUSTER }
  if (latest?.settings?.postgresql.parameters.default_transaction_read_only)
    return { ...leading, writesRefused: 'patroni.read-only' }
  return { ...leading, ...(latest && commitsWait(latest) && { writesInDoubt: 'patroni.confirmation-unknown' }) }
}

export function unmanagedAnswer(member: Unmanaged): Answer {
  const { self, standing, last, other } = member
  const [group, cluster, clientAddress] = [groupOf(member), other && currentCluster(other), databaseAt(self)]
  const holder = cluster && holderIn(cluster)
  // A paused Patroni promotes nobody when the lock expires.
  const isUnguarded =
    standing?.role === 'primary' &&
    cluster !== null &&
    holder?.name !== self.name &&
    (holder !== undefined || other?.own.pause !== true)
  const verdict = group.writesRefused ?? group.writesInDoubt
  const readings: Reading[] = [
    isUnguarded
      ? { rule: 'patroni.unguarded-primary', about: null, subject: self.name }
      : { rule: 'patroni.api-silent' },
    ...(verdict === undefined ? [] : [{ rule: verdict }]),
  ]
  const own = (last ?? other)?.own
  return {
    clusterId: own ? clusterIdOf(own) : null,
    memberId: self.id,
    members: null,
    said: saidWith({
      rttMs: NOT_REPORTED,
      version: last?.own.patroni.version ?? NOT_REPORTED,
      groups: [group],
      readings,
      ...(clientAddress && { clientAddress }),
    }),
  }
}
