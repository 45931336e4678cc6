/**
 * Stores samples: a head of rows for each cluster, sealed into compressed chunks per series. Series sampled at the same
 * times share one timestamp column. Memory holds only the samples that await a flush.
 */
import type { Metric, SeriesPoints } from '../../../../contract/history'
import type { Sample } from '../../../../core/observe'
import {
  aggregateOf,
  Buckets,
  ChunkWriter,
  decodeTimes,
  decodeValues,
  encodeTimes,
  encodeValues,
  stepFor,
} from '../../../../core/series'
import type { Sqlite, Statement } from './database'
import { HISTORY_LIMITS } from './limits'
import { compress, addChecksum, decompress, verifyChecksum } from './blob-codec'

interface Series {
  readonly id: number
  readonly nodeId: string
  readonly metric: Metric
  readonly peerId: string
  /** What this process has added to the head. */
  headSamples: number
}

interface Cluster {
  readonly series: Series[]
  /** By member, then by `keyOf`. */
  readonly index: Map<string, Map<string, Series>>
  /** How many of `series` are in the file. */
  seriesStored: number
  /** Triples of series ID, time and value that are not yet in the file. */
  pending: number[]
  headSamples: number
  /** The time of the head's oldest sample. Infinity if it is empty. */
  headFromMs: number
  largestHead: number
}

const emptyHead = () => ({ pending: [], headSamples: 0, headFromMs: Infinity, largestHead: 0 })

export interface SeriesQuery {
  readonly clusterId: string
  readonly metrics: readonly Metric[]
  readonly nodeIds: readonly string[] | null
  readonly fromMs: number
  readonly toMs: number
  readonly pointsMax: number
}

interface ChunkRow {
  from_ms: number
  to_ms: number
  count: number
  minimum: number | null
  maximum: number | null
  last: number | null
  sum: number | null
  times_id: number
  data: Uint8Array
}

const SELECT_HEAD = 'SELECT data FROM sample_head WHERE cluster_id = ? ORDER BY id'

/** More than this many sampling intervals without a sample count as a gap. */
const GAP_INTERVALS = 2.5

const median = (values: readonly number[]): number =>
  [...values].sort((left, right) => left - right)[Math.floor(values.length / 2)] ?? 0

export class SampleStore {
  private readonly db: Sqlite
  private readonly insertHead: Statement
  private readonly selectChunks: Statement
  private readonly clusters = new Map<string, Cluster>()
  private nextSeriesId = 1
  /** The head rows that were read last, since a page asks for several charts of one cluster. */
  private lastRead: { readonly cluster: Cluster; readonly rows: readonly Float64Array[] } | null = null

  constructor(db: Sqlite) {
    this.db = db
    this.insertHead = db.prepare('INSERT INTO sample_head (cluster_id, data) VALUES (?, ?)')
    this.selectChunks = db.prepare(
      'SELECT * FROM chunk WHERE series_id = ? AND to_ms >= ? AND from_ms <= ? ORDER BY to_ms',
    )
    this.load()
  }

  clusterIds(): string[] {
    return [...this.clusters.keys()]
  }

  /** Buffers samples until `flush`. Returns true if there are so many that it should come at once. */
  append(clusterId: string, samples: readonly Sample[]): boolean {
    const cluster = this.clusterOf(clusterId)
    for (const { nodeId, metric, peerId = '', atMs, value } of samples) {
      const at = Math.round(atMs)
      if (!Number.isSafeInteger(at) || Number.isNaN(value)) continue
      const series =
        cluster.index.get(nodeId)?.get(keyOf(metric, peerId)) ??
        this.addSeries(cluster, { id: this.nextSeriesId, nodeId, metric, peerId, headSamples: 0 })
      cluster.pending.push(series.id, at, value)
      series.headSamples += 1
      cluster.headSamples += 1
      cluster.largestHead = Math.max(cluster.largestHead, series.headSamples)
      cluster.headFromMs = Math.min(cluster.headFromMs, at)
    }
    return cluster.pending.length >= 3 * HISTORY_LIMITS.pendingSamplesMax
  }

  discardPending(): void {
    for (const cluster of this.clusters.values()) cluster.pending = []
  }

  /** Call inside a transaction, and call the returned function after the commit. */
  flush(clusterId: string): () => void {
    const cluster = this.clusters.get(clusterId)
    if (cluster === undefined || cluster.pending.length === 0) return () => undefined
    this.insertSeries(clusterId, cluster)
    this.insertHead.run(clusterId, compress(new Uint8Array(new Float64Array(cluster.pending).buffer)))
    if (this.lastRead?.cluster === cluster) this.lastRead = null
    return () => Object.assign(cluster, { pending: [], seriesStored: cluster.series.length })
  }

  /** Seals the heads that are full or old, one in each step. */
  *seal(nowMs: number): Generator<void> {
    for (const [clusterId, cluster] of this.clusters) {
      if (
        cluster.largestHead < HISTORY_LIMITS.chunkSamples &&
        cluster.headSamples < HISTORY_LIMITS.headSamplesMax &&
        nowMs - cluster.headFromMs < HISTORY_LIMITS.headAgeMsMax
      )
        continue
      this.db.transaction(() => this.sealCluster(clusterId, cluster))()
      for (const series of cluster.series) series.headSamples = 0
      Object.assign(cluster, emptyHead(), { seriesStored: cluster.series.length })
      this.lastRead = null
      yield
    }
  }

  /** Returns the points of every matching series that has data in the range. */
  query({ clusterId, metrics, nodeIds, fromMs, toMs, pointsMax }: SeriesQuery): SeriesPoints[] {
    const cluster = this.clusters.get(clusterId)
    if (cluster === undefined || toMs < fromMs) return []
    const times = new Map<number, Float64Array | null>()
    const found: SeriesPoints[] = []
    const wanted = cluster.series.filter(
      ({ metric, nodeId }) => metrics.includes(metric) && (nodeIds?.includes(nodeId) ?? true),
    )
    const heads = this.readHead(clusterId, cluster, wanted)
    for (const series of wanted) {
      const stepMs = stepFor(fromMs, toMs, pointsMax)
      const buckets = new Buckets(Math.floor(fromMs / stepMs) * stepMs, stepMs)
      this.readChunks(series.id, fromMs, toMs, buckets, times)
      const head = heads.get(series.id)?.columns()
      if (head !== undefined) addInRange(buckets, head.times, head.values, fromMs, toMs)
      const { atMs, minimum, maximum, last } = buckets.finish()
      if (atMs.length === 0) continue
      const intervals = atMs.slice(1).map((at, i) => at - (atMs[i] ?? 0))
      const key = {
        nodeId: series.nodeId,
        metric: series.metric,
        ...(series.peerId === '' ? {} : { peerId: series.peerId }),
      }
      found.push({
        key,
        atMs,
        minimum,
        maximum,
        last,
        stepMs: Math.max(stepMs, Math.ceil(median(intervals) * GAP_INTERVALS)),
      })
    }
    return found
  }

  /** Deletes chunks that ended before the cutoff. Returns true if there may be more. */
  dropBefore(cutoffMs: number, rowsMax: number): boolean {
    // CROSS JOIN makes SQLite scan the series and find the old chunks of each through the index.
    const drop = this.db.prepare(
      'DELETE FROM chunk WHERE id IN (SELECT chunk.id FROM series CROSS JOIN chunk ON chunk.series_id = series.id AND to_ms < ? LIMIT ?)',
    )
    let left = rowsMax - drop.run(cutoffMs, rowsMax).changes
    if (left > 0)
      left -= this.db
        .prepare('DELETE FROM times WHERE id IN (SELECT id FROM times WHERE to_ms < ? LIMIT ?)')
        .run(cutoffMs, left).changes
    return left === 0
  }

  /** Deletes the chunks of a cluster; the caller deletes its other rows. */
  forget(clusterId: string): void {
    this.db
      .prepare(
        'DELETE FROM times WHERE id IN (SELECT times_id FROM chunk WHERE series_id IN (SELECT id FROM series WHERE cluster_id = ?))',
      )
      .run(clusterId)
    this.db.prepare('DELETE FROM chunk WHERE series_id IN (SELECT id FROM series WHERE cluster_id = ?)').run(clusterId)
    this.clusters.delete(clusterId)
  }

  private load(): void {
    const rows = this.db
      .prepare<[], { id: number; cluster_id: string; node_id: string; metric: Metric; peer_id: string }>(
        'SELECT * FROM series',
      )
      .all()
    for (const { id, cluster_id, node_id, metric, peer_id } of rows) {
      const cluster = this.clusterOf(cluster_id)
      this.addSeries(cluster, { id, nodeId: node_id, metric, peerId: peer_id, headSamples: 0 })
      cluster.seriesStored += 1
    }
    const first = this.db.prepare<[string], Uint8Array>(SELECT_HEAD).pluck()
    for (const [clusterId, cluster] of this.clusters) {
      const data = first.get(clusterId)
      if (data !== undefined) cluster.headFromMs = decodeTriples(data)[1] ?? 0
    }
  }

  private clusterOf(clusterId: string): Cluster {
    let cluster = this.clusters.get(clusterId)
    if (cluster === undefined) {
      cluster = { series: [], index: new Map(), seriesStored: 0, ...emptyHead() }
      this.clusters.set(clusterId, cluster)
    }
    return cluster
  }

  private addSeries(cluster: Cluster, series: Series): Series {
    const ofMember = cluster.index.get(series.nodeId) ?? new Map<string, Series>()
    cluster.index.set(series.nodeId, ofMember.set(keyOf(series.metric, series.peerId), series))
    cluster.series.push(series)
    this.nextSeriesId = Math.max(this.nextSeriesId, series.id + 1)
    return series
  }

  private insertSeries(clusterId: string, { series, seriesStored }: Cluster): void {
    if (seriesStored === series.length) return
    const insert = this.db.prepare(
      'INSERT OR REPLACE INTO series (id, cluster_id, node_id, metric, peer_id) VALUES (?, ?, ?, ?, ?)',
    )
    for (const { id, nodeId, metric, peerId } of series.slice(seriesStored))
      insert.run(id, clusterId, nodeId, metric, peerId)
  }

  /** Returns the heads of the wanted series, by ID. */
  private readHead(clusterId: string, cluster: Cluster, wanted: readonly Series[]): Map<number, ChunkWriter> {
    const heads = new Map(wanted.map(({ id }) => [id, new ChunkWriter()]))
    if (wanted.length === 0) return heads
    if (this.lastRead?.cluster !== cluster) {
      const rows = this.db.prepare<[string], Uint8Array>(SELECT_HEAD).pluck().all(clusterId)
      this.lastRead = { cluster, rows: rows.map(decodeTriples) }
    }
    for (const triples of [...this.lastRead.rows, new Float64Array(cluster.pending)])
      for (let i = 0; i < triples.length; i += 3)
        heads.get(triples[i] ?? -1)?.append(triples[i + 1] ?? 0, triples[i + 2] ?? Number.NaN)
    return heads
  }

  private sealCluster(clusterId: string, cluster: Cluster): void {
    this.insertSeries(clusterId, cluster)
    const insertTimes = this.db.prepare('INSERT INTO times (to_ms, data) VALUES (?, ?)')
    const insertChunk = this.db.prepare(
      'INSERT INTO chunk (series_id, from_ms, to_ms, count, minimum, maximum, last, sum, times_id, data) VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?)',
    )
    const shared = new Map<string, number>()
    for (const [seriesId, head] of this.readHead(clusterId, cluster, cluster.series)) {
      if (head.count === 0) continue
      const { times, values } = head.columns()
      const bytes = Buffer.from(encodeTimes(times))
      const [fromMs, toMs] = [times[0] ?? 0, times[times.length - 1] ?? 0]
      const name = bytes.toString('latin1')
      const timesId = shared.get(name) ?? Number(insertTimes.run(toMs, addChecksum(bytes)).lastInsertRowid)
      shared.set(name, timesId)
      const sum = aggregateOf(times, values)
      insertChunk.run(
        seriesId,
        fromMs,
        toMs,
        times.length,
        sum?.minimum ?? null,
        sum?.maximum ?? null,
        sum?.last ?? null,
        sum?.sum ?? null,
        timesId,
        addChecksum(encodeValues(values)),
      )
    }
    this.db.prepare('DELETE FROM sample_head WHERE cluster_id = ?').run(clusterId)
  }

  private readChunks(
    seriesId: number,
    fromMs: number,
    toMs: number,
    buckets: Buckets,
    times: Map<number, Float64Array | null>,
  ): void {
    for (const row of this.selectChunks.iterate(seriesId, fromMs, toMs) as Iterable<ChunkRow>) {
      const { minimum, maximum, last, sum, count } = row
      const whole = row.from_ms >= fromMs && row.to_ms <= toMs
      if (whole && minimum !== null && maximum !== null && last !== null) {
        if (
          buckets.addAggregate({ fromMs: row.from_ms, toMs: row.to_ms, minimum, maximum, last, count, sum: sum ?? 0 })
        )
          continue
      }
      const at = times.has(row.times_id) ? times.get(row.times_id) : this.readTimes(row.times_id)
      times.set(row.times_id, at ?? null)
      const bytes = verifyChecksum(row.data)
      const values = bytes === null ? null : decodeValues(bytes)
      if (at !== null && at !== undefined && values !== null && at.length === values.length)
        addInRange(buckets, at, values, fromMs, toMs)
    }
  }

  private readTimes(id: number): Float64Array | null {
    const bytes = verifyChecksum(this.db.prepare('SELECT data FROM times WHERE id = ?').pluck().get(id))
    return bytes === null ? null : decodeTimes(bytes)
  }
}

const keyOf = (metric: string, peerId: string): string => (peerId === '' ? metric : `${metric}\n${peerId}`)

/** Returns no triples for a corrupt row. Older versions did not compress these rows. */
function decodeTriples(data: Uint8Array): Float64Array {
  const bytes = verifyChecksum(data) ?? decompress(data)
  return bytes === null || bytes.length % 24 !== 0
    ? new Float64Array(0)
    : new Float64Array(new Uint8Array(bytes).buffer)
}

function addInRange(buckets: Buckets, times: Float64Array, values: Float64Array, fromMs: number, toMs: number): void {
  for (let i = 0; i < times.length; i += 1) {
    const atMs = times[i] ?? 0
    if (atMs >= fromMs && atMs <= toMs) buckets.add(atMs, values[i] ?? Number.NaN)
  }
}
