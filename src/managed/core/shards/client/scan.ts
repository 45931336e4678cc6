/**
 * A scatter-gather scan over all groups. Each group responds at a different time, and reports which slots it owned
 * then. Every slot is taken from exactly one response, so a slot that moves meanwhile is neither missed nor duplicated.
 *
 * Keys hash to slots, and the shard table assigns each slot to a group. `by` lists the members that replied. A
 * `Procedure` is a coroutine that yields to wait for replies and timers.
 */
import type { ShardTable } from '#core/observation'
import type { Pair, Query } from '../../statemachine'
import { backoff } from '#core/base'
import { decodeOwnedPage, encodeOwnedScan } from '../shard-queries'
import { all, sendRequest, pause, type Procedure, type Environment } from '../procedure'
import { isUnfinished, slotOf, SLOTS, slotsIn } from '#core/observation/slots'
import { ownerOf } from '../table'
import type { RoutingCache } from './routing-cache'
import { combinedFreshness, writtenElsewhere } from './positions'
import {
  failed,
  isFinal,
  locked,
  UNEXPECTED_REPLY,
  pauseMs,
  ROUTER_LIMITS,
  type Answered,
  type Failed,
  type RoutedResult,
  type RequestOptions,
} from './types'
import { requestOf, attemptOf, checkHasReplica, type Attempt } from './writes'

type ScanQuery = Extract<Query, { kind: 'scan' }>

/** One group's response. */
interface GroupPage extends Pick<Answered, 'kind' | 'by' | 'freshness'> {
  readonly group: number
  readonly slots: readonly number[]
  readonly pairs: readonly Pair[]
  /** The group has more keys after this one. Null if it has none. */
  readonly until: string | null
}

/**
 * By group and consistency level: the transactions that were prepared when the group first replied `locked`. The scan
 * waits only for these, or a steady load would starve it. A transaction prepared later was not committed when the scan
 * began.
 */
type Awaited = Map<string, readonly string[]>

/** Reads one group's page. `excluded`: slots that this response must not count for. */
function* scanGroup(
  query: ScanQuery,
  attempt: Attempt,
  excluded: ReadonlySet<number>,
  awaited: Awaited,
): Procedure<GroupPage | Failed> {
  const { group, withinMs, requirement } = attempt
  const awaitedKey = `${group} ${requirement?.level}`
  const response = yield* sendRequest(
    requestOf(attempt, 'read', encodeOwnedScan(query, awaited.get(awaitedKey))),
    withinMs,
  )
  if (response.kind !== 'answered') return response.kind === 'failed' ? response : failed('no-leader', response.message)
  const page = decodeOwnedPage(response.reply)
  if (page?.reply.kind === 'locked') {
    awaited.set(awaitedKey, page.awaited)
    return locked(page.reply.transaction)
  }
  if (page?.reply.kind !== 'pairs') return UNEXPECTED_REPLY
  const { pairs, more } = page.reply
  const slots = slotsIn(page.slots).filter((slot) => !excluded.has(slot))
  return {
    kind: 'answered',
    group,
    by: [response.by],
    freshness: response.freshness,
    slots,
    pairs,
    until: more ? (pairs.at(-1)?.key ?? query.from) : null,
  }
}

/** Returns the pairs up to the first key after which some group has more, and that key. */
function mergePages(pages: readonly GroupPage[]): { readonly pairs: readonly Pair[]; readonly until: string | null } {
  const [until = null] = pages.flatMap((page) => page.until ?? []).sort()
  const pairs = pages.flatMap((page) => {
    const slots = new Set(page.slots)
    return page.pairs.filter(({ key }) => slots.has(slotOf(key)) && (until === null || key <= until))
  })
  return { pairs: pairs.sort((one, other) => (one.key < other.key ? -1 : 1)), until }
}

/** Returns the groups that may own the slots: the target of a move owns them before the table says so. */
function candidates(table: ShardTable, slots: ReadonlySet<number>, isFirstTry: boolean): readonly number[] {
  const moving = isFirstTry
    ? []
    : table.moves.filter((move) => isUnfinished(move) && slotsIn(move.slots).some((slot) => slots.has(slot)))
  return [...new Set([...[...slots].map((slot) => ownerOf(table, slot)), ...moving.map(({ to }) => to)])]
}

/**
 * Queries groups until every slot is covered, or the deadline passes. Returns their pages, and on failure the groups
 * that did not respond (`silent`).
 */
function* gather(
  query: ScanQuery,
  options: RequestOptions,
  cache: RoutingCache,
  env: Environment,
): Procedure<{
  readonly pages: readonly GroupPage[]
  readonly failure: Failed | null
  readonly silent: readonly number[]
}> {
  const missing = new Set(Array.from({ length: SLOTS }, (_, slot) => slot))
  const pages: GroupPage[] = []
  const awaited: Awaited = new Map()
  for (let tries = 0; ; tries++) {
    const table = yield* cache.current(options.untilMs)
    if ('kind' in table) return { pages, failure: table, silent: [] }
    const groups = candidates(table, missing, tries === 0)
    const leftMs = options.untilMs - env.nowMs()
    const withinMs = Math.min(
      backoff(ROUTER_LIMITS.tryMs, tries),
      tries === 0 ? leftMs : Math.max(leftMs, ROUTER_LIMITS.tryMs),
    )
    // Read-your-writes cannot cover a slot that the session wrote in another group, so retry it as `strong`.
    const isStrong =
      tries > 0 &&
      options.requirement?.level === 'read-your-writes' &&
      groups.some((group) => [...writtenElsewhere(options.requirement, group)].some((slot) => missing.has(slot)))
    const responses = yield* all(
      groups.map(function* (group) {
        const excluded = isStrong ? new Set<number>() : writtenElsewhere(options.requirement, group)
        return (
          checkHasReplica(table, group, options) ??
          (yield* scanGroup(
            query,
            attemptOf(options, { group, withinMs, untilMs: options.untilMs }, isStrong),
            excluded,
            awaited,
          ))
        )
      }),
    )
    for (const response of responses) {
      const slots = response.kind === 'answered' ? response.slots.filter((slot) => missing.delete(slot)) : []
      if (response.kind === 'answered' && slots.length > 0) pages.push({ ...response, slots })
    }
    if (missing.size === 0) return { pages, failure: null, silent: [] }
    const failures = responses.filter((response) => response.kind === 'failed')
    const finalFailure = failures.find((each) => isFinal(each, options) && each.code !== 'no-data')
    if (finalFailure !== undefined) return { pages, failure: finalFailure, silent: [] }
    if (env.nowMs() >= options.untilMs || (failures.length > 0 && failures.every((each) => isFinal(each, options)))) {
      const lock = failures.find(({ code }) => code === 'locked')
      if (lock !== undefined) return { pages, failure: lock, silent: [] }
      const silent = groups.filter((_, at) => responses[at]?.kind === 'failed')
      const [cause = failed('no-leader', 'The slots are being handed over.')] = failures
      const summary =
        silent.length === 0
          ? 'No group answered'
          : `${silent.length === 1 ? 'Group' : 'Groups'} ${silent.join(', ')} did not answer`
      return {
        pages,
        failure: failed(cause.code, `${summary} for ${missing.size} of 1,024 slots. ${cause.message}`),
        silent,
      }
    }
    yield* pause(pauseMs(tries, ROUTER_LIMITS.pauseMsMax))
    yield* cache.refresh()
  }
}

export function* scanAll(
  query: ScanQuery,
  options: RequestOptions,
  cache: RoutingCache,
  env: Environment,
): Procedure<RoutedResult> {
  for (let { from } = query; ;) {
    const { pages, failure, silent } = yield* gather({ ...query, from }, options, cache, env)
    const { pairs, until } = mergePages(pages)
    const page = {
      kind: 'pairs',
      pairs: pairs.slice(0, query.limit),
      more: until !== null || pairs.length > query.limit,
    } as const
    if (failure !== null)
      return silent.length > 0 && pages.length > 0 ? { ...failure, partial: { page, silent } } : failure
    if (pairs.length > 0 || until === null || query.limit === 0)
      return {
        kind: 'answered',
        reply: page,
        group: null,
        by: [...new Set(pages.flatMap(({ by }) => by))],
        freshness: combinedFreshness(pages),
      }
    // The whole page belonged to slots that another response covers, so fetch the next.
    from = `${until}\0`
  }
}
