/** `quorate observe --watch`: a line at each change. */
import { setTimeout as sleep } from 'node:timers/promises'
import type { Failure, Result } from '../../core/base'
import type { ClusterMoment } from '../../core/observation'
import { timeInWords, type ClusterDerivation } from '../../core/observe'
import { inWords } from '../console/words'
import { EXIT } from './exit-codes'
import { exitCodeOf, failed, printable, type Outcome } from './outcome'
import { observationJson, type ClusterIdentity } from './public-json'

const LOOK_EVERY_MS = 500

export interface Observed {
  readonly cluster: ClusterIdentity
  readonly moment: ClusterMoment
  readonly derivation: ClusterDerivation
  /** Why nobody answered, where nobody did. */
  readonly failure: Failure | null
}

/** One round of observations. */
export type Look = () => Promise<Result<Observed>>

export interface Watcher {
  readonly out: (text: string) => void
  readonly stop: AbortSignal
}

/** What counts as a change: everything that the sentence says, but for durations and measured figures. */
const gistOf = ({ state, writes, need, margin, sentence, totals }: ClusterDerivation): string =>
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
      key,
      Object.values(parameters).filter((each) => typeof each === 'string'),
    ]),
  ])

const lineOf = ({ cluster, moment, derivation }: Observed, isJson: boolean): string =>
  isJson
    ? observationJson(cluster, moment, derivation, 0)
    : `${timeInWords(derivation.atMs)} ${printable(inWords(derivation.sentence)).replaceAll('\n', ' ')}`

/** Goes on while members are away. Ends when it is stopped, the first look is rejected, or the console is gone. */
export async function watch(look: Look, isJson: boolean, { out, stop }: Watcher): Promise<Outcome> {
  let told: string | null = null
  let interrupt = (_nothing: null): void => undefined
  stop.addEventListener('abort', () => interrupt(null), { once: true })
  while (!stop.aborted) {
    const seen = await new Promise<Result<Observed> | null>((resolve, reject) => {
      interrupt = resolve
      look().then(resolve, reject)
    })
    if (seen === null) break
    if (!seen.ok) return failed(seen.error)
    const { failure, derivation } = seen.value
    if (failure !== null && exitCodeOf(failure.code) === EXIT.rejected) return failed(failure)
    if (gistOf(derivation) !== told) out(`${lineOf(seen.value, isJson)}\n`)
    told = gistOf(derivation)
    await sleep(LOOK_EVERY_MS)
  }
  return { exitCode: EXIT.ok }
}
