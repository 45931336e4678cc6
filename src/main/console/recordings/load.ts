/** Loads a recording into a history of its own, which exists only in memory. */
import { getHeapStatistics } from 'node:v8'
import * as v from 'valibot'
import type { Evidence } from '#contract/diagnosis'
import type { Incident } from '#contract/incidents'
import type { Judgement } from '#contract/judgement'
import type { LostCommits } from '#contract/lost-writes'
import type { Run } from '#contract/plans'
import { fail, ok, t, TextError, textOf, type Result } from '#core/base'
import { samplesOf, type Sample } from '#core/observe'
import { openHistory, type History } from '../clusters/history'
import { IN_MEMORY } from '../clusters/history/database'
import { crowdOf, type RecordedObservation } from '../clusters/history/group-compaction'
import { HISTORY_LIMITS } from '../clusters/history/limits'
import { repeatAt } from '../clusters/history/observation-codec'
import type { Stores } from '../clusters/history/stores'
import { formatInEnglish } from '../engines/messages'
import type { ConsoleOptions } from '../options'
import { ENTRY_SCHEMAS, isStoredAsSeries, type Contents, type Entry, type EntryValues } from './format/entries'
import { damaged, readRecording } from './format/file'
import { hullOf, inStores } from './history-entries'

export interface LoadedRecording {
  readonly contents: Contents
  readonly history: History
  /** The incident that it was made for. */
  readonly incident: Incident
  /** By incident, oldest first. */
  readonly revisions: ReadonlyMap<string, readonly EntryValues['incident'][]>
  readonly evidence: ReadonlyMap<string, Evidence>
  readonly lostCommits: ReadonlyMap<string, LostCommits>
  readonly runs: readonly Run[]
  /** Of its entries, with their patches applied. */
  readonly bytes: number
}

const LIMITS = {
  membersMax: 5_000,
  seriesMax: 100_000,
  revisionsMax: 5_000,
  runsMax: 1_000,
  crowdBytesMax: 256 * 1024 * 1024,
  /** The limit of the worker's heap does not cover SQLite. */
  databaseBytesMax: 256 * 1024 * 1024,
} as const

function bound(count: number, max: number): void {
  if (count > max) throw new TextError(t`The file has too many entries of one kind.`)
}

/** An action would become a button or a command to paste, and a live cluster may have the same name. */
function withoutAction({ nextStep, ...judgement }: Judgement): Judgement {
  if (nextStep === null) return { ...judgement, nextStep }
  const { wayOut: _wayOut, ...step } = nextStep
  return { ...judgement, nextStep: { ...step, action: { kind: 'wait' } } }
}

class Loader {
  contents: Contents | undefined
  readonly revisions: EntryValues['incident'][] = []
  readonly evidence = new Map<string, Evidence>()
  readonly lostCommits = new Map<string, LostCommits>()
  readonly runs: Run[] = []
  readonly #stores: Stores
  readonly #members = new Set<string>()
  #crowd: RecordedObservation['crowd']
  #last: RecordedObservation | undefined
  #segment: RecordedObservation[] = []
  #events = 0
  /** Each segment repeats the compacted groups, which the file has only once. */
  #crowdBytes = 0

  constructor(stores: Stores) {
    this.#stores = stores
  }

  take([kind, value]: Entry): void {
    const { observations, events, alerts } = this.#stores
    switch (kind) {
      case 'contents':
        // Parsing drops other fields.
        this.contents ??= v.parse(ENTRY_SCHEMAS.contents, value) as Contents
        return
      case 'members':
        return observations.recordExpected(value.clusterId, value.atMs, value.expected)
      case 'groups':
        this.#crowd = crowdOf(value)
        return
      case 'observation':
        return this.#observe(value)
      case 'repeat':
        return this.#last && this.#append(repeatAt(this.#last, value))
      case 'series':
        return this.#addSeries(value)
      case 'activity':
        return this.#addActivity(value)
      case 'event':
        return events.insert({ ...value, id: ++this.#events }, formatInEnglish)
      case 'alert':
        return alerts.save(value.alert, value.atMs)
      case 'incident':
        return this.#revise(value)
      case 'evidence':
        if (value.lostCommits) this.lostCommits.set(value.incidentId, value.lostCommits)
        return void this.evidence.set(value.incidentId, value.evidence)
      case 'operation':
        this.runs.push({ ...value, canCancel: false, canContinue: false, canUndo: false })
        return bound(this.runs.length, LIMITS.runsMax)
    }
  }

  finish(): void {
    this.#sealSegment()
    this.#sealSamples()
  }

  #revise({ atMs, incident }: EntryValues['incident']): void {
    const inert = <Card extends Incident>(card: Card): Card => ({ ...card, judgement: withoutAction(card.judgement) })
    const accounts = incident.accounts?.map(inert)
    this.revisions.push({ atMs, incident: { ...inert(incident), ...(accounts && { accounts }) } })
    bound(this.revisions.length, LIMITS.revisionsMax)
  }

  #observe({ crowd: _unchecked, ...observation }: RecordedObservation): void {
    const { clusterId, nodeId } = observation
    const crowd = this.#crowd
    if (clusterId !== this.#last?.clusterId || nodeId !== this.#last.nodeId) this.#sealSegment()
    bound(this.#members.add(`${clusterId} ${nodeId}`).size, LIMITS.membersMax)
    this.#last = { ...observation, ...(crowd && { crowd }) }
    this.#append(this.#last)
    // Of many groups, none is the member's main one.
    const samples = samplesOf(crowd ? { ...observation, groups: [] } : observation)
    this.#addSamples(
      clusterId,
      samples.filter(({ metric }) => !isStoredAsSeries(metric)),
    )
  }

  #append(observation: RecordedObservation): void {
    if (this.#segment.length === 0) this.#crowdBytes += JSON.stringify(observation.crowd ?? {}).length
    bound(this.#crowdBytes, LIMITS.crowdBytesMax)
    if (this.#segment.push(observation) >= HISTORY_LIMITS.segmentRecords) this.#sealSegment()
  }

  #sealSegment(): void {
    if (this.#last) this.#stores.observations.insert(this.#last.clusterId, this.#segment)
    this.#segment = []
  }

  #addSeries({ clusterId, nodeId, metric, peerId = '', stepsMs, values }: EntryValues['series']): void {
    let atMs = 0
    this.#addSamples(
      clusterId,
      stepsMs.map((stepMs, at) => ({ nodeId, metric, peerId, atMs: (atMs += stepMs), value: values[at] ?? NaN })),
    )
  }

  #addActivity({ clusterId, buckets }: EntryValues['activity']): void {
    for (const bucket of buckets) this.#stores.activity.append(clusterId, bucket)
    const onCommitted = this.#stores.activity.flush(clusterId)
    onCommitted()
    bound(this.#stores.fileBytes(), LIMITS.databaseBytesMax)
  }

  #addSamples(clusterId: string, samples: readonly Sample[]): void {
    const isFull = this.#stores.samples.append(clusterId, samples)
    bound(this.#stores.samples.keysOf(clusterId).length, LIMITS.seriesMax)
    if (isFull) this.#sealSamples()
  }

  #sealSamples(): void {
    Array.from(this.#stores.samples.seal(Number.MAX_SAFE_INTEGER))
    bound(this.#stores.fileBytes(), LIMITS.databaseBytesMax)
  }
}

export type LoadCode = 'invalid-input' | 'too-large' | 'unavailable'
export interface LoadOptions extends Pick<ConsoleOptions, 'nativeBinding' | 'log'> {
  /** Checked at each entry. A worker's `resourceLimits` would abort the whole process if reached in `JSON.parse`. */
  readonly heapBytesMax?: number
}

async function fill(history: History, file: Buffer, heapBytesMax: number): Promise<Result<LoadedRecording, LoadCode>> {
  const loader = inStores(history, (stores) => new Loader(stores))
  const read = await readRecording(file, (entry) => {
    if (getHeapStatistics().used_heap_size > heapBytesMax)
      throw new TextError(t`Loading the file takes too much memory.`)
    loader.take(entry)
  })
  if (!read.ok) return read
  loader.finish()
  const { contents, evidence, lostCommits, runs } = loader
  const revisions = Map.groupBy(loader.revisions, ({ incident }) => incident.id)
  const incident = revisions.get(contents?.incidentId ?? '')?.at(-1)?.incident
  return incident && contents?.clusters.some(({ id }) => id === incident.clusterId)
    ? ok({ contents, history, incident, revisions, evidence, lostCommits, runs, bytes: read.value })
    : damaged(t`The incident is missing from the file.`)
}

/** The caller closes its history. */
export async function loadRecording(
  file: Buffer,
  { nativeBinding, log, heapBytesMax = Infinity }: LoadOptions,
): Promise<Result<LoadedRecording, LoadCode>> {
  // The clock of the console that made it may be ahead of this one's.
  let endMs = 0
  const options = { nativeBinding, log, now: () => endMs, formatMessage: formatInEnglish }
  const opened = openHistory({ ...options, file: IN_MEMORY, flushEveryMs: null, volume: () => null })
  if (!opened.ok) return fail('unavailable', textOf(opened.error, 'message'), textOf(opened.error, 'hint'))
  const loaded = await fill(opened.value, file, heapBytesMax).catch(() => damaged(t`The file cannot be unpacked.`))
  if (loaded.ok) endMs = hullOf(loaded.value.contents.spans).toMs
  else opened.value.close()
  return loaded
}
