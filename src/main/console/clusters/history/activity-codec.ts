/** Activity as compressed JSON. What is read back is validated, and its statements and names are redacted again. */
import * as v from 'valibot'
import { HOLDUPS, type ActivityBucket } from '#core/activity'
import { redactMessage } from '#core/base'
import { WAITS } from '#core/observation'
import type { Digest } from './activity-digest'
import { compress, decompress } from './blob-codec'

type Text = v.GenericSchema<string>

/** A sealed block is compressed once, and kept for weeks. */
const SEALED_LEVEL = 6

const text = v.pipe(v.string(), v.maxLength(1_000))
const amount = v.pipe(v.number(), v.minValue(0), v.maxValue(Number.MAX_SAFE_INTEGER))
const few = <Item extends v.GenericSchema>(item: Item) => v.pipe(v.array(item), v.maxLength(256))
const redacted = v.pipe(
  text,
  v.transform((each) => redactMessage(each)),
)
const statement = v.exactOptional(redacted)
const timed = v.exactOptional(v.object({ count: amount, totalMs: amount, standbyMs: v.exactOptional(amount) }))

const workOf = (name: Text) => ({
  statement,
  table: v.exactOptional(text),
  plan: v.exactOptional(text),
  blocker: v.exactOptional(v.object({ application: name, user: name, statement })),
})

const clientOf = (name: Text) =>
  v.object({
    application: name,
    user: name,
    addresses: few(text),
    connections: amount,
    active: v.record(v.picklist(WAITS), amount),
    writing: v.exactOptional(v.object({ fromMs: amount, toMs: amount, sessions: amount })),
    caught: v.exactOptional(
      v.record(
        v.picklist(HOLDUPS),
        v.object({
          polls: amount,
          count: amount,
          carried: v.exactOptional(amount),
          ageMs: amount,
          oldestMs: v.exactOptional(amount),
          ...workOf(name),
        }),
      ),
    ),
    read: v.exactOptional(v.object({ atMs: amount, ageMs: amount, statement })),
    timed,
  })

/** A recording has its own schemas for the ids of members and the names of clients, which say how to anonymize them. */
export const bucketSchemaOf = (id: Text, name: Text) =>
  v.object({
    nodeId: id,
    fromMs: amount,
    takesWrites: v.boolean(),
    polls: amount,
    writesPerSecond: v.exactOptional(amount),
    timed,
    standbyIds: v.exactOptional(few(id)),
    applying: v.exactOptional(v.object(workOf(name))),
    lacks: v.exactOptional(few(text)),
    clients: few(clientOf(name)),
  })

const bucketSchema = bucketSchemaOf(text, redacted)

const digestSchema = v.object({
  buckets: v.array(v.object({ ...bucketSchema.entries, weight: amount })),
  slowdowns: v.array(
    v.object({
      ...workOf(redacted),
      holdup: v.picklist(HOLDUPS),
      nodeId: text,
      basis: v.picklist(['sampled', 'measured']),
      latencyMs: amount,
      usualMs: v.exactOptional(amount),
      statements: v.exactOptional(amount),
      share: v.exactOptional(amount),
      client: v.exactOptional(v.object({ application: redacted, user: redacted })),
      standbyIds: v.exactOptional(few(text)),
      fromMs: amount,
      toMs: amount,
    }),
  ),
})

function unpack(blob: unknown): unknown {
  try {
    return blob instanceof Uint8Array ? JSON.parse(decompress(blob)?.toString() ?? 'null') : null
  } catch {
    return null
  }
}

export const encodeHead = (buckets: readonly ActivityBucket[]): Buffer => compress(JSON.stringify(buckets))

export const encodeSealed = (value: readonly ActivityBucket[] | Digest): Buffer =>
  compress(JSON.stringify(value), SEALED_LEVEL)

/** A damaged bucket counts as unobserved. */
export function decodeBuckets(blob: unknown): ActivityBucket[] {
  const all = unpack(blob)
  return (Array.isArray(all) ? all : []).flatMap((each) => {
    const parsed = v.safeParse(bucketSchema, each, { abortEarly: true })
    return parsed.success ? parsed.output : []
  })
}

export function decodeDigest(blob: unknown): Digest {
  const parsed = v.safeParse(digestSchema, unpack(blob), { abortEarly: true })
  return parsed.success ? parsed.output : { buckets: [], slowdowns: [] }
}
