/** A member's disk, space, certificate and clock, and what is forecast for them. */
import { bySurface, t, UNIT_MS } from '../../base'
import { knownOr, memberMetricOf, NO_SPACE } from '../../observation'
import { STEPS } from '../steps'
import { CAUSE_NOT_SHOWN, percentages, type SharedRule } from './rule'

export const CAPACITY_RULES = [
  {
    code: 'slow-disk',
    pendingForMs: 1_000,
    resolveAfterMs: 5_000,
    notify: true,
    limit: { value: 100, unit: 'ms', threshold: 'slowDiskMs' },
    // With a high RTT, a slow flush matters less.
    presets: {
      local: { limit: 100 },
      'same-site': { limit: 100, pendingForMs: 5_000 },
      wan: { limit: 250, pendingForMs: 15_000 },
    },
    needs: 'engine',
    family: 'disk',
    detect({ response }, limit) {
      const value = knownOr(memberMetricOf(response, 'flush-sustained-ms'), 0)
      if (value <= limit) return null
      const parameters = { flushMs: Math.round(value), limitMs: limit }
      return { message: 'issue.slow-disk', parameters, cause: 'cause.slow-disk', advice: 'advice.relieve-disk', value }
    },
    shows: ['disk'],
    states: 'cause',
    steps: { 'advice.relieve-disk': STEPS.relieveDisk },
    title: t`Slow disk`,
    description: t`Most disk flushes have been slow for several seconds, or one is hanging.`,
    messages: {
      'issue.slow-disk': t`The disk on {name} is slow: a flush takes {flushMs}; the limit is {limitMs}.`,
      'cause.slow-disk': CAUSE_NOT_SHOWN,
      'advice.relieve-disk': t`Move other work off that disk. If the member is the leader, transfer leadership.`,
    },
  },
  {
    code: 'quota',
    severity: 'varies',
    pendingForMs: 0,
    resolveAfterMs: 5_000,
    notify: true,
    limit: { value: 0.8, unit: 'share', threshold: 'quotaShare' },
    // Maintenance on distant members takes longer to arrange.
    presets: { local: { limit: 0.9 }, 'same-site': { limit: 0.8 }, wan: { limit: 0.75 } },
    needs: 'engine',
    family: 'space',
    verb: 'free-space',
    detectLasting({ response, latest }, limit) {
      if (latest?.reachability === 'ended' && latest.alarms.some(({ code }) => code === NO_SPACE))
        return {
          severity: 'critical',
          message: 'issue.quota.disk-full',
          cause: 'cause.disk-fills',
          advice: 'advice.free-disk-and-start',
        }
      if (response === undefined) return null
      const { usedBytes, quotaBytes } = response.storage
      const value = Number(knownOr(usedBytes, Number.NaN)) / Number(knownOr(quotaBytes, Number.NaN))
      if (!Number.isFinite(value) || value < limit) return null
      const parameters = percentages(value, limit)
      return {
        message: 'issue.quota.share',
        parameters,
        cause: 'cause.database-grows',
        advice: 'advice.compact',
        value,
      }
    },
    shows: ['disk', 'quota'],
    title: t`Running out of space`,
    description: t`A database is nearing its quota, or a disk is full.`,
    messages: {
      'issue.quota.share': t`The database on {name} is using {share} % of its quota (warning at {limit} %).`,
      'issue.quota.disk-full': t`The disk on {name} is full.`,
      'cause.database-grows': CAUSE_NOT_SHOWN,
      'advice.compact': t`Raise the quota, or compact the revisions that no client needs and defragment one member at a time. Writes will stop when the database is full.`,
      'advice.free-disk-and-start': t`Free up space on the member’s disk, then start the member again.`,
    },
  },
  {
    code: 'backup-overdue',
    pendingForMs: 0,
    resolveAfterMs: 1_000,
    notify: true,
    isStanding: true,
    shows: [],
    needsNoEvidence: true,
    title: t`Backup overdue`,
    description: t`The newest known backup is older than the maximum age configured for its backup source.`,
    messages: {
      'issue.backup-overdue': t`There is no known backup from the last {age}.`,
      'issue.repository-overdue': t`There is no known backup from the last {age} in {repository}.`,
      'cause.backup-overdue': CAUSE_NOT_SHOWN,
      'advice.backup-overdue': t`Review the backup findings, repair the backup job, and take a backup.`,
    },
  },
  {
    code: 'runs-out',
    // A forecast from minutes of history may be a burst, so it must last.
    pendingForMs: 600_000,
    resolveAfterMs: 60_000,
    notify: true,
    isStanding: true,
    limit: { value: 3, unit: 'days' },
    shows: [],
    needsNoEvidence: true,
    title: t`Forecast to run out`,
    description: t`A quota, memory, a slot’s WAL retention, transaction IDs or disk space will run out within the configured number of days.`,
    messages: {
      'cause.runs-out': t`The recorded usage keeps growing.`,
      'advice.runs-out.quota': t`Compact and defragment the database, delete data, or raise the quota.`,
      'advice.runs-out.memory': t`Raise the limit, delete keys, or check that eviction is intended.`,
      'advice.runs-out.watermark': t`Add disk space or nodes, or delete old indices.`,
      'advice.runs-out.transaction-ids': t`End the oldest transactions, and run VACUUM in the oldest database.`,
      'advice.runs-out.limit': t`Find what keeps growing and remove what is unused, or raise the limit.`,
      'advice.runs-out.slot': t`Bring the slot’s consumer back, or raise max_slot_wal_keep_size.`,
      'advice.runs-out.host-memory': t`Find the process whose memory use is growing, and limit it before the kernel kills a member.`,
      'advice.runs-out.host-inodes': t`Find what is creating so many files, or enlarge the volume.`,
      'advice.runs-out.host-disk': t`Find what is filling the disk, such as an inactive slot, or enlarge the disk.`,
      'advice.runs-out.falls-off-log': t`Reduce the replica’s load or increase log retention, so that the replica does not need a full copy.`,
    },
  },
  {
    code: 'not-ready',
    enabled: false,
    severity: 'varies',
    pendingForMs: 0,
    resolveAfterMs: 30_000,
    notify: true,
    shows: [],
    title: t`Readiness finding`,
    description: t`There is an open readiness finding with a severity above info. This rule is off by default.`,
    messages: {
      'issue.not-ready': t`The readiness finding {finding} is open (members: {names}).`,
      'cause.not-ready': t`A setting would cause problems at the next failover or restart.`,
      'advice.not-ready': t`Apply the suggested fix, or accept the finding with a reason.`,
    },
  },
  {
    code: 'anomaly',
    enabled: false,
    pendingForMs: 0,
    resolveAfterMs: 5_000,
    notify: true,
    family: 'effect',
    shows: [],
    title: t`Anomaly`,
    description: t`A metric deviates from its history or from the other members. Off by default.`,
    messages: {
      'cause.anomaly': CAUSE_NOT_SHOWN,
      'advice.anomaly': t`Compare the members’ charts, and check what was changed at that time.`,
    },
  },
  {
    code: 'certificate-expiry',
    severity: 'varies',
    pendingForMs: 0,
    resolveAfterMs: 5_000,
    notify: true,
    isStanding: true,
    limit: { value: 14, unit: 'days', threshold: 'certificateDays' },
    presets: { local: { limit: 7 }, 'same-site': { limit: 14 }, wan: { limit: 30 } },
    family: 'certificate',
    detectLasting({ response, nowMs }, limit) {
      if (response === undefined) return null
      const leftMs = knownOr(memberMetricOf(response, 'certificate-ends-at'), Infinity) - nowMs
      if (leftMs >= limit * UNIT_MS.d) return null
      return {
        severity: leftMs > 0 ? 'warning' : 'critical',
        message: `issue.certificate-expiry.${leftMs > 0 ? 'soon' : 'over'}`,
        parameters: { spanMs: Math.round(Math.abs(leftMs)) },
        cause: 'cause.not-renewed',
        advice: 'advice.renew-certificate',
        value: leftMs / UNIT_MS.d,
      }
    },
    shows: [],
    needsNoEvidence: true,
    states: 'cause',
    title: t`Certificate expiring`,
    description: t`Clients will be unable to connect once the certificate expires.`,
    messages: {
      'issue.certificate-expiry.soon': t`The certificate for {name} expires in {spanMs}.`,
      'issue.certificate-expiry.over': t`The certificate for {name} expired {spanMs} ago.`,
      'cause.not-renewed': CAUSE_NOT_SHOWN,
      'advice.renew-certificate': t`Renew the certificate, one member at a time.`,
    },
  },
  {
    code: 'tls-changed',
    pendingForMs: 2_000,
    resolveAfterMs: 5_000,
    notify: true,
    needs: 'engine',
    isAttachedOnly: true,
    isStanding: true,
    isNeverSuppressed: true,
    family: 'certificate',
    shows: [],
    needsNoEvidence: true,
    states: 'cause',
    title: t`TLS changed`,
    description: t`A member shows a certificate of another issuer, or no longer offers TLS.`,
    messages: {
      'issue.tls-changed.certificate': t`{names} shows a certificate that is not trusted, issued by {issuer}. | {names} show certificates that are not trusted, one of them issued by {issuer}.`,
      'issue.tls-changed.withdrawn': t`{names} no longer offers TLS. | {names} no longer offer TLS.`,
      'cause.tls-changed': t`Quorate cannot tell a reconfigured server from an impostor, so it sends no secret and no operation.`,
      'advice.trust': bySurface(
        'Compare the certificate with the one on the server, then trust it with `quorate cluster trust`.',
        t`Compare the certificate with the one on the server, then trust it in the member’s details.`,
      ),
      'advice.restore-tls': t`Enable TLS on the server again, or disable TLS in the cluster’s address.`,
    },
  },
  {
    code: 'clock-offset',
    pendingForMs: 1_500,
    resolveAfterMs: 5_000,
    notify: true,
    limit: { value: 1_000, unit: 'ms', threshold: 'clockOffsetMs' },
    presets: { local: { limit: 500 }, 'same-site': { limit: 1_000 }, wan: { limit: 2_000 } },
    needs: 'engine',
    family: 'clock',
    detect({ response }, limit) {
      const aheadMs = knownOr(memberMetricOf(response, 'clock-offset-ms'), 0)
      const value = Math.abs(aheadMs)
      if (value <= limit) return null
      return {
        message: `issue.host-clock.${aheadMs > 0 ? 'ahead' : 'behind'}`,
        parameters: { offMs: value, limitMs: limit },
        cause: 'cause.clock',
        advice: 'advice.check-clock',
        value,
      }
    },
    shows: [],
    needsNoEvidence: true,
    states: 'cause',
    title: t`Member clock skew`,
    description: t`A member’s clock differs from this computer’s.`,
  },
] as const satisfies readonly SharedRule[]
