/**
 * Stores the buckets of activity in blocks of ten minutes. A block has a row for each flush, until it is sealed into
 * one row with a digest and one with its profile. Memory holds only the buckets that await a flush.
 */
import type { Span } from '#contract/availability'
import type { ActivityBucket } from '#core/activity'
import { UNIT_MS } from '#core/base'
import { decodeBuckets, decodeDigest, encodeHead, encodeSealed } from './activity-codec'
import { digestOf, distinctBuckets, type Digest } from './activity-digest'
import { decodeProfile, encodeProfile, profileOf, type Profile } from './activity-profile'
import type { Sqlite } from './database'
import { CREATE_ACTIVITY, hasActivity } from './schema'
import { prepared } from './statements'

export const BLOCK_MS = 10 * UNIT_MS.min
/** By then, its last buckets have closed. One that comes later has the block sealed again. */
const SEAL_AFTER_MS = BLOCK_MS + UNIT_MS.min

const blockOf = (atMs: number): number => BLOCK_MS * Math.floor(atMs / BLOCK_MS)

/** The values of `is_sealed`. */
const ROW = { head: 0, sealed: 1, profile: 2 } as const

const INSERT = 'INSERT INTO activity (cluster_id, from_ms, is_sealed, digest, data) VALUES (?, ?, ?, ?, ?)'

interface BlockKey {
  readonly cluster_id: string
  readonly from_ms: number
}

interface Decoders {
  readonly buckets: (blob: unknown) => readonly ActivityBucket[]
  readonly digest: (blob: unknown) => Digest
}

export class ActivityStore {
  private readonly db: Sqlite
  private readonly pending = new Map<string, ActivityBucket[]>()
  private readonly decoders: Decoders
  private hasTable: boolean

  constructor(db: Sqlite, decoders: Decoders = { buckets: decodeBuckets, digest: decodeDigest }) {
    this.db = db
    this.decoders = decoders
    this.hasTable = hasActivity(db)
  }

  append(clusterId: string, bucket: ActivityBucket): void {
    const pending = this.pending.get(clusterId) ?? []
    this.pending.set(clusterId, pending)
    pending.push(bucket)
  }

  discardPending(): void {
    this.pending.clear()
  }

  /** Call inside a transaction, and call the returned function after the commit. */
  flush(clusterId: string): () => void {
    const pending = this.pending.get(clusterId)
    if (pending === undefined) return () => undefined
    if (!this.hasTable) this.db.exec(CREATE_ACTIVITY)
    for (const [fromMs, buckets] of Map.groupBy(pending, (each) => blockOf(each.fromMs)))
      prepared(this.db, INSERT).run(clusterId, fromMs, ROW.head, null, encodeHead(buckets))
    return () => {
      this.hasTable = true
      this.pending.delete(clusterId)
    }
  }

  /** Seals the blocks that are over, one in each step. */
  *seal(nowMs: number): Generator<void> {
    const sql = 'SELECT cluster_id, from_ms FROM activity WHERE is_sealed = 0 AND from_ms <= ? ORDER BY from_ms LIMIT 1'
    while (this.hasTable) {
      const due = prepared(this.db, sql).get(nowMs - SEAL_AFTER_MS) as BlockKey | undefined
      if (due === undefined) return
      this.db.transaction(() => this.sealBlock(due))()
      yield
    }
  }

  /** Those that start within the span, oldest first. */
  buckets(clusterId: string, { fromMs, toMs }: Span): ActivityBucket[] {
    const sql = `SELECT data FROM activity
      WHERE cluster_id = ? AND from_ms >= ? AND from_ms < ? AND +is_sealed != ${ROW.profile} ORDER BY id`
    const rows = this.hasTable ? prepared(this.db, sql).pluck().all(clusterId, blockOf(fromMs), toMs) : []
    const all = [...rows.flatMap(this.decoders.buckets), ...(this.pending.get(clusterId) ?? [])]
    return distinctBuckets(all.filter((each) => each.fromMs >= fromMs && each.fromMs < toMs))
  }

  /** The last block's worth or two before a time, however long ago they were recorded. Oldest first. */
  latestBefore(clusterId: string, toMs: number): ActivityBucket[] {
    const sql = 'SELECT max(from_ms) FROM activity WHERE cluster_id = ? AND from_ms < ?'
    const lastMs = this.hasTable
      ? (prepared(this.db, sql).pluck().get(clusterId, blockOf(toMs)) as number | null)
      : null
    return this.buckets(clusterId, { fromMs: lastMs ?? blockOf(toMs), toMs })
  }

  /** Of the sealed blocks that lie wholly within the span, oldest first. */
  digests(clusterId: string, { fromMs, toMs }: Span): (Digest & Span)[] {
    // The plus keeps SQLite from the index by age, which holds the blocks of all clusters.
    const sql = `SELECT from_ms, digest FROM activity
      WHERE cluster_id = ? AND from_ms BETWEEN ? AND ? AND +is_sealed = 1 ORDER BY from_ms`
    const rows = this.hasTable
      ? prepared(this.db, sql)
          .raw()
          .all(clusterId, fromMs, toMs - BLOCK_MS)
      : []
    return (rows as [number, unknown][]).map(([startMs, digest]) => ({
      fromMs: startMs,
      toMs: startMs + BLOCK_MS,
      ...this.decoders.digest(digest),
    }))
  }

  /** Of the blocks that overlap the span. One that is not sealed, or whose profile is damaged, is read in full. */
  profiles(clusterId: string, { fromMs, toMs }: Span): Profile[] {
    // Rows of buckets are seen in the index alone.
    const sql = `SELECT from_ms, iif(min(is_sealed) > ${ROW.head}, (SELECT data FROM activity
        WHERE cluster_id = block.cluster_id AND from_ms = block.from_ms AND is_sealed = ${ROW.profile}), NULL)
      FROM activity AS block WHERE cluster_id = ? AND from_ms >= ? AND from_ms < ? GROUP BY from_ms`
    const rows = this.hasTable ? prepared(this.db, sql).raw().all(clusterId, blockOf(fromMs), toMs) : []
    const blocks = new Map(rows as [number, unknown][])
    for (const each of this.pending.get(clusterId) ?? [])
      if (each.fromMs >= blockOf(fromMs) && each.fromMs < toMs) blocks.set(blockOf(each.fromMs), null)
    return [...blocks].map(
      ([startMs, blob]) => decodeProfile(startMs, blob) ?? profileOf(startMs, BLOCK_MS, this.block(clusterId, startMs)),
    )
  }

  /** Returns the first end of a sealed block. */
  oldestMs(): number | null {
    const sql = `SELECT min(from_ms) + ${BLOCK_MS} FROM activity WHERE is_sealed = 1`
    return this.hasTable ? (prepared(this.db, sql).pluck().get() as number | null) : null
  }

  /** Deletes the blocks of all clusters that ended before the cutoff. Returns true if there may be more. */
  dropBefore(cutoffMs: number, rowsMax: number): boolean {
    const sql =
      'DELETE FROM activity WHERE id IN (SELECT id FROM activity WHERE is_sealed IN (0, 1, 2) AND from_ms < ? LIMIT ?)'
    return this.hasTable && prepared(this.db, sql).run(cutoffMs - BLOCK_MS, rowsMax).changes === rowsMax
  }

  forget(clusterId: string): void {
    this.pending.delete(clusterId)
    if (this.hasTable) prepared(this.db, 'DELETE FROM activity WHERE cluster_id = ?').run(clusterId)
  }

  private block(clusterId: string, fromMs: number): ActivityBucket[] {
    return this.buckets(clusterId, { fromMs, toMs: fromMs + BLOCK_MS })
  }

  private sealBlock({ cluster_id: clusterId, from_ms: fromMs }: BlockKey): void {
    const buckets = this.block(clusterId, fromMs)
    const digest = digestOf(buckets, () => this.block(clusterId, fromMs - BLOCK_MS))
    const profile = profileOf(fromMs, BLOCK_MS, buckets)
    prepared(this.db, 'DELETE FROM activity WHERE cluster_id = ? AND from_ms = ?').run(clusterId, fromMs)
    prepared(this.db, INSERT).run(clusterId, fromMs, ROW.sealed, encodeSealed(digest), encodeSealed(buckets))
    prepared(this.db, INSERT).run(clusterId, fromMs, ROW.profile, null, encodeProfile(profile))
  }
}
