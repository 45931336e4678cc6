/**
 * `quorate data transactions`. The console knows since when a transaction is in doubt, but only the first transactions
 * and keys. Any member of a group knows the rest, so neither needs a majority.
 */
import type { SagaBrief } from '../../../core/observation'
import { durationInWords, type ShardsDerivation } from '../../../core/observe'
import { all, describeSaga, listUnfinished, ownerOf, type Unfinished } from '../../../core/shards'
import { failed, type Outcome } from '../outcome'
import { columns } from '../table'
import { answered, onOneLine } from './answer'
import type { WatchedCluster } from './reach'

const LIMITS = { lookMs: 3_000, keysShown: 8 } as const

/** By group; null if no member of it answered. */
type Looks = ReadonlyMap<number, Unfinished | null>

function transactionsIn({ inDoubt, inDoubtCount, groups: standings }: ShardsDerivation, looks: Looks) {
  const prepared = [...looks].flatMap(([group, look]) => (look?.prepared ?? []).map((each) => ({ ...each, group })))
  const isDown = (group: number): boolean =>
    standings.some(({ id, state }) => id === group && (state === 'lost' || state === 'leaderless'))
  // The others are ordinary commits that are under way.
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
    // Observed keys may be cut, so a group's own answer replaces them.
    keys: [
      ...new Map(
        [...holders, ...prepared.filter((each) => each.id === id)].map(({ group, keys }) => [group, keys]),
      ).values(),
    ]
      .flat()
      .sort(),
  }))
}

function sagasIn({ sagas, table }: ShardsDerivation, looks: Looks) {
  const looked = [...looks].flatMap(([group, look]) =>
    (look?.sagas ?? []).map((saga) => ({
      ...describeSaga(saga, (slot) => ownerOf(table, slot)),
      group,
      waitsFor: null,
      forMs: null,
    })),
  )
  return [...sagas, ...looked.filter(({ id }) => !sagas.some((each) => each.id === id))].filter(
    ({ state }) => state === 'running' || state === 'turning-back',
  )
}

const keysText = (keys: readonly string[]): string =>
  onOneLine(keys.slice(0, LIMITS.keysShown).join(', ')) +
  (keys.length > LIMITS.keysShown ? ` and ${keys.length - LIMITS.keysShown} more` : '')
const sinceText = (forMs: number | null): string => (forMs === null ? '?' : `${durationInWords(forMs)} ago`)

function waitText(waitsFor: SagaBrief['waitsFor']): string {
  if (waitsFor === null) return '-'
  if ('group' in waitsFor) return `group ${waitsFor.group}`
  return 'key' in waitsFor
    ? `key ${onOneLine(waitsFor.key)} to hold what the undo expects`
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
      : `${inDoubt.length === 1 ? '1 transaction is' : `${inDoubt.length} transactions are`} in doubt. Each ends by itself once the group that it waits for is back.\n${columns([['TRANSACTION', 'SINCE', 'WAITS FOR', 'KEYS'], ...inDoubt])}\n`,
    open.length === 0 ? 'No saga is unfinished.' : columns([['SAGA', 'STATE', 'SINCE', 'WAITS FOR', 'STEPS'], ...open]),
  ].join('\n')
}

export async function unfinished(
  { cluster, client, timeoutMs, view }: WatchedCluster,
  isJson: boolean,
): Promise<Outcome> {
  const tell = (
    transactions: ReturnType<typeof transactionsIn>,
    sagas: ReturnType<typeof sagasIn>,
    silentGroups: readonly number[],
  ): Outcome => {
    const answer = {
      outcome: 'done',
      text: textOf(transactions, sagas),
      fields: { transactions, sagas, silentGroups },
    } as const
    const warning = `No member of group ${silentGroups.join(', ')} answered. Its keys and sagas are missing here.`
    return answered(
      { command: 'transactions', cluster },
      silentGroups.length === 0 ? answer : { ...answer, warning },
      isJson,
    )
  }
  // With one group a transaction is one log entry.
  if (client.shards === undefined) return tell([], [], [])
  const seen = await view()
  if (!seen.ok) return failed(seen.error)
  const { shards } = seen.value.derivation
  if (shards === undefined)
    return failed({
      code: 'unreachable',
      message: `No member of ${cluster.name} has answered yet.`,
      hint: 'Try again once the cluster has started.',
    })
  const asked = shards.groups.filter(({ margin }) => margin?.answering !== 0).map(({ id }) => id)
  const found = await client.shards.carryOut(function* (router) {
    yield* router.table(client.nowMs() + timeoutMs)
    return yield* all(asked.map((group) => listUnfinished(group, Math.min(timeoutMs, LIMITS.lookMs))))
  }, [])
  const looks = new Map(shards.groups.map(({ id }) => [id, found[asked.indexOf(id)] ?? null]))
  return tell(
    transactionsIn(shards, looks),
    sagasIn(shards, looks),
    shards.groups.filter(({ id, state }) => state !== 'empty' && looks.get(id) === null).map(({ id }) => id),
  )
}
