/** Reads the logs and hosts of an unobserved period, within fixed limits. */
import type { LogExcerpt } from '#contract/logs'
import { localize, t } from '#core/base'
import { withTimeoutOr } from '../../platform/time/with-timeout'
import { TIMING } from '../causes/capture'
import { isOwn } from '../causes/lines'
import type { Readers } from '../causes/read-member'
import { findEpisodes, type Episode } from './episodes'
import { landmarksOf, type PastEvidence, type PastMember } from './evidence'

const LIMITS = {
  /** In each read. */
  entriesMax: 1_000,
  /** In a long log, context lines are read for at most this many episodes, newest first. */
  episodesMax: 5,
  membersMax: 16,
  /** What the logs show waits this long for the hosts' states. */
  hostWaitMs: 3_000,
} as const

const TOO_LONG = {
  source: 'log',
  code: 'truncated',
  ...localize({ message: t`The log is too long to be searched all the way back to the start of the period.` }),
}

export type PastReaders = Pick<Readers, 'nowMs' | 'logs' | 'hostState'>

const isCut = ({ sources }: LogExcerpt): boolean =>
  sources.some(({ kind, isTruncated }) => isTruncated && kind !== 'kernel')

/**
 * A short log is read whole. A long one is searched on its host for starts, ends and promotions, and then read around
 * what that has found.
 */
export class PastReader {
  readonly #readers: PastReaders
  readonly #known: PastEvidence
  readonly #signal: AbortSignal
  /** By member whose log is too long: the time from which all of its lines have been read. */
  readonly #wholeSinceMs = new Map<string, number>()

  /** `known` has the polls, and no entries yet. */
  constructor(readers: PastReaders, known: PastEvidence, signal: AbortSignal) {
    this.#readers = readers
    this.#known = known
    this.#signal = signal
  }

  /** If a host is slow to report its state, `onLogs` first gets the evidence without any. */
  async read(onLogs?: (evidence: PastEvidence) => void): Promise<PastEvidence> {
    const suspectIds = findEpisodes(this.#known).flatMap(({ capture, failovers }) => [
      ...capture.nodeIds,
      ...failovers.map(({ to }) => to.nodeId),
    ])
    const rankOf = ({ nodeId }: PastMember): number => Number(!suspectIds.includes(nodeId))
    const ranked = this.#known.members.toSorted((one, other) => rankOf(one) - rankOf(other))
    const skipped = ranked.splice(LIMITS.membersMax)
    const surveyed = await inTurns(ranked, (member) => this.#survey(member))
    const evidenceOf = (members: readonly PastMember[]): PastEvidence => ({
      ...this.#known,
      members: [...members, ...skipped],
    })
    const found = findEpisodes(evidenceOf(surveyed))
    const episodes = found
      .filter(({ kind, untilMs }) => kind !== 'switchover' || untilMs === null)
      .slice(-LIMITS.episodesMax)
    const times = episodes.flatMap(({ sinceMs }) => sinceMs ?? [])
    const failedIds = episodes.flatMap(({ capture }) => capture.nodeIds)
    const stops = found.filter(({ isClean }) => isClean).slice(-LIMITS.episodesMax)
    const logged = await inTurns(surveyed, (member) => this.#deepen(member, times, stops))
    const examined = inTurns(logged, (member) => this.#withHostState(member, failedIds.includes(member.nodeId)))
    if ((await withTimeoutOr<PastMember[] | null>(examined, LIMITS.hostWaitMs, null)) === null)
      onLogs?.(evidenceOf(logged))
    return evidenceOf(await examined)
  }

  #logs({ nodeId }: PastMember, sinceMs: number, untilMs: number, anyOf?: readonly string[]): Promise<LogExcerpt> {
    const query = { clusterId: this.#known.clusterId, nodeId, sinceMs, untilMs, limit: LIMITS.entriesMax }
    return this.#readers.logs({ ...query, ...(anyOf && { anyOf, skipsKernel: true }) }, this.#signal)
  }

  async #survey(member: PastMember): Promise<PastMember> {
    const { fromMs, toMs, table } = this.#known
    const sinceMs = Math.max(0, fromMs - TIMING.faultMs)
    const latest = await this.#logs(member, sinceMs, toMs)
    const startOf = (excerpt: LogExcerpt): number =>
      isCut(excerpt) ? (excerpt.entries.find(isOwn)?.atMs ?? toMs) : sinceMs
    if (isCut(latest)) this.#wholeSinceMs.set(member.nodeId, startOf(latest))
    const found = isCut(latest) ? await this.#logs(member, sinceMs, toMs, landmarksOf(table)) : latest
    const own = found.sources.filter(({ kind }) => kind !== 'kernel' && kind !== 'engine')
    const isRead = own.length > 0 && own.every(({ problem }) => problem === null)
    const read = withEntries(member, [latest, found])
    const readAtMs = this.#readers.nowMs()
    const readSinceMs = Math.min(startOf(latest), startOf(found))
    return {
      ...read,
      logSpan: isRead ? [Math.max(readSinceMs, await this.#keptSinceMs(read, sinceMs)), readAtMs] : null,
      unread: [
        ...[...latest.sources, ...found.sources].flatMap(({ kind, problem }) =>
          problem ? { source: kind, ...problem } : [],
        ),
        ...(isRead && isCut(found) ? [TOO_LONG] : []),
      ],
    }
  }

  /** A log without a line from before the period may have been rotated, and have lost the shutdown that it logged. */
  async #keptSinceMs({ nodeId, before, entries }: PastMember, sinceMs: number): Promise<number> {
    const { clusterId, fromMs } = this.#known
    const firstMs = Math.min(...entries.filter(isOwn).map(({ atMs }) => atMs))
    if (before === undefined || firstMs <= fromMs || firstMs === Infinity) return 0
    const query = { clusterId, nodeId, sinceMs: 0, untilMs: sinceMs, limit: 1, skipsKernel: true }
    return (await this.#readers.logs(query, this.#signal)).entries.length > 0 ? 0 : firstMs
  }

  async #deepen(member: PastMember, times: readonly number[], stops: readonly Episode[]): Promise<PastMember> {
    const { fromMs, toMs } = this.#known
    const wholeSinceMs = this.#wholeSinceMs.get(member.nodeId) ?? -Infinity
    const excerpts: LogExcerpt[] = []
    // A read keeps the newest lines, so it ends at the failure, and reaches back to the member's last sign of life.
    for (const atMs of times.filter((each) => each - TIMING.faultMs < wholeSinceMs))
      excerpts.push(await this.#logs(member, Math.min(fromMs, atMs), atMs + TIMING.slackMs))
    // A stop looks clean if the search has missed the failed start that followed it.
    for (const { sinceMs, untilMs, capture } of stops)
      if (sinceMs !== null && sinceMs < wholeSinceMs && capture.nodeIds.includes(member.nodeId))
        excerpts.push(await this.#logs(member, sinceMs, untilMs ?? toMs))
    return withEntries(member, excerpts)
  }

  async #withHostState(member: PastMember, hasFailed: boolean): Promise<PastMember> {
    const { clusterId } = this.#known
    const isReachable = member.host && member.unread?.every(({ code }) => code !== 'unreachable')
    const state =
      hasFailed && isReachable ? await this.#readers.hostState(clusterId, member.nodeId, this.#signal) : null
    const atMs = member.logSpan?.[1] ?? this.#readers.nowMs()
    return { ...member, hostStates: state?.ok ? [{ ...state.value, atMs }] : [] }
  }
}

function withEntries(member: PastMember, excerpts: readonly LogExcerpt[]): PastMember {
  const all = [...member.entries, ...excerpts.flatMap(({ entries }) => entries)]
  return { ...member, entries: [...new Map(all.map((each) => [each.id, each])).values()] }
}

/** Hosts are read at once, and the members of one host in turn, since an SSH server allows few sessions. */
async function inTurns(
  members: readonly PastMember[],
  read: (member: PastMember) => Promise<PastMember>,
): Promise<PastMember[]> {
  const hosts = [...Map.groupBy(members, ({ host, nodeId }) => host ?? nodeId).values()]
  async function readHost(onHost: readonly PastMember[]): Promise<PastMember[]> {
    const done: PastMember[] = []
    for (const member of onHost) done.push(await read(member))
    return done
  }
  return (await Promise.all(hosts.map(readHost))).flat()
}
