/** Why an incident happened. A `Diagnosis` quotes nothing, so viewers and receivers get it. `Evidence` quotes. */
import * as v from 'valibot'
import type { MemberHostState, Space } from '#core/host'
import type { LocalizedMessage } from '#core/observe'
import type { Sees } from './define'
import type { LogEntry } from './logs'
import type { MemberSessions } from './sessions'
import { localizedSchema, translationsSchema } from './texts'

const sentenceSchema = v.object({
  key: v.string(),
  parameters: v.record(v.string(), v.union([v.string(), v.number()])),
})

/** What a poll, a host or a whole log showed. It quotes nothing. */
const observationSchema = v.object({ atMs: v.number(), sentence: sentenceSchema })
export type Observation = v.InferOutput<typeof observationSchema>

const linkSchema = v.object({
  /** docs/reference/causes.md lists the kinds. */
  kind: v.string(),
  /** False: a consequence, or an observation that leaves the cause open. */
  isCause: v.boolean(),
  /**
   * Whether a lasting cause, such as a full disk, held at the last reading. Omitted for an event, such as a kill, and
   * where nothing tells.
   */
  isPresent: v.exactOptional(v.boolean()),
  atMs: v.number(),
  clusterId: v.string(),
  nodeIds: v.array(v.string()),
  sentence: sentenceSchema,
  /** The step that removes the cause, in the engine's own terms. Only the judge reads it. */
  advice: v.exactOptional(translationsSchema),
  lineIds: v.array(v.string()),
  /** What proves the link besides its lines. Earlier releases stored none. */
  observations: v.exactOptional(v.array(observationSchema)),
})
export type CauseLink = v.InferOutput<typeof linkSchema>

const unreadSchema = v.object({
  clusterId: v.string(),
  /** Names. */
  members: v.array(v.string()),
  /**
   * A `LogSourceKind`, `sessions`, or `formation` for what could not be compared about a member that has not joined.
   */
  source: v.string(),
  code: v.string(),
  message: v.string(),
  hint: v.exactOptional(v.string()),
  localized: localizedSchema,
})
export type UnreadSource = v.InferOutput<typeof unreadSchema>

export const changeSchema = v.object({
  atMs: v.number(),
  afterMs: v.exactOptional(v.number()),
  kind: v.string(),
  metric: v.string(),
  nodeId: v.nullable(v.string()),
  sentence: v.object({
    ...sentenceSchema.entries,
    localized: v.exactOptional(v.record(v.string(), v.optional(translationsSchema))),
  }),
})

export const diagnosisSchema = v.object({
  /** Causes come before their consequences. */
  chain: v.array(linkSchema),
  unread: v.array(unreadSchema),
  savedLines: v.number(),
  /** Only while no cause is known: the members whose log says why they ended or did not start. */
  quotedNodeIds: v.exactOptional(v.array(v.string())),
  /** The settings that a log shows to have changed before the first poll. */
  loggedChanges: v.exactOptional(v.array(changeSchema)),
  /** The `metric` of each of the incident's changes that the clients' error, or their slow statement, names. */
  namedChanges: v.exactOptional(v.array(v.string())),
})
export type Diagnosis = v.InferOutput<typeof diagnosisSchema>

export interface SavedMember {
  readonly clusterId: string
  readonly nodeId: string
  readonly name: string
  readonly lines: readonly LogEntry[]
  /** The first state, and each that differed from the one before. */
  readonly hostStates: readonly (MemberHostState & { readonly atMs: number })[]
  /** The first reading, or the first with a lasting wait. */
  readonly sessions: MemberSessions | null
}

export interface QuotedLine extends LogEntry {
  readonly member: string
}

/**
 * What ties a message to the symptom, the strongest first: it failed a start, it ended the process, or it is the error
 * that clients or replicas keep getting.
 */
export const QUOTATION_LINKS = ['start', 'end', 'clients', 'replicas'] as const
export type QuotationLink = (typeof QUOTATION_LINKS)[number]

/** A message that is new or surging on an affected member. */
export interface Quotation {
  /** Of its first occurrence. */
  readonly lineId: string
  readonly novelty: 'new' | 'surging'
  readonly count: number
  /** The log grew faster than it was read, so there were more. */
  readonly isLowerBound: boolean
  /** Omitted for a clue, which never stands in for the cause. */
  readonly link?: QuotationLink
  readonly lastAtMs: number
}

export interface Evidence {
  readonly members: readonly SavedMember[]
  /** Earliest first. Absent in the oldest recordings. */
  readonly quotations?: readonly Quotation[]
  /** Of the quotations that the chain lacks. */
  readonly unrecognisedIds: readonly string[]
}

/** Returns the saved lines with these ids, or all, merged by time. */
export const quotedLines = (evidence: Evidence | null | undefined, ids?: readonly string[]): QuotedLine[] =>
  (evidence?.members ?? [])
    .flatMap(({ name, lines }) =>
      lines.filter(({ id }) => ids?.includes(id) ?? true).map((line) => ({ ...line, member: name })),
    )
    .sort((one, other) => one.atMs - other.atMs)

export type CountedLine = QuotedLine & Partial<Quotation>

/** Returns the lines of the quotations. Without `quotations`, they have no counts. */
export const newMessages = (evidence: Evidence | null | undefined): CountedLine[] =>
  evidence?.quotations?.flatMap((quotation) =>
    quotedLines(evidence, [quotation.lineId]).map((line) => ({ ...line, ...quotation })),
  ) ?? quotedLines(evidence, evidence?.unrecognisedIds)

/** Such as `×12`. Empty if the line was not counted. */
export const countLabel = ({ count, isLowerBound }: CountedLine): string =>
  count === undefined ? '' : `×${count}${isLowerBound ? '+' : ''}`

/** Undefined: the cause is unknown. */
export const rootCauseOf = (diagnosis: Diagnosis | undefined): CauseLink | undefined =>
  diagnosis?.chain.find(({ isCause }) => isCause)

/** Returns the chain as sentences. */
export const diagnosisMessages = (diagnosis: Diagnosis): LocalizedMessage[] => [
  ...(rootCauseOf(diagnosis) ? [] : [{ key: 'diagnosis.unknown', parameters: {} }]),
  ...diagnosis.chain.map(({ sentence }) => sentence),
]

export const unreadMessage = ({ members, source }: UnreadSource): LocalizedMessage => ({
  key: `diagnosis.unread.${['kernel', 'journal', 'sessions', 'host', 'formation'].includes(source) ? source : 'log'}`,
  parameters: { names: members.join(', ') },
})

export const visibleDiagnosis = (diagnosis: Diagnosis, sees: Sees): Diagnosis => ({
  ...diagnosis,
  chain: diagnosis.chain.filter(({ clusterId }) => sees(clusterId)),
  unread: diagnosis.unread.filter(({ clusterId }) => sees(clusterId)),
})

export function visibleEvidence(evidence: Evidence, sees: Sees): Evidence {
  const members = evidence.members.filter(({ clusterId }) => sees(clusterId))
  const unrecognised = quotedLines({ ...evidence, members }, evidence.unrecognisedIds)
  const quotations = evidence.quotations?.filter(({ lineId }) =>
    members.some(({ lines }) => lines.some(({ id }) => id === lineId)),
  )
  return { members, ...(quotations && { quotations }), unrecognisedIds: unrecognised.map(({ id }) => id) }
}

/** Returns what was saved about a member besides its log, as sentences with their times. */
export function savedFacts({
  name,
  hostStates,
  sessions,
}: SavedMember): { atMs: number; sentence: LocalizedMessage }[] {
  const message = (key: string, parameters = {}): LocalizedMessage => ({ key: `diagnosis.saved.${key}`, parameters })
  const use = (key: string, { usedBytes, totalBytes, mount = '' }: Space & { mount?: string }): LocalizedMessage =>
    message(key, { mount, percent: Math.floor((100 * usedBytes) / (totalBytes || 1)) })
  const ofHost = hostStates.map(({ atMs, process, volumes, memory }) => {
    const rest = [...(memory ? [use('memory', memory)] : []), ...volumes.map((each) => use('volume', each))]
    return { atMs, sentence: { ...message(process, { name }), rest } }
  })
  if (sessions === null) return ofHost
  const { atMs, connections, states } = sessions
  return [...ofHost, { atMs, sentence: message('sessions', { name, connections, waiting: states.waiting }) }]
}

/** Returns the saved tree of blockers that a link is about, one line for each session. */
export const quotedSessions = (
  evidence: Evidence | null | undefined,
  { kind, clusterId, nodeIds }: CauseLink,
): string[] =>
  (kind === 'lock' ? (evidence?.members ?? []) : [])
    .filter((member) => member.clusterId === clusterId && nodeIds.includes(member.nodeId))
    .flatMap(({ sessions }) => sessions?.blocking.slice(0, 5) ?? [])
    .map(({ depth, id, user, application, state, statement }) =>
      ['→'.repeat(depth), id, user, application, `[${state}]`, statement].filter(Boolean).join(' '),
    )
