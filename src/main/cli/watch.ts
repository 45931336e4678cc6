/** `quorate observe --watch`: prints a line for each change. */
import { setTimeout as sleep } from 'node:timers/promises'
import { oneLine, type Failure, type Result } from '#core/base'
import type { ClusterMoment } from '#core/observation'
import { formatTimeOfDay, type ClusterDerivation } from '#core/observe'
import { formatFor } from '#console/engines/messages'
import { EXIT } from './exit-codes'
import { exitCodeOf, failed, type Outcome } from './outcome'
import { observationJson, type ClusterIdentity } from '../public-json/observation'

const POLL_INTERVAL_MS = 500

export interface Observed {
  readonly cluster: ClusterIdentity
  readonly moment: ClusterMoment
  readonly derivation: ClusterDerivation
  /** The connection error, if no member responded. */
  readonly failure: Failure | null
  /** Paragraphs about its open incidents, if a console monitors it. */
  readonly incidents?: readonly string[]
  /** It has lost writes, or may have, and nobody has acknowledged that. */
  readonly hasLoss?: boolean
}

/** Runs one round of observations. */
export type ObserveOnce = () => Promise<Result<Observed>>

export interface Watcher {
  readonly out: (text: string) => void
  readonly stop: AbortSignal
}

/** Returns a key for change detection: everything in the summary except durations and metrics. */
const changeKey = ({ state, writes, need, margin, sentence, totals }: ClusterDerivation): string =>
  JSON.stringify([
    state,
    writes,
    need,
    margin.canLose,
    totals?.total,
    totals?.conditions,
    margin.voters,
    margin.answering,
    ...(sentence.rest ?? [sentence]).map(({ key, parameters }) => [
      key.startsWith('trouble.lasting') ? parameters['whoKey'] : key,
      Object.entries(parameters).filter(
        ([name, each]) =>
          typeof each === 'string' && name !== 'value' && (name !== 'whoKey' || !key.startsWith('trouble.lasting')),
      ),
    ]),
  ])

const lineOf = ({ cluster, moment, derivation }: Observed, isJson: boolean): string =>
  isJson
    ? observationJson(cluster, moment, derivation, 0)
    : `${formatTimeOfDay(derivation.atMs)} ${oneLine(formatFor(cluster, derivation.sentence))}`

/**
 * Keeps polling while members are unreachable. Returns when it is stopped, the first observation is rejected, or the
 * console is gone.
 */
export async function watch(observeOnce: ObserveOnce, isJson: boolean, { out, stop }: Watcher): Promise<Outcome> {
  let lastPrintedKey: string | null = null
  let interrupt = (_nothing: null): void => undefined
  stop.addEventListener('abort', () => interrupt(null), { once: true })
  while (!stop.aborted) {
    const observed = await new Promise<Result<Observed> | null>((resolve, reject) => {
      interrupt = resolve
      observeOnce().then(resolve, reject)
    })
    if (observed === null) break
    if (!observed.ok) return failed(observed.error)
    const { failure, derivation } = observed.value
    if (failure !== null && exitCodeOf(failure.code) === EXIT.rejected) return failed(failure)
    if (changeKey(derivation) !== lastPrintedKey) out(`${lineOf(observed.value, isJson)}\n`)
    lastPrintedKey = changeKey(derivation)
    await sleep(POLL_INTERVAL_MS)
  }
  return { exitCode: EXIT.ok }
}
