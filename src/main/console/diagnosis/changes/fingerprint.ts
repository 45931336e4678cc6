/**
 * A cluster's fingerprint: the last known state of each member, and a journal of the changes that led to it. The
 * journal keeps a change visible even if the cluster stayed healthy for a while afterwards.
 */
import { deflateSync, inflateSync } from 'node:zlib'
import * as v from 'valibot'
import { isCustomSetting, redactAttributes } from '#core/base'

/** `saved`: a value in a file that the member does not run with. `command`: a counter of administrative commands. */
const kind = v.picklist(['parameter', 'saved', 'version', 'file', 'permissions', 'access', 'schema', 'command'])

const sectionSchema = v.object({
  kind,
  /** When its reading began. */
  atMs: v.number(),
  entries: v.array(v.tuple([v.string(), v.string()])),
  /** A missing name with one of these prefixes does not exist. Any other is unknown. */
  prefixes: v.array(v.string()),
  isTruncated: v.optional(v.boolean()),
})
export type Section = v.InferOutput<typeof sectionSchema>

const changeSchema = v.object({
  kind,
  name: v.string(),
  /** Null for what all members share, such as a table. */
  nodeId: v.nullable(v.string()),
  /** Only the parts that differ. Null: it did not exist, or no longer does. */
  from: v.nullable(v.string()),
  to: v.nullable(v.string()),
  /** The change happened between these times. They are equal if its time is known. */
  afterMs: v.number(),
  atMs: v.number(),
})
export type Change = v.InferOutput<typeof changeSchema>

const sections = v.record(v.string(), sectionSchema)
const memberSchema = v.object({
  id: v.string(),
  sections,
  /** The files that its settings name, for when it is down. */
  paths: v.array(v.string()),
  leaderId: v.optional(v.string()),
  /** Its last start that led to no incident. If the engine does not report it: when it was first seen to run. */
  goodStartMs: v.optional(v.number()),
  /** It was seen stopped after that start. */
  hasStopped: v.optional(v.boolean()),
})
export type MemberFingerprint = v.InferOutput<typeof memberSchema>

const fingerprintSchema = v.object({
  members: v.array(memberSchema),
  catalog: sections,
  journal: v.array(changeSchema),
})
export type Fingerprint = v.InferOutput<typeof fingerprintSchema>

/** Fingerprints are compressed in memory too, since a fleet has millions of settings. */
export const pack = (fingerprint: Fingerprint): string =>
  deflateSync(JSON.stringify(fingerprint), { level: 1 }).toString('base64')

/** Takes only the result of `pack` or `validated`. The empty string stands for an empty fingerprint. */
export const unpack = (packed: string): Fingerprint =>
  packed === ''
    ? { members: [], catalog: {}, journal: [] }
    : (JSON.parse(inflateSync(Buffer.from(packed, 'base64')).toString()) as Fingerprint)

function withoutCustomValue(kind: Section['kind'], name: string, value: string): string {
  if (kind === 'access')
    return value
      .split('\n')
      .map((each) => redactAttributes(name, each))
      .join('\n')
  return kind === 'parameter' && value !== '' && isCustomSetting(name) ? '?' : value
}

/** Release 0.6 stored the values of applications' settings. Changes `fingerprint` in place. */
export function hideCustomValues({ members, catalog, journal }: Fingerprint): void {
  for (const { kind, entries } of [catalog, ...members.map(({ sections }) => sections)].flatMap(Object.values<Section>))
    for (const entry of entries) entry[1] = withoutCustomValue(kind, ...entry)
  for (const change of journal)
    for (const side of ['from', 'to'] as const)
      change[side] &&= withoutCustomValue(change.kind, change.name, change[side])
}

/** Returns a stored fingerprint as this release would have stored it, or the empty one if it is damaged. */
export function validated(stored: string): string {
  try {
    const fingerprint = unpack(stored)
    if (!v.is(fingerprintSchema, fingerprint)) return ''
    hideCustomValues(fingerprint)
    return pack(fingerprint)
  } catch {
    return ''
  }
}
