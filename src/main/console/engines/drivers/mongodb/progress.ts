/** The facts from which the core judges a member's progress. Pure. */
import { t } from '#core/base'
import type { LimitFacts, ProgressFacts, ReplicaFacts } from '#core/observation'
import { delaySecondsOf, positionOf } from './replication'
import { STATE, type Hello, type MemberConfig, type ServerStatus, type Status } from './responses'
import type { Sampled } from './sampler'
import { queuedWriters } from './writes'

/** An initial sync starts over after an error, and after a restart. */
export function initialSyncOf({ topologyVersion }: Hello, sync?: Status['initialSyncStatus']): ReplicaFacts {
  const attempt = `${topologyVersion?.processId.toHexString() ?? ''} ${sync?.failedInitialSyncAttempts ?? 0}`
  // The rest of an error may quote a document.
  const detail = /^\w+/.exec(sync?.initialSyncAttempts?.at(-1)?.status ?? '')?.[0] ?? t`initial sync`
  return { copy: { attempt, reason: { detail } } }
}

function secondaryOf({ optimes, syncSourceHost }: Status, { server, blocking }: Sampled): ReplicaFacts {
  const applied = positionOf(optimes.appliedOpTime)
  if (applied === undefined) return {}
  const lock = queuedWriters(server) > 0 ? 'it waits for a lock; check db.currentOp().fsyncLock' : ''
  const reason = { detail: blocking?.blockers || lock || (syncSourceHost ? '' : t`no sync source`) }
  return {
    received: { position: positionOf(optimes.durableOpTime) ?? applied, reason },
    applied: { position: applied, reason },
  }
}

function limitsOf(
  { connections, network, metrics, logicalSessionRecordCache }: ServerStatus,
  { maxSessions }: Sampled,
): LimitFacts[] {
  const { current = NaN, available = NaN, establishmentRateLimit } = connections ?? {}
  return [
    {
      of: 'connections',
      setting: 'maxIncomingConnections',
      used: current,
      max: current + available,
      raises: 'nothing',
    },
    {
      of: 'connections',
      setting: 'ingressConnectionEstablishmentRatePerSec',
      rejections: establishmentRateLimit?.rejected,
    },
    { of: 'requests', setting: 'maxSessions', used: logicalSessionRecordCache?.activeSessionsCount, max: maxSessions },
    {
      of: 'requests',
      setting: 'ingressRequestRateLimiter',
      rejections: network?.ingressRequestRateLimiter.rejectedAdmissions,
    },
    {
      of: 'requests',
      setting: 'TemporarilyUnavailable',
      rejections: metrics?.operation?.temporarilyUnavailableErrorsEscaped,
      stopsWriters: true,
    },
  ]
}

export function progressOf(
  hello: Hello,
  status: Status,
  own: MemberConfig | undefined,
  sampled: Sampled,
): ProgressFacts {
  const { server, topClient = 'connections.rejected' } = sampled
  if (status.myState === STATE.initialSync) return { replicas: [initialSyncOf(hello, status.initialSyncStatus)] }
  if (status.myState !== STATE.primary && status.myState !== STATE.secondary) return {}
  const { optionalMajorityMs: _optionalMajorityMs, ...writes } = sampled.writes ?? {}
  const [logEnd, rejected] = [positionOf(status.optimes.appliedOpTime), server?.connections?.rejected]
  const [countedAt, collections] = [positionOf(server?.repl?.lastWrite?.opTime), server?.catalogStats?.collections]
  // A collection exists before the entry or the batch that creates it is complete.
  const isAtRest = queuedWriters(server) === 0 && !server?.globalLock?.activeClients?.writers && countedAt === logEnd
  return {
    ...(status.myState === STATE.primary
      ? { ...writes, ...(logEnd !== undefined && { logEnd }) }
      : own && delaySecondsOf(own) === 0 && { replicas: [secondaryOf(status, sampled)] }),
    ...(rejected !== undefined && { rejectedConnections: { total: rejected, reason: { detail: topClient } } }),
    ...(sampled.clients && { clients: sampled.clients }),
    ...(sampled.activity && { activity: sampled.activity }),
    ...(server && { limits: limitsOf(server, sampled) }),
    ...(isAtRest &&
      countedAt !== undefined &&
      collections !== undefined && {
        contents: { position: String(countedAt), counters: `collections=${collections}` },
      }),
  }
}
