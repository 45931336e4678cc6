/** Follows who leads a cluster: a time without a leader, and an election, are signs. Pure. */
import { isOrdered, leaderOf, takesWrites, type Sentence } from '../../../core/observe'
import { words } from './case'
import { INCIDENT_LIMITS } from './limits'
import { nameIn, type Scene, type Sign } from './signs'

/** A time in which writes go on. */
interface Reign {
  /** Null if the cluster needs no leader. */
  readonly leaderId: string | null
  readonly fenceKey: string
  /** Empty if it is not known, or does not tell reigns apart. */
  readonly fence: string
}

/** From the end of one reign to the beginning of the next. */
export interface Vacancy {
  /** Null if the console did not see it end. */
  readonly from: Reign | null
  readonly sinceMs: number
  /**
   * When the other members last heard the old leader: one that hangs or is cut off is of no use long before they give
   * it up.
   */
  missedSinceMs: number
  /** Its time before the state was last unknown. `missedSinceMs` then is when the state was known again. */
  countedMs: number
  /** The state was unknown for so long that nobody can say how long it lasted. */
  isPartlySeen: boolean
  /** Null while nobody leads. */
  filled: { readonly by: Reign; readonly atMs: number } | null
  /** The user asked for it, or for what led to it. */
  isPlanned: boolean
  /** The primary stayed, and its commits waited for standbys. */
  isWait: boolean
}

function reignIn({ derivation }: Scene): Reign | null {
  const { fence, store, margin } = derivation
  if (store !== undefined && (margin.canLose ?? -1) >= 0)
    return { leaderId: null, fenceKey: 'fence.unknown', fence: '' }
  const leaderId = leaderOf(derivation)
  if (leaderId === null) return null
  return 'value' in fence && isOrdered(fence.value)
    ? { leaderId, fenceKey: `fence.${fence.value.kind}`, fence: fence.value.label ?? String(fence.value.value) }
    : { leaderId, fenceKey: 'fence.unknown', fence: '' }
}

function lastHeard(
  { moment, derivation: { atMs } }: Scene,
  nodeId: string | null | undefined,
  isReplaced: boolean,
): number {
  const links = moment.observations.flatMap((said) =>
    said.links.flatMap(({ peerId, connected, silentForMs }) =>
      peerId === nodeId && typeof silentForMs === 'number'
        ? [{ connected, silentForMs, heardAtMs: said.atMs - silentForMs }]
        : [],
    ),
  )
  const agoMs = atMs - Math.max(...links.map(({ heardAtMs }) => heardAtMs))
  if (agoMs > INCIDENT_LIMITS.missedAfterMs) return agoMs < INCIDENT_LIMITS.aftermathMs ? atMs - agoMs : atMs
  // A killed leader may be replaced between two looks of the console. On a closed link even a short silence counts.
  const closedMs = Math.min(
    ...links.flatMap(({ connected, silentForMs }) => (connected === false ? [silentForMs] : [])),
  )
  return isReplaced && closedMs < INCIDENT_LIMITS.newsMs ? atMs - closedMs : atMs
}

/** Such a reign lasts through configurations: members come and go, and writes wait for them, while the first stays. */
const isAppointed = ({ fenceKey }: Reign): boolean => fenceKey === 'fence.configuration'
const isSame = (one: Reign | null, other: Reign): boolean =>
  one?.leaderId === other.leaderId &&
  (one.fence === other.fence || one.fence === '' || other.fence === '' || isAppointed(other))

/** How many groups take writes. */
export const writersIn = ({ totals }: Scene['derivation']): number =>
  totals?.kinds.filter(({ kind }) => takesWrites(kind)).reduce((sum, { total }) => sum + total, 0) ?? 1

export class Reigns {
  vacancy: Vacancy | null = null
  private last: Reign | null = null
  private unknownSinceMs: number | null = null

  /** What happened while nobody looked is not known. */
  forget(): void {
    this.vacancy = this.last = null
  }

  /** Returns the sign of the vacancy that lasts, or that still waits for its cause. */
  step(scene: Scene, isPlanned: boolean): Sign | null {
    const { atMs, state } = scene.derivation
    // Of several groups the derivation names the leader of the worst, which may be another group at any time.
    if (writersIn(scene.derivation) !== 1) return null
    if (state === 'unknown') {
      this.unknownSinceMs ??= atMs
      if ((this.vacancy?.filled ?? null) === null) return null
    }
    const [before, named] = [this.last, reignIn(scene)]
    const now = state === 'no-quorum' ? null : named
    this.last = now ?? before
    const hasEnded = now === null ? state === 'no-quorum' : before !== null && !isSame(before, now)
    if (hasEnded && this.vacancy?.filled !== null) {
      const missedSinceMs = lastHeard(scene, before?.leaderId, now !== null)
      this.vacancy = {
        from: before,
        sinceMs: atMs,
        missedSinceMs,
        countedMs: 0,
        isPartlySeen: false,
        filled: null,
        isPlanned,
        isWait: false,
      }
    }
    if (state !== 'unknown') this.leaveOutUnknown(now, atMs)
    const { vacancy } = this
    if (vacancy === null) return null
    if (vacancy.filled === null)
      vacancy.isWait =
        named !== null && (now === null || vacancy.isWait) && (vacancy.from ?? named).leaderId === named.leaderId
    if (now !== null) vacancy.filled ??= { by: now, atMs }
    const { from, sinceMs, filled } = vacancy
    const common = { key: `vacancy:${sinceMs}`, family: 'effect', sinceMs, isPresent: true } as const
    const hasPrimary = scene.derivation.rule === 'primary'
    const why = hasPrimary
      ? { likelyCause: 'cause.primary-gone', advice: 'advice.promote' }
      : { likelyCause: 'cause.election-not-won', advice: 'advice.check-links' }
    const outage = {
      ...common,
      cause: 'quorum-lost',
      nodeIds: [],
      isSure: false,
      sentence: words('incident.outage'),
      likelyCause: 'cause.several-down',
      advice: 'advice.restore-members',
    }
    if (vacancy.isWait) return outage
    if (from === null)
      return {
        ...common,
        cause: 'no-leader',
        nodeIds: [],
        isSure: false,
        sentence: words(hasPrimary ? 'incident.found-leaderless.primary' : 'incident.found-leaderless'),
        ...why,
      }
    vacancy.isPlanned ||=
      isPlanned ||
      (filled !== null && filled.by.leaderId !== from.leaderId && filled.by.leaderId === scene.lab?.options.prefer?.[0])
    if (from.leaderId === null || (isAppointed(from) && (filled === null || isSame(from, filled.by)))) return outage
    return {
      ...common,
      cause: 'stepped-down',
      nodeIds: isShortOfVoters(scene) ? [] : [from.leaderId],
      isSure:
        !vacancy.isPlanned &&
        atMs - sinceMs >= INCIDENT_LIMITS.causeWaitMs &&
        (filled === null || !isSame(from, filled.by)),
      sentence: words(hasPrimary ? 'incident.stepped-down.primary' : 'incident.stepped-down', {
        name: nameIn(scene, from.leaderId),
      }),
      ...(hasPrimary
        ? { likelyCause: 'cause.stepped-down.primary', advice: 'advice.watch-primary' }
        : { likelyCause: 'cause.stepped-down', advice: 'advice.watch-leader' }),
    }
  }

  /** A time in which the state was unknown is no time without a leader. */
  private leaveOutUnknown(now: Reign | null, atMs: number): void {
    const { vacancy, unknownSinceMs } = this
    this.unknownSinceMs = null
    if (unknownSinceMs === null || vacancy?.filled !== null) return
    if (vacancy.sinceMs < unknownSinceMs) vacancy.countedMs += Math.max(0, unknownSinceMs - vacancy.missedSinceMs)
    vacancy.missedSinceMs = atMs
    vacancy.isPartlySeen ||= atMs - unknownSinceMs > INCIDENT_LIMITS.aftermathMs
    // The same leader is back in sight, and may never have been away.
    if (
      now !== null &&
      isSame(vacancy.from, now) &&
      (vacancy.isPartlySeen || vacancy.countedMs < INCIDENT_LIMITS.needMs)
    )
      this.vacancy = null
  }
}

const isShortOfVoters = ({ derivation: { margin } }: Scene): boolean => margin.answering < margin.needed

/** `afterMs` is 0 if the console saw no time without a leader, or not all of it. */
export function outcomeOf(scene: Scene, { from, isWait, isPartlySeen }: Vacancy, by: Reign, afterMs: number): Sentence {
  if (isWait || by.leaderId === null || (isAppointed(by) && isSame(from, by)))
    return words(isPartlySeen ? 'incident.went-on.unseen' : 'incident.went-on', { afterMs })
  const parameters = { leader: nameIn(scene, by.leaderId), fenceKey: by.fenceKey, fence: by.fence, afterMs }
  const how =
    `${by.leaderId === from?.leaderId ? 'led-again' : 'took-over'}${by.fence === '' ? '.unfenced' : ''}` as const
  return words(from !== null && afterMs > 0 ? `incident.${how}.after` : `incident.${how}`, parameters)
}
