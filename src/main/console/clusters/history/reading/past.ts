/** What a read sees of the history, on whichever thread it runs. */
import type { DerivationInput } from '#contract/groups'
import { diff, UNIT_MS, type Result } from '#core/base'
import type { ClusterMoment } from '#core/observation'
import { advanceDerivationState, INITIAL_DERIVATION_STATE, type Thresholds } from '#core/observe'
import { expandAllGroups } from '../group-compaction'
import { momentAt } from '../observation-reader'
import type { Stores } from '../stores'

/** A group whose members are all unreachable is taken from the moment this long before. */
const LOOKBACK_MS = 10 * UNIT_MS.min

export interface Past extends Pick<Stores, 'observations' | 'samples' | 'events' | 'activity'> {
  /** Outlives the read. A page requests one moment repeatedly: for its list, its drawer and its summary. */
  readonly cache: { last?: DerivationInput }
}

/** Input and output are plain data, which is copied between threads. List each in `console/history-worker.ts`. */
export interface PastRead<Input, Output, Code extends string = never> {
  readonly name: string
  /** Those whose observations and samples it reads. The worker sees no others. */
  readonly clusterIds: (input: Input) => readonly string[]
  readonly run: (past: Past, input: Input) => Result<Output, Code>
}

/** A read whose `signal` aborts before its turn is dropped. */
export type ReadPast = <Input, Output, Code extends string>(
  read: PastRead<Input, Output, Code>,
  input: Input,
  signal?: AbortSignal,
) => Promise<Result<Output, Code | 'unavailable'>>

export interface PastMoment {
  readonly clusterId: string
  readonly atMs: number
  readonly thresholds: Thresholds
}

export const clusterRead = <Input extends { readonly clusterId: string }, Output, Code extends string = never>(
  name: string,
  run: PastRead<Input, Output, Code>['run'],
): PastRead<Input, Output, Code> => ({ name, clusterIds: ({ clusterId }) => [clusterId], run })

/** Returns the moment with all groups, which may be too large for a message. */
export const fullMomentAt = (past: Pick<Past, 'observations'>, clusterId: string, atMs: number): ClusterMoment =>
  momentAt(past.observations, clusterId, atMs, expandAllGroups)

/** Returns a recorded moment with what its derivation needs. */
export function derivationInputAt(
  past: Pick<Past, 'observations'>,
  { clusterId, atMs, thresholds }: PastMoment,
): DerivationInput {
  const moment = fullMomentAt(past, clusterId, atMs)
  const before = moment.observations.some(({ reachability }) => reachability !== 'ok')
    ? fullMomentAt(past, clusterId, Math.max(0, atMs - LOOKBACK_MS))
    : null
  const ranking = before && advanceDerivationState(INITIAL_DERIVATION_STATE, before, thresholds).ranking
  const prior = advanceDerivationState({ ...INITIAL_DERIVATION_STATE, ranking }, moment, thresholds)
  return { moment, thresholds, prior }
}

export function cachedInputAt(past: Past, wanted: PastMoment): DerivationInput {
  const { last } = past.cache
  const isSame = last?.moment.clusterId === wanted.clusterId && last.moment.atMs === wanted.atMs
  if (isSame && diff(last.thresholds, wanted.thresholds) === undefined) return last
  return (past.cache.last = derivationInputAt(past, wanted))
}
