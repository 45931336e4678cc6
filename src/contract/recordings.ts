/** Recordings: an incident with the minutes around it, as a file. The ids in an open one begin with its own. */
import * as v from 'valibot'
import { fail, t, type Patch } from '#core/base'
import type { Span } from './availability'
import type { ClusterInfo } from './clusters'
import { call, notForwarded, stream } from './define'
import { RECORDING_ID, SITE_NAME } from './fields'
import { marked } from './marks'

export const RECORDING_EXTENSION = '.qrec'

export const RECORDING_LIMITS = {
  /** As base64, it fits into one message. */
  fileBytesMax: 3_000_000,
  openMax: 16,
  timeoutMs: 120_000,
} as const

export const RECORDING_TOO_LARGE = fail('too-large', t`This file exceeds the maximum size of a recording (3 MB).`)

/** The names of the files in resources/recordings. */
export const SHIPPED_RECORDINGS = ['failover', 'lock-queue', 'store-quorum'] as const
export type ShippedRecording = (typeof SHIPPED_RECORDINGS)[number]

/** A site's name may have dots too. */
const QUALIFIED = new RegExp(`^(?!${SITE_NAME}~)(${RECORDING_ID})\\.`)

/** Returns the recording of a cluster, plan, incident or alert; null if it is a live one. */
export const recordingIdOf = (id: string): string | null => QUALIFIED.exec(id)?.[1] ?? null
export const recordedId = (recordingId: string, id: string): string => `${recordingId}.${id}`

export interface OpenRecording extends Span {
  /** The same for the same file. */
  readonly id: string
  /** That of its file. */
  readonly name: string
  readonly shipped?: ShippedRecording
  readonly openedAtMs: number
  readonly isAnonymized: boolean
  /** False if it has no logs or sessions, because it is anonymized or a viewer's. */
  readonly hasEvidence: boolean
  /** The interval of its metrics if they were downsampled to fit, or else 0. */
  readonly resolutionMs: number
  /** In order. Of a long incident, the uneventful parts are left out. */
  readonly spans: readonly Span[]
  readonly incidentId: string
  readonly clusterId: string
  readonly clusters: readonly ClusterInfo[]
  /** The names of the hosts whose metrics it has. */
  readonly hosts: readonly string[]
  /** The members whose sessions it has. */
  readonly savedSessions: readonly { readonly clusterId: string; readonly nodeId: string }[]
}

/** A change of a value. The first patch of a list holds the whole value. */
export type TimedPatch = readonly [atMs: number, patch: Patch]

const OF_CONSOLE = { scope: 'console' } as const
const named = v.object({ recordingId: marked(v.pipe(v.string(), v.regex(new RegExp(`^${RECORDING_ID}$`))), 'audited') })
const OPEN_ERRORS = ['unavailable', 'too-many'] as const

export const recordingsContract = {
  /** Returns the file as base64. The handler leaves out what the caller may not see. */
  'incidents.export': call<{ readonly content: string }>('read', { scope: (file) => file, file: 'by-caller' })(
    v.object({ incidentId: marked(v.pipe(v.string(), v.maxLength(256)), 'text'), anonymize: v.boolean() }),
    ['unavailable'],
    RECORDING_LIMITS.timeoutMs,
  ),
  ...notForwarded({
    /** `content` is the file as base64. Everybody who sees all clusters then sees the recording. */
    'recordings.open': call<OpenRecording>('operate', OF_CONSOLE)(
      v.object({
        name: marked(v.pipe(v.string(), v.minLength(1), v.maxLength(256)), 'audited'),
        content: marked(v.string(), 'text'),
      }),
      OPEN_ERRORS,
      RECORDING_LIMITS.timeoutMs,
    ),
    'recordings.openShipped': call<OpenRecording>('read', OF_CONSOLE)(
      v.object({ name: v.picklist(SHIPPED_RECORDINGS) }),
      OPEN_ERRORS,
      RECORDING_LIMITS.timeoutMs,
    ),
    'recordings.close': call<null>('operate', OF_CONSOLE)(named, ['unavailable']),
    'recordings.closeShipped': call<null>('read', OF_CONSOLE)(v.object({ name: v.picklist(SHIPPED_RECORDINGS) }), [
      'unavailable',
    ]),
    'recordings.list': call<readonly OpenRecording[]>('read', OF_CONSOLE)(v.object({}), []),
    /** Returns the revisions of each `Incident`: what was known of it from which time on. */
    'recordings.incidents': call<readonly (readonly TimedPatch[])[]>('read', OF_CONSOLE)(
      named,
      ['unavailable'],
      RECORDING_LIMITS.timeoutMs,
    ),
    'recordings.watch': stream<readonly OpenRecording[]>('read', { scope: () => [] })(v.object({}), {
      policy: 'coalesce',
      itemsMax: 1,
    }),
  }),
} as const
