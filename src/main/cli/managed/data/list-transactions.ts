/**
 * `quorate data transactions`. The console knows since when a transaction has been in doubt, but only for the first
 * transactions and keys. Any member of a group knows the rest, so neither source needs a majority.
 */
import type { SagaSummary } from '#core/observation'
import { formatDuration, type ShardsDerivation } from '#core/observe'
import { all, describeSaga, listUnfinished, ownerOf, type Unfinished } from '#managed/core/shards'
import { failed, type Outcome } from '../../outcome'
import { formatTable } from '../../columns'
import { responseOutcome, escapeControlCharacters } from './response'
import type { ObservedDataConnection } from './cluster-connection'

const LIMITS = { lookMs: 3_000, keysShown: 8 } as const

/** The report of each group; null if none of its members responded. */
type GroupReports = ReadonlyMap<number, Unfinished | null>

function transactionsIn({ inDoubt, inDoubtCount, groups: groupStates }: ShardsDerivation, reports: GroupReports) {
  const prepared = [...reports].flatMap(([group, report]) =>
    (report?.prepared ?? []).map((each) => ({ ...each, group })),
  )
  const isDown = (group: number): boolean =>
    groupStates.some(({ id, state }) => id === group && (state === 'lost' || state === 'leaderless'))
  // Other prepared transactions are ordinary commits in progress.
  const unobserved = prepared.filter(
    ({ id, coordinator }) =>
      (inDoubtCount > inDoubt.length || isDown(coordinator)) && !inDoubt.some((each) => each.id === id),
  )
  const listed = [
    ...inDoubt,
    ...new Map(
      unobserved.map(({ id, coordinator, groups }) => [
        id,
        { id, coordinator, groups, holders: [], sinceAtMs: null, forMs: null, waitsFor: [coordinator] },
      ]),
    ).values(),
  ]
  return listed.map(({ id, coordinator, groups, holders, sinceAtMs, forMs, waitsFor }) => ({
    id,
    coordinator,
    groups,
    sinceAtMs,
    forMs,
    waitsFor,
    isBlocked: waitsFor.some(isDown),
    // The observed key list may be truncated, so a group's own report replaces it.
    keys: [
      ...new Map(
        [...holders, ...prepared.filter((each) => each.id === id)].map(({ group, keys }) => [group, keys]),
      ).values(),
    ]
      .flat()
      .sort(),
  }))
}

function sagasIn({ sagas, table }: ShardsDerivation, reports: GroupReports) {
  const reported = [...reports].flatMap(([group, report]) =>
    (report?.sagas ?? []).map((saga) => ({
      ...describeSaga(saga, (slot) => ownerOf(table, slot)),
      group,
      waitsFor: null,
      forMs: null,
    })),
  )
  return [...sagas, ...reported.filter(({ id }) => !sagas.some((each) => each.id === id))].filter(
    ({ state }) => state === 'running' || state === 'turning-back',
  )
}

const keysText = (keys: readonly string[]): string =>
  escapeControlCharacters(keys.slice(0, LIMITS.keysShown).join(', ')) +
  (keys.length > LIMITS.keysShown ? ` and ${keys.length - LIMITS.keysShown} more` : '')
const sinceText = (forMs: number | null): string => (forMs === null ? '?' : `${formatDuration(forMs)} ago`)

function waitText(waitsFor: SagaSummary['waitsFor']): string {
  if (waitsFor === null) return '-'
  if ('group' in waitsFor) return `group ${waitsFor.group}`
  return 'key' in waitsFor
    ? `key ${escapeControlCharacters(waitsFor.key)} to have the value that the undo step expects`
    : `transaction ${waitsFor.transaction}`
}

function textOf(transactions: ReturnType<typeof transactionsIn>, sagas: ReturnType<typeof sagasIn>): string {
  const inDoubt = transactions.map(({ id, forMs, waitsFor, isBlocked, keys }) => [
    id,
    sinceText(forMs),
    `group ${waitsFor.join(', ')}${isBlocked ? ' (no majority)' : ''}`,
    keysText(keys),
  ])
  const open = sagas.map(({ id, state, forMs, waitsFor, steps }) => [
    id,
    state.replace('-', ' '),
    sinceText(forMs),
    waitText(waitsFor),
    steps.map((step) => step.state).join(', '),
  ])
  return [
    inDoubt.length === 0
      ? 'No transaction is in doubt.'
      : `${inDoubt.length === 1 ? '1 transaction is' : `${inDoubt.length} transactions are`} in doubt. Each resolves automatically once the group that it is waiting for is back.\n${formatTable([['TRANSACTION', 'SINCE', 'WAITS FOR', 'KEYS'], ...inDoubt])}\n`,
    open.length === 0
      ? 'There are no unfinished sagas.'
      : formatTable([['SAGA', 'STATE', 'SINCE', 'WAITS FOR', 'STEPS'], ...open]),
  ].join('\n')
}

export async function listPendingTransactions(
  { cluster, client, timeoutMs, view }: ObservedDataConnection,
  isJson: boolean,
): Promise<Outcome> {
  const toOutcome = (
    transactions: ReturnType<typeof transactionsIn>,
    sagas: ReturnType<typeof sagasIn>,
    silentGroups: readonly number[],
  ): Outcome => {
    const response = {
      outcome: 'done',
      text: textOf(transactions, sagas),
      fields: { transactions, sagas, silentGroups },
    } as const
    const warning = `No member of group ${silentGroups.join(', ')} responded, so its keys and sagas are not listed.`
    return responseOutcome(
      { command: 'transactions', cluster },
      silentGroups.length === 0 ? response : { ...response, warning },
      isJson,
    )
  }
  // With one group a transaction is one log entry.
  if (client.shards === undefined) return toOutcome([], [], [])
  const observed = await view()
  if (!observed.ok) return failed(observed.error)
  const { shards } = observed.value.derivation
  if (shards === undefined)
    return failed({
      code: 'unreachable',
      message: `No member of ${cluster.name} has responded yet.`,
      hint: 'Try again once the cluster has started.',
    })
  const queriedGroups = shards.groups.filter(({ margin }) => margin?.answering !== 0).map(({ id }) => id)
  const found = await client.shards.execute(function* (router) {
    yield* router.table(client.nowMs() + timeoutMs)
    return yield* all(queriedGroups.map((group) => listUnfinished(group, Math.min(timeoutMs, LIMITS.lookMs))))
  }, [])
  const reports = new Map(shards.groups.map(({ id }) => [id, found[queriedGroups.indexOf(id)] ?? null]))
  return toOutcome(
    transactionsIn(shards, reports),
    sagasIn(shards, reports),
    shards.groups.filter(({ id, state }) => state !== 'empty' && reports.get(id) === null).map(({ id }) => id),
  )
}
