/**
 * Stores every observation as a delta. Each member has sealed segments, each starting with a keyframe, and an in-memory
 * head that is backed by a table.
 */
import { diff, fromJson, toJson, type Patch } from '../../../../core/base'
import type { ExpectedMember, NodeObservation } from '../../../../core/observation'
import type { Sqlite, Statement } from './database'
import { HISTORY_LIMITS } from './limits'
import {
  bodyOf,
  decodeHead,
  decodeSegment,
  encodeHead,
  encodeSegment,
  isStateChange,
  DeltaDecoder,
  type ObservationBody,
  type StoredRecord,
} from './observation-codec'

interface HeadRecord extends StoredRecord {
  /** The full observation. It shares unchanged parts with the previous one. */
  readonly replayed: NodeObservation
}

export interface Stream {
  readonly id: number
  readonly clusterId: string
  readonly nodeId: string
  /** Records not yet sealed into a segment, oldest first. */
  head: HeadRecord[]
  /** Number of head records that are in the file. */
  written: number
  /** The base for the next delta. Null if the next record is a keyframe. */
  last: ObservationBody | null
  lastAtMs: number
  stored: boolean
  /** If true, the head is sealed at the next flush, however short it is. */
  isBrokenOff: boolean
}

export interface SegmentRow {
  readonly id: number
  readonly stream_id: number
  readonly from_ms: number
  readonly to_ms: number
}

/**
 * An observation older than the last by less than this is late and is dropped. A larger step means that the clock was
 * set back, and the new time is accepted.
 */
const LATE_MS_MAX = 2_000

const textOf = (patch: Patch | undefined): string => (patch === undefined ? '' : toJson(patch))

export class ObservationStore {
  private readonly db: Sqlite
  private readonly insertHead: Statement
  private readonly streams = new Map<string, Map<string, Stream>>()
  private nextId = 1
  /** LRU cache of decoded segments, most recently used last. */
  private readonly segmentCache = new Map<
    number,
    { readonly observations: readonly NodeObservation[]; readonly bytes: number }
  >()

  constructor(db: Sqlite) {
    this.db = db
    this.insertHead = db.prepare('INSERT INTO observation_head (stream_id, at_ms, data) VALUES (?, ?, ?)')
    this.load()
  }

  streamsOf(clusterId: string): Stream[] {
    return [...(this.streams.get(clusterId)?.values() ?? [])]
  }

  clusterIds(): string[] {
    return [...this.streams.keys()]
  }

  /** Appends an observation. Returns whether it is significant: a state change, or a new log position. */
  append(observation: NodeObservation): boolean {
    const stream = this.streamOf(observation.clusterId, observation.nodeId)
    const atMs = Math.round(observation.atMs)
    if (!Number.isSafeInteger(atMs)) return false
    if (atMs < stream.lastAtMs && stream.lastAtMs - atMs < LATE_MS_MAX) return false
    // Nothing can be sealed during disk errors, so the head is discarded to bound memory.
    if (stream.head.length >= HISTORY_LIMITS.pendingObservationsMax) Object.assign(stream, { head: [], written: 0 })
    const body = bodyOf(observation)
    const before = stream.head.length === 0 ? null : stream.last
    const patch: Patch | undefined = before === null ? [body] : diff(before, body)
    this.appendRecord(stream, atMs, patch ?? null, textOf(patch))
    const [previous, current] = [stream.head.at(-2)?.replayed, stream.head.at(-1)?.replayed]
    return (
      previous === undefined ||
      current === undefined ||
      isStateChange(previous, current) ||
      current.groups.some(({ log }, i) => log !== previous.groups[i]?.log)
    )
  }

  closeSegments(clusterId: string): void {
    for (const stream of this.streamsOf(clusterId)) stream.isBrokenOff = stream.head.length > 0
  }

  /** Writes one segment for each member. Readers require that a member's segments do not overlap. */
  insert(clusterId: string, observations: readonly NodeObservation[]): void {
    for (const nodeId of new Set(observations.map((each) => each.nodeId))) {
      const stream = this.streamOf(clusterId, nodeId)
      if (!stream.stored) this.insertStream(stream)
      const own = observations.filter((each) => each.nodeId === nodeId)
      const bodies = own.map(bodyOf)
      this.insertSegment(
        stream,
        own.map(({ atMs }, i) => ({ atMs, patch: textOf(diff(bodies[i - 1], bodies[i])) })),
      )
    }
  }

  /** Call inside a transaction, and call the returned function after the commit. */
  flush(nowMs: number): () => void {
    const commitActions: (() => void)[] = []
    for (const stream of [...this.streams.values()].flatMap((each) => [...each.values()])) {
      if (!stream.stored) {
        this.insertStream(stream)
        commitActions.push(() => (stream.stored = true))
      }
      const old = nowMs - (stream.head[0]?.atMs ?? nowMs) >= HISTORY_LIMITS.segmentAgeMsMax
      const isLarge =
        stream.written < stream.head.length &&
        stream.head.reduce((sum, { patch }, i) => (i === 0 ? 0 : sum + patch.length), 0) >=
          HISTORY_LIMITS.segmentCharactersMax
      if (stream.head.length >= HISTORY_LIMITS.segmentRecords || old || isLarge || stream.isBrokenOff) {
        commitActions.push(this.sealStream(stream))
        continue
      }
      const unwritten = stream.head.slice(stream.written)
      if (unwritten[0] === undefined) continue
      this.insertHead.run(stream.id, unwritten[0].atMs, encodeHead(unwritten))
      const written = stream.head.length
      commitActions.push(() => (stream.written = written))
    }
    return () => commitActions.forEach((each) => each())
  }

  recordExpected(clusterId: string, atMs: number, expected: readonly ExpectedMember[]): void {
    const text = toJson(expected)
    if (this.expectedAt(clusterId, Number.MAX_SAFE_INTEGER) === text) return
    this.db
      .prepare('INSERT OR REPLACE INTO expected (cluster_id, at_ms, data) VALUES (?, ?, ?)')
      .run(clusterId, Math.round(atMs), text)
  }

  /** Returns the segments that overlap the range, without their content. */
  segmentsIn(stream: Stream, fromMs: number, toMs: number, rowsMax: number): SegmentRow[] {
    return this.db
      .prepare<[number, number, number, number], SegmentRow>(
        'SELECT id, stream_id, from_ms, to_ms FROM segment WHERE stream_id = ? AND from_ms <= ? AND to_ms >= ? ORDER BY from_ms LIMIT ?',
      )
      .all(stream.id, toMs, fromMs, rowsMax)
  }

  /** Returns the latest segments that start at or before `atMs`, newest first. */
  segmentsBefore(stream: Stream, atMs: number, rowsMax: number): SegmentRow[] {
    return this.db
      .prepare<[number, number, number], SegmentRow>(
        'SELECT id, stream_id, from_ms, to_ms FROM segment WHERE stream_id = ? AND from_ms <= ? ORDER BY from_ms DESC LIMIT ?',
      )
      .all(stream.id, atMs, rowsMax)
  }

  readSegment(stream: Stream, id: number): readonly NodeObservation[] {
    const data = this.segmentCache.has(id)
      ? null
      : this.db.prepare('SELECT data FROM segment WHERE id = ?').pluck().get(id)
    const segment = this.segmentCache.get(id) ?? {
      observations: decodeSegment(stream.clusterId, stream.nodeId, data),
      bytes: data instanceof Uint8Array ? data.length : 0,
    }
    this.segmentCache.delete(id)
    this.segmentCache.set(id, segment)
    let bytes = [...this.segmentCache.values()].reduce((sum, each) => sum + each.bytes, 0)
    for (const [oldest, each] of this.segmentCache) {
      if (this.segmentCache.size <= HISTORY_LIMITS.segmentsCached && bytes <= HISTORY_LIMITS.segmentsCachedBytesMax)
        break
      this.segmentCache.delete(oldest)
      bytes -= each.bytes
    }
    return segment.observations
  }

  readHead(stream: Stream): NodeObservation[] {
    return stream.head.map(({ replayed }) => replayed)
  }

  expectedAt(clusterId: string, atMs: number): unknown {
    return this.db
      .prepare('SELECT data FROM expected WHERE cluster_id = ? AND at_ms <= ? ORDER BY at_ms DESC LIMIT 1')
      .pluck()
      .get(clusterId, atMs)
  }

  extent(clusterId: string | null): { fromMs: number | null; toMs: number | null } {
    let [fromMs, toMs]: [number | null, number | null] = [null, null]
    const first = this.db.prepare('SELECT from_ms FROM segment WHERE stream_id = ? ORDER BY from_ms LIMIT 1').pluck()
    const last = this.db.prepare('SELECT to_ms FROM segment WHERE stream_id = ? ORDER BY from_ms DESC LIMIT 1').pluck()
    for (const stream of (clusterId === null ? this.clusterIds() : [clusterId]).flatMap((id) => this.streamsOf(id))) {
      for (const time of [first.get(stream.id), last.get(stream.id), stream.head[0]?.atMs, stream.head.at(-1)?.atMs]) {
        if (typeof time !== 'number') continue
        fromMs = Math.min(fromMs ?? time, time)
        toMs = Math.max(toMs ?? time, time)
      }
    }
    return { fromMs, toMs }
  }

  dropBefore(cutoffMs: number, rowsMax: number): boolean {
    const drop = this.db.prepare(
      'DELETE FROM segment WHERE id IN (SELECT id FROM segment WHERE stream_id = ? AND from_ms < ? AND to_ms < ? LIMIT ?)',
    )
    let left = rowsMax
    for (const stream of [...this.streams.values()].flatMap((each) => [...each.values()])) {
      if (left > 0) left -= drop.run(stream.id, cutoffMs, cutoffMs, left).changes
    }
    return left === 0
  }

  forget(clusterId: string): void {
    for (const table of ['segment', 'observation_head']) {
      this.db
        .prepare(`DELETE FROM ${table} WHERE stream_id IN (SELECT id FROM stream WHERE cluster_id = ?)`)
        .run(clusterId)
    }
    this.streams.delete(clusterId)
    this.segmentCache.clear()
  }

  private load(): void {
    const byId = new Map<number, Stream>()
    for (const { id, cluster_id, node_id } of this.db
      .prepare<[], { id: number; cluster_id: string; node_id: string }>('SELECT * FROM stream')
      .all()) {
      byId.set(id, this.addStream(id, cluster_id, node_id, true))
      this.nextId = Math.max(this.nextId, id + 1)
    }
    const rows = this.db.prepare<[], { stream_id: number; at_ms: number; data: Uint8Array }>(
      'SELECT stream_id, at_ms, data FROM observation_head ORDER BY id',
    )
    const broken = new Set<number>()
    for (const { stream_id, at_ms, data } of rows.iterate()) {
      const stream = byId.get(stream_id)
      const records = decodeHead(at_ms, data)
      // A corrupt record invalidates all later deltas, up to the next keyframe.
      if (records === null || stream === undefined) {
        broken.add(stream_id)
        if (stream !== undefined) stream.last = null
        continue
      }
      for (const { atMs, patch } of records) {
        if (broken.has(stream_id) && !patch.startsWith('[')) continue
        broken.delete(stream_id)
        if (this.appendRecord(stream, atMs, patch === '' ? null : (fromJson(patch) as Patch), patch))
          stream.written += 1
        else broken.add(stream_id)
      }
    }
  }

  /** Appends a record to the head. Returns false if there is no valid base for its delta. */
  private appendRecord(stream: Stream, atMs: number, patch: Patch | null, text: string): boolean {
    const replayed = new DeltaDecoder(stream.clusterId, stream.nodeId, stream.last).next(atMs, patch)
    if (replayed === null) return false
    stream.head.push({ atMs, patch: text, replayed })
    stream.last = bodyOf(replayed)
    stream.lastAtMs = atMs
    return true
  }

  private streamOf(clusterId: string, nodeId: string): Stream {
    const known = this.streams.get(clusterId)?.get(nodeId)
    if (known !== undefined) return known
    this.nextId += 1
    return this.addStream(this.nextId - 1, clusterId, nodeId, false)
  }

  private addStream(id: number, clusterId: string, nodeId: string, stored: boolean): Stream {
    const stream: Stream = {
      id,
      clusterId,
      nodeId,
      head: [],
      written: 0,
      last: null,
      lastAtMs: Number.NEGATIVE_INFINITY,
      stored,
      isBrokenOff: false,
    }
    const cluster = this.streams.get(clusterId) ?? new Map<string, Stream>()
    cluster.set(nodeId, stream)
    this.streams.set(clusterId, cluster)
    return stream
  }

  private insertStream(stream: Stream): void {
    this.db
      .prepare('INSERT OR REPLACE INTO stream (id, cluster_id, node_id) VALUES (?, ?, ?)')
      .run(stream.id, stream.clusterId, stream.nodeId)
  }

  private insertSegment(stream: Stream, records: readonly StoredRecord[]): void {
    const times = records.map(({ atMs }) => atMs)
    // Not Math.min(...times): a head that grew during disk errors can be too long to spread.
    const fromMs = times.reduce((least, time) => Math.min(least, time), times[0] ?? 0)
    const toMs = times.reduce((most, time) => Math.max(most, time), times[0] ?? 0)
    this.db
      .prepare('INSERT INTO segment (stream_id, from_ms, to_ms, data) VALUES (?, ?, ?, ?)')
      .run(stream.id, fromMs, toMs, encodeSegment(records))
  }

  private sealStream(stream: Stream): () => void {
    const taken = stream.head.length
    this.insertSegment(stream, stream.head)
    this.db.prepare('DELETE FROM observation_head WHERE stream_id = ?').run(stream.id)
    return () => {
      stream.head = stream.head.slice(taken)
      stream.written = 0
      stream.isBrokenOff = false
      stream.last = null
    }
  }
}
