/** What the former primary's own files add to a loss. Pure. */
import type { WritesOnHost } from '#contract/lost-writes'
import { formatBytes, type LocalizedMessage } from '#core/observe'
import { hasLostWrites, wasLossPolled } from './failovers'
import type { RecordedLoss } from './account'
import { incidentMessage } from './incident-record'

/** A saved copy stays. Writes that were counted, and are no longer there, are erased. */
export function mergeWrites(known: WritesOnHost | undefined, found: WritesOnHost): WritesOnHost {
  if (known?.state === 'saved')
    return found.state === 'saved' && (found.count ?? 0) >= (known.count ?? 0) ? found : known
  // A rewind in progress has erased some.
  if (known?.state === 'on-disk' && found.state === 'on-disk' && (found.count ?? 0) < (known.count ?? 0)) return known
  if (known === undefined || found.state === 'saved' || found.state === 'on-disk') return found
  if (known.state === 'none' || known.state === 'archived') return known
  const { path: _path, ...counted } = known
  return {
    ...counted,
    state: found.state === 'none' ? 'gone' : found.state,
    ...(found.state === 'archived' && { path: found.path }),
  }
}

/** Speaks of lost writes only if the polls or the files have shown some. */
function describeWhereabouts(loss: RecordedLoss, { state, host, path = '' }: WritesOnHost): LocalizedMessage {
  if (state !== 'none' && !hasLostWrites(loss)) return incidentMessage(`incident.unproven.${state}`, { host, path })
  return incidentMessage(`incident.found.${state === 'on-disk' && path === '' ? 'on-member' : state}`, { host, path })
}

/** A count replaces the weaker statement of the polls. */
export function describeLoss(loss: RecordedLoss): LocalizedMessage[] {
  const { sentence, finding, isIdle, split, onHost } = loss
  const seen = [
    sentence,
    ...(isIdle && !onHost?.count ? [incidentMessage('incident.loss.idle')] : []),
    ...(split && !wasLossPolled(loss) ? [split.sentence] : []),
  ]
  if (onHost === undefined) return seen
  const { count, unit, fromMs, toMs = fromMs } = onHost
  return [
    ...(count && (finding.verdict !== 'lost' || unit === 'transactions') ? [] : seen),
    ...(count
      ? [
          incidentMessage(
            hasLostWrites(loss) ? `incident.found.${unit}` : 'incident.unproven.bytes',
            unit === 'bytes' ? { amount: `${onHost.isLowerBound ? '≥ ' : ''}${formatBytes(count)}` } : { count },
          ),
        ]
      : []),
    ...(count && fromMs && toMs ? [incidentMessage('incident.found.when', { firstAtMs: fromMs, lastAtMs: toMs })] : []),
    describeWhereabouts(loss, onHost),
  ]
}
