/** Maps what an API server reports to an observation. Pure. */
import { listFirstNames, localize, type Text } from '#core/base'
import { unknown, type GroupObservation, type Reading } from '#core/observation'
import type { MemberResponse } from '../../engine'
import { compactMetricValues } from '../../polling/broker-metrics'
import { buildLogObservation, buildObservation, NOT_REPORTED } from '../../polling/observation-builders'
import type { LeaseReport } from './leases'

export interface Readiness {
  /** Null if it is ready. */
  readonly failure: Text | null
  readonly tookMs: number
}

/** `body` is that of /readyz?verbose. */
export function readinessFailure(status: number, body: string): string | null {
  const failed = Array.from(body.matchAll(/^\[-\]([\w./-]{1,100})/gm), ([, check = '']) => check)
  return status === 200 ? null : listFirstNames(failed) || `HTTP ${status}`
}

export interface ServerState extends Pick<
  MemberResponse['report'],
  'rttMs' | 'version' | 'clientAddress' | 'vitals' | 'location'
> {
  /** Null until it is known. */
  readonly readiness: Readiness | null
  /** Null if they could not be read consistently. */
  readonly leases: (LeaseReport & { readonly tookMs: number }) | null
  readonly isStale: boolean
  readonly missingPrivileges: readonly Text[]
  readonly polledServers: number
}

/** API servers hold no data and elect nobody: each one that is ready accepts writes. */
const groupOf = ({ failure }: Readiness): GroupObservation => ({
  groupId: 'api',
  rule: { read: 1, write: 1 },
  role: 'primary',
  fence: unknown('not-supported'),
  leaderId: null,
  members: NOT_REPORTED,
  log: buildLogObservation({}),
  peers: [],
  ...(failure !== null && { writesRefused: 'k8s.not-ready' }),
})

export function observationOf(state: ServerState): MemberResponse['report'] {
  const { readiness, leases, isStale, missingPrivileges, polledServers, ...measured } = state
  const readings: (Reading | false)[] = [
    !!readiness?.failure && { rule: 'k8s.not-ready', ...localize({ detail: readiness.failure }) },
    isStale && { rule: 'k8s.stale-cache' },
    ...(leases?.readings ?? []),
    leases !== null &&
      leases.runningServers > polledServers && {
        rule: 'k8s.servers-hidden',
        about: null,
        value: leases.runningServers,
      },
    ...missingPrivileges.map((subject): Reading => ({
      rule: 'k8s.missing-privilege',
      about: null,
      ...localize({ subject }),
    })),
  ]
  return buildObservation({
    ...measured,
    groups: readiness === null ? [] : [groupOf(readiness)],
    readings: readings.filter((each) => each !== false),
    metrics: compactMetricValues({
      'k8s.ready': readiness === null ? undefined : Number(readiness.failure === null),
      'k8s.readiness-time': readiness?.tookMs,
      'k8s.read-time': leases?.tookMs,
      'k8s.leases': leases?.held,
      'k8s.renewal-age': leases?.renewalAgeMs,
    }),
    extras: Object.fromEntries(
      Object.entries(leases?.holders ?? {}).map(([name, holder]) => [`lease ${name}`, holder]),
    ),
  })
}
