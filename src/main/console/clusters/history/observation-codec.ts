/** Encodes and decodes the observations of one member, as stored in segments and head rows. */
import { deflateSync, inflateSync } from 'node:zlib'
import { applyPatch, fromJson, type Patch } from '#core/base'
import { redactObservation, type GroupObservation, type NodeObservation } from '#core/observation'
import { CONFIRMED_FOR_MS } from '#core/observe'
import { compress, addChecksum, decompress, verifyChecksum } from './blob-codec'

/** One record: its timestamp, and its delta from the previous record ('' if unchanged). */
export interface StoredRecord {
  readonly atMs: number
  readonly patch: string
  readonly repeats?: Repeats | undefined
}

/** The polls after a record that downsampling has dropped. They found the same state. */
type Repeats = readonly [count: number, forMs: number]

export interface Retained {
  readonly observation: NodeObservation
  repeats?: Repeats
}

/** Often enough that a member never looks stale. */
export const REPEAT_EVERY_MS = 2_000

export const hasFreshCommit = ({ atMs, progress }: NodeObservation): boolean =>
  atMs - (progress?.committedAtMs ?? -Infinity) <= CONFIRMED_FOR_MS
export const hasFreshCanary = ({ atMs, canary }: NodeObservation): boolean =>
  canary?.outcome === 'confirmed' && atMs - canary.atMs <= CONFIRMED_FOR_MS

/** Stands in for a dropped poll. Evidence of writes keeps its age: the poll in which it expired is never dropped. */
export function repeatAt(observation: NodeObservation, atMs: number): NodeObservation {
  const { canary, progress } = observation
  const laterMs = atMs - observation.atMs
  return {
    ...observation,
    atMs,
    ...(canary && hasFreshCanary(observation) && { canary: { ...canary, atMs: canary.atMs + laterMs } }),
    ...(hasFreshCommit(observation) && {
      progress: { ...progress, committedAtMs: (progress?.committedAtMs ?? 0) + laterMs },
    }),
  }
}

export const isKeyframe = ({ patch }: StoredRecord): boolean => patch.startsWith('[')

/** An observation without identity and timestamp, which the stream and the record supply. */
export type ObservationBody = Omit<NodeObservation, 'clusterId' | 'nodeId' | 'atMs'>

export function bodyOf({ clusterId: _cluster, nodeId: _node, atMs: _at, ...body }: NodeObservation): ObservationBody {
  return body
}

const SEGMENT_BYTES_MAX = 64 * 1024 * 1024

/** Encodes a segment. zlib's checksum protects it. */
export function encodeSegment(records: readonly StoredRecord[]): Buffer {
  let before = 0
  const items = records.map(({ atMs, patch, repeats }) => {
    const rest = repeats === undefined ? patch : `${patch || 'null'},${repeats.join()}`
    const item = rest === '' ? `[${atMs - before}]` : `[${atMs - before},${rest}]`
    before = atMs
    return item
  })
  return deflateSync(`[${items.join(',')}]`)
}

/** A single record up to this length is not worth compressing. */
const SHORT_CHARACTERS_MAX = 512

/** Encodes a head row: the records of one flush. The first record's timestamp is stored in a column of the row. */
export function encodeHead(records: readonly StoredRecord[]): Buffer {
  const [only] = records
  if (records.length === 1 && only !== undefined && only.patch.length <= SHORT_CHARACTERS_MAX)
    return addChecksum(Buffer.from(only.patch))
  return compress(records.map(({ atMs, patch }) => `${atMs} ${patch}`).join('\n'))
}

/** Returns null if the row is corrupt. */
export function decodeHead(atMs: number, data: Uint8Array): readonly StoredRecord[] | null {
  const single = verifyChecksum(data)
  if (single !== null) return [{ atMs, patch: Buffer.from(single).toString() }]
  return (
    decompress(data)
      ?.toString()
      .split('\n')
      .map((line) => ({ atMs: Number.parseInt(line), patch: line.slice(line.indexOf(' ') + 1) })) ?? null
  )
}

const INTEGER = /^-?\d{1,40}$/

/**
 * Equivalent to `fromJson` of core/base, but in place and without a callback per value, which would dominate the read
 * time.
 */
function revive(value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value
  const holder = value as Record<string, unknown>
  const keys = Object.keys(holder)
  const [only] = keys
  if (keys.length === 1 && only === '$bigint' && typeof holder[only] === 'string' && INTEGER.test(holder[only]))
    return BigInt(holder[only])
  if (keys.length === 1 && only === '$bytes') return fromJson(JSON.stringify(value))
  for (const key of keys) {
    const inner = holder[key]
    if (typeof inner === 'object' && inner !== null) holder[key] = revive(inner)
  }
  return value
}

/** A shallow check is enough, because the data has passed a checksum. */
function isBody(value: unknown): value is ObservationBody {
  return (
    typeof value === 'object' &&
    value !== null &&
    'reachability' in value &&
    'groups' in value &&
    Array.isArray(value.groups)
  )
}

/** Older records have no quorum rule. In those, groups with views are Byzantine, and all others use a majority. */
const withDefaultQuorumRule = (group: GroupObservation): GroupObservation =>
  group.rule === undefined && 'kind' in group.fence && group.fence.kind === 'view'
    ? { ...group, rule: 'byzantine' }
    : group

class DeltaDecoder {
  private readonly clusterId: string
  private readonly nodeId: string
  private body: ObservationBody | null = null

  constructor(clusterId: string, nodeId: string) {
    this.clusterId = clusterId
    this.nodeId = nodeId
  }

  /** Applies one record and returns the observation, redacted by today's rules. Null if there is no valid base. */
  next(atMs: number, patch: Patch | null): NodeObservation | null {
    const body: unknown = patch === null ? this.body : applyPatch(this.body, patch)
    this.body = isBody(body) ? body : null
    return this.body === null
      ? null
      : redactObservation({
          clusterId: this.clusterId,
          nodeId: this.nodeId,
          atMs,
          ...this.body,
          groups: this.body.groups.map(withDefaultQuorumRule),
        })
  }
}

/** Returns the valid observations of a segment, oldest first. */
export function decodeSegment(clusterId: string, nodeId: string, data: unknown): NodeObservation[] {
  if (!(data instanceof Uint8Array)) return []
  let items: unknown
  try {
    items = revive(JSON.parse(inflateSync(data, { maxOutputLength: SEGMENT_BYTES_MAX }).toString('utf8')))
  } catch {
    return []
  }
  if (!Array.isArray(items)) return []
  const replay = new DeltaDecoder(clusterId, nodeId)
  let atMs = 0
  return (items as unknown[]).flatMap((item) => {
    if (!Array.isArray(item) || typeof item[0] !== 'number') return []
    atMs += item[0]
    const [, patch = null, polls = 0, forMs = 0] = item as [number, Patch?, number?, number?]
    const observation = replay.next(atMs, patch)
    if (observation === null || polls === 0) return observation ?? []
    const length = Math.min(polls, Math.ceil(forMs / REPEAT_EVERY_MS))
    return [
      observation,
      ...Array.from({ length }, (_, i) => repeatAt(observation, atMs + Math.round(((i + 1) * forMs) / length))),
    ]
  })
}

/** Returns the valid observations of records that start with a keyframe. */
export function decodeRecords(clusterId: string, nodeId: string, records: readonly StoredRecord[]): NodeObservation[] {
  const replay = new DeltaDecoder(clusterId, nodeId)
  return records.flatMap(
    ({ atMs, patch }) => replay.next(atMs, patch === '' ? null : (revive(JSON.parse(patch)) as Patch)) ?? [],
  )
}

/** A patch has the fields of an observation, and each new value in a list, as a keyframe has the whole. */
function redactPatch(patch: unknown): unknown {
  if (typeof patch !== 'object' || patch === null) return patch
  if (!Array.isArray(patch)) return redactObservation(patch as NodeObservation)
  const body = redactPatch(patch[0])
  return body === patch[0] ? patch : [body]
}

/** Returns the segment as today's rules redact it, or null if that changes nothing. Throws if it is corrupt. */
export function redactSegment(data: Uint8Array): Buffer | null {
  const items = JSON.parse(inflateSync(data, { maxOutputLength: SEGMENT_BYTES_MAX }).toString()) as unknown[][]
  const patches = items.map(([, patch]) => redactPatch(patch))
  if (items.every(([, patch], at) => patch === patches[at])) return null
  return deflateSync(JSON.stringify(items.map((item, at) => (item.length > 1 ? item.with(1, patches[at]) : item))))
}

/** The same for a head row. */
export function redactHead(data: Uint8Array): Buffer | null {
  // Only a row of several records has their times.
  const records = decodeHead(0, data) ?? []
  const redacted = records.map((record) => {
    const patch: unknown = record.patch === '' ? null : JSON.parse(record.patch)
    const shown = redactPatch(patch)
    return shown === patch ? record : { ...record, patch: JSON.stringify(shown) }
  })
  if (redacted.every((record, at) => record === records[at])) return null
  return verifyChecksum(data) ? addChecksum(Buffer.from(redacted[0]?.patch ?? '')) : encodeHead(redacted)
}
