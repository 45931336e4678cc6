/** What the claim that writes go on rests on. */
import type { ClusterMoment } from '../observation'
import { message } from './message-builders'
import type { ClusterDerivation, WriteEvidence } from './types'
import { CONFIRMED_FOR_MS } from './writes'

export function evidenceOf(
  { writes, atMs }: Pick<ClusterDerivation, 'writes' | 'atMs'>,
  { observations }: ClusterMoment,
): WriteEvidence {
  if (writes !== 'accepted' && writes !== 'partial') return { kind: 'none' }
  const responding = observations.filter(({ reachability }) => reachability === 'ok')
  const ofCanary = responding.some(({ clientWrites }) => clientWrites?.isIdle)
    ? 'evidence.canary-idle'
    : 'evidence.canary'
  // The canary's own writes are commits too, so it comes first.
  if (responding.some(({ canary }) => canary?.outcome === 'confirmed' && atMs - canary.atMs <= CONFIRMED_FOR_MS))
    return { kind: 'canary', sentence: message(writes === 'partial' ? 'evidence.canary-only' : ofCanary) }
  const times = responding.map(({ progress }) => progress?.committedAtMs).filter((each) => each !== undefined)
  const agoMs = atMs - Math.max(...times.filter((each) => each !== null))
  if (agoMs <= CONFIRMED_FOR_MS + (responding[0]?.graceMs ?? 0))
    return {
      kind: 'commits',
      sentence: message('evidence.commits', { agoMs: 1_000 * Math.max(1, Math.floor(agoMs / 1_000)) }),
    }
  if (writes === 'partial' || responding.some(({ progress }) => progress?.hasObstacle))
    return { kind: 'none', sentence: message('evidence.obstacle') }
  if (responding.some(({ clientWrites }) => clientWrites?.isTooEarly))
    return { kind: times.length > 0 ? 'idle' : 'none', sentence: message('evidence.early') }
  const isHindered = responding.some(({ clientWrites }) => clientWrites?.failingLogins ?? clientWrites?.slow)
  return times.length > 0
    ? { kind: 'idle', sentence: message(isHindered ? 'evidence.obstacle' : 'evidence.idle') }
    : { kind: 'none', sentence: message('evidence.unseen') }
}
