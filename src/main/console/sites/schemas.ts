/** What is checked of the values that a site sends and this console retains. Newer servers may add fields. */
import * as v from 'valibot'
import { ROLES } from '#contract/access'
import { clusterId, timeMs } from '#contract/fields'
import { diagnosisSchema } from '#contract/diagnosis'
import { mapClaims } from '#contract/judgement'
import { acknowledgementSchema, INCIDENTS_LISTED_MAX, subjectSchema } from '#contract/incidents'
import { PEAK_FIGURES, PEAK_LIMITS, PEAK_UNITS } from '#contract/peaks'
import { MEMBER_LABELS } from '#contract/roster'
import { SITE_LIMITS, siteAddressSchema } from '#contract/sites'
import { enabledKey } from '../platform/resources'
import { storedSecretSchema } from '../platform/stored-secret'

const text = (charactersMax: number) => v.pipe(v.string(), v.maxLength(charactersMax))
const list = <Item extends v.GenericSchema>(item: Item, itemsMax: number) =>
  v.pipe(v.array(item), v.maxLength(itemsMax))
const number = v.pipe(v.number(), v.finite())
const id = text(2_048)

const wording = v.object(v.entriesFromList(['en', 'zh-CN'], text(8_192)))
const translations = v.object({ ...wording.entries, window: v.exactOptional(wording) })
const plainMessage = v.object({
  key: text(256),
  parameters: v.record(text(64), v.union([text(8_192), v.number()])),
  localized: v.exactOptional(v.record(text(64), translations)),
})
const message = v.object({ ...plainMessage.entries, rest: v.exactOptional(list(plainMessage, 64)) })
const measured = v.union([number, v.object({ unknown: text(32) })])

/** With the site's own ids, as they are stored. */
export const clustersSchema = list(
  v.object({
    id: v.pipe(clusterId, v.excludes('~')),
    name: text(256),
    kind: text(64),
    isManaged: v.boolean(),
    engine: text(256),
    critical: v.boolean(),
    group: v.nullable(text(256)),
    createdAtMs: number,
    paused: v.boolean(),
    approval: v.exactOptional(v.boolean()),
    isDeclared: v.exactOptional(v.literal(true)),
  }),
  SITE_LIMITS.clustersMax,
)

const leader = { name: v.nullable(id), lacksQuorum: v.boolean() }
const tally = {
  up: number,
  others: list(v.object({ key: text(256), n: number, name: id, isPlanned: v.boolean() }), 256),
}
const roster = v.object({
  leader: v.nullable(v.object({ ...leader, role: text(64) })),
  controllers: list(v.object({ ...leader, kind: text(64) }), 256),
  members: v.object({ ...tally, label: v.fallback(v.picklist(MEMBER_LABELS), 'others') }),
  groups: list(v.object({ kind: text(64), total: number }), 64),
  watchers: v.nullable(v.object(tally)),
})

export const summarySchema = v.object({
  clusterId,
  status: v.object({
    state: v.picklist(['quorate', 'at-risk', 'no-quorum', 'starting', 'stopped', 'unknown', 'behind']),
    need: v.picklist(['needs-you', 'watch', 'well']),
    writes: text(32),
    isReadOnly: v.exactOptional(v.boolean()),
    isDependencyAtRisk: v.exactOptional(v.literal(true)),
    isOnlySlow: v.exactOptional(v.literal(true)),
    margin: v.exactOptional(v.object({ canLose: v.nullable(number) })),
    sentence: message,
  }),
  canLose: v.nullable(number),
  evidence: v.picklist(['commits', 'canary', 'idle', 'none']),
  margin: v.nullable(
    v.variant('kind', [
      v.object({
        kind: v.literal('tolerates'),
        n: number,
        built: number,
        isUpperBound: v.exactOptional(v.literal(true)),
      }),
      v.object({ kind: v.literal('short'), n: number }),
      v.object({ kind: v.picklist(['waits', 'noLeader']) }),
    ]),
  ),
  staleAfterMs: number,
  requests: measured,
  commit: measured,
  lag: measured,
  lagBytes: measured,
  replicationLag: v.object({ seconds: measured, isEstimate: v.boolean(), bytes: measured, entries: measured }),
  evidenceKey: v.nullable(text(256)),
  roster: roster,
  members: v.array(v.object({ nodeId: id, name: id, addresses: list(id, 8), places: list(id, 64) })),
  leaderId: v.nullable(id),
  databaseVersion: v.nullable(id),
})

export const summaryUpdateSchema = v.object({
  atMs: number,
  changes: list(v.looseObject({ clusterId }), SITE_LIMITS.clustersMax),
})

export const alertsSchema = v.array(
  v.looseObject({
    id,
    clusterId,
    code: text(256),
    severity: v.picklist(['info', 'warning', 'critical']),
    phase: v.picklist(['pending', 'firing', 'resolved']),
    sinceMs: number,
    silencedUntilMs: v.nullable(number),
    sentence: message,
  }),
)

export const silencesSchema = v.array(
  v.looseObject({
    id,
    clusterId: v.nullable(clusterId),
    members: v.array(v.string()),
    rule: v.nullable(v.string()),
    reason: v.string(),
    fromMs: number,
    untilMs: number,
  }),
)

const member = v.looseObject({ clusterId, nodeId: id, name: id })
const step = v.looseObject({
  sentence: message,
  detail: v.exactOptional(message),
  clusterId,
  member: v.nullable(member),
  action: v.looseObject({ kind: text(32) }),
})
const proofs = v.array(v.object({ clusterId, atMs: v.nullable(number), sentence: message, lineIds: v.array(id) }))
const judgement = v.looseObject({
  severity: v.picklist(['info', 'warning', 'critical']),
  title: message,
  cause: v.nullable(v.looseObject({ clusterId, sentence: message })),
  clues: v.exactOptional(v.array(v.looseObject({ clusterId, sentence: message }))),
  writes: v.looseObject({ state: text(32), downtime: v.nullable(v.object({ atLeastMs: number, atMostMs: number })) }),
  lostWrites: v.nullable(v.looseObject({ verdict: text(32), member: v.nullable(member) })),
  toRepair: v.array(member),
  proofs: v.exactOptional(v.object(mapClaims(() => proofs))),
  nextStep: v.nullable(v.looseObject({ ...step.entries, wayOut: v.exactOptional(step) })),
  actions: v.array(v.looseObject({ atMs: number, title: translations })),
})

const accountSchema = v.looseObject({
  id,
  clusterId,
  judgement,
  failover: v.exactOptional(v.object({ from: v.string(), to: v.string() })),
  sinceMs: number,
  untilMs: v.nullable(number),
  need: v.picklist(['needs-you', 'watch']),
  isSilenced: v.boolean(),
  what: list(message, 64),
  nodeIds: v.array(v.string()),
  laggingIds: v.exactOptional(v.array(v.string())),
  faultIds: v.array(v.string()),
  alertIds: v.array(v.string()),
  parts: v.array(v.looseObject({ atMs: number, sentence: message })),
  acknowledgements: v.exactOptional(v.array(acknowledgementSchema)),
  diagnosis: v.exactOptional(diagnosisSchema),
  cost: v.looseObject({}),
  counts: v.looseObject({}),
})
export const incidentSchema = v.looseObject({
  ...accountSchema.entries,
  subject: v.exactOptional(subjectSchema),
  accounts: v.exactOptional(
    v.array(v.looseObject({ ...accountSchema.entries, clusterName: v.string(), isStore: v.boolean() })),
  ),
  dependents: v.exactOptional(v.array(v.looseObject({ clusterId }))),
})
export const incidentsSchema = list(incidentSchema, INCIDENTS_LISTED_MAX)

export const notificationSchema = v.object({ incidentId: id })

export const runSchema = v.looseObject({
  plan: v.looseObject({ id, clusterId, title: v.looseObject({}), steps: v.array(v.looseObject({})) }),
  state: text(32),
  startedAtMs: number,
  steps: v.array(v.string()),
})

const points = v.pipe(
  list(v.nullable(number), 2 * PEAK_LIMITS.steps),
  v.someItem((value) => value !== null),
)
const peakSeries = v.union([v.object({ unit: v.picklist(PEAK_UNITS), points }), v.object({ unknown: text(32) })])
export const peaksSchema = v.object({
  fromMs: timeMs,
  stepMs: timeMs,
  clusters: list(v.object({ clusterId, ...v.entriesFromList(PEAK_FIGURES, peakSeries) }), PEAK_LIMITS.clustersPerCall),
})

export const prometheusSchema = v.object({ sources: v.array(v.looseObject({ clusterId })) })
export const identitySchema = v.object({ name: text(256), role: v.picklist(ROLES) })
export const extentSchema = v.object({ fromMs: v.nullable(number) })

/** What is remembered of a site, so that its clusters are listed while it is unreachable. */
const memorySchema = v.object({
  clusters: clustersSchema,
  lastSeenAtMs: v.nullable(timeMs),
  /** The same moment on the site's clock. */
  seenUntilMs: v.nullable(number),
})
export type SiteMemory = v.InferOutput<typeof memorySchema>

export const NO_MEMORY: SiteMemory = { clusters: [], lastSeenAtMs: null, seenUntilMs: null }

export const storedSiteSchema = v.object({
  ...siteAddressSchema.entries,
  token: storedSecretSchema,
  /** Random, and renewed with the token. */
  tokenVersion: v.exactOptional(v.string()),
  ...enabledKey,
  ...memorySchema.entries,
})
export type StoredSite = v.InferOutput<typeof storedSiteSchema>
