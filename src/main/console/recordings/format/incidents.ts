/** The fields of incidents, alerts and operations in a recording. */
import * as v from 'valibot'
import { asTranslations } from '#core/base'
import { INCIDENT_PART_KINDS } from '#contract/incidents'
import { CLAIMS } from '#contract/judgement'
import { RUN_STATES, STEP_STATUSES } from '#contract/plans'
import { resultCheckSchema } from '#contract/result-check'
import { anonymize, treated } from './anonymize'
import {
  address,
  all,
  clusterName,
  code,
  dropped,
  fields,
  flag,
  group,
  host,
  id,
  ids,
  localized,
  matching,
  member,
  number,
  severity,
  text,
  time,
  translations,
  user,
} from './fields'
import { message } from './messages'

const optionalId = v.nullable(id)
const optionalTime = v.nullable(time)
const note = treated(text, () => '')
/** It is random. */
const planId = matching(/^[0-9a-f]{8}$/)

/** An operation's title is free text, so its verb stands in. */
const titledByVerb = (schema: v.GenericSchema): v.GenericSchema =>
  treated(schema, (value, aliases) => {
    const kept = anonymize(schema, value, aliases) as { readonly verb: string }
    return { ...kept, title: asTranslations(kept.verb) }
  })

const namedMember = { clusterId: id, nodeId: id, name: member }
const optionalMember = v.nullable(fields(namedMember))

const action = fields({
  atMs: time,
  clusterId: id,
  runId: planId,
  ...all(code, 'verb', 'state'),
  title: translations,
  subject: optionalId,
  by: user,
})

const proofs = v.array(fields({ clusterId: id, atMs: optionalTime, sentence: message, lineIds: ids }))

const judgedCause = fields({ kind: code, clusterId: id, sentence: message })

const judgement = fields(
  {
    severity,
    title: message,
    cause: v.nullable(judgedCause),
    writes: fields(
      {
        state: code,
        isPartial: flag,
        ...all(optionalTime, 'sinceMs', 'untilMs'),
        downtime: v.nullable(fields(all(number, 'atLeastMs', 'atMostMs'))),
      },
      {
        ...all(flag, 'isStartUnknown', 'isProvisional'),
        aboutMs: number,
        through: fields({ address, aboutMs: number }),
      },
    ),
    lostWrites: v.nullable(
      fields(
        {
          verdict: code,
          count: number,
          isLowerBound: flag,
          member: optionalMember,
          ...all(v.nullable(code), 'unit', 'state'),
        },
        { atMostBytes: number },
      ),
    ),
    toRepair: v.array(fields({ ...namedMember, state: code })),
    // Its action is never read: a recording offers none.
    nextStep: v.nullable(
      fields({ code, sentence: message, clusterId: id, member: optionalMember }, { detail: message }),
    ),
    occurrences: number,
    actions: v.array(titledByVerb(action)),
  },
  { isFaultPresent: flag, clues: v.array(judgedCause), proofs: fields(all(proofs, ...CLAIMS)) },
)

const foundWrites = fields(
  { state: code, count: number, unit: code },
  { isLowerBound: flag, fromMs: time, toMs: time, host, path: dropped(text), listed: dropped(v.array(text)) },
)
/** A position may name servers, as a GTID does. */
const plainPosition = matching(/^(\d+|[\dA-F]{1,8}\/[\dA-F]{1,8})$/)
const lostWrites = v.array(
  fields(
    {
      groupId: group,
      formerPrimaryId: optionalId,
      newPrimaryId: id,
      verdict: code,
      unit: v.nullable(code),
      ...all(number, 'atLeast', 'seenBeforeMs'),
    },
    {
      fork: fields({ position: plainPosition, ...all(v.nullable(plainPosition), 'formerEpoch', 'newEpoch') }),
      onHost: foundWrites,
      atMostBytes: number,
    },
  ),
)

const causeLink = fields(
  { kind: code, isCause: flag, atMs: time, clusterId: id, nodeIds: ids, sentence: message, lineIds: ids },
  { isPresent: flag, advice: dropped(translations), observations: v.array(fields({ atMs: time, sentence: message })) },
)
const unread = fields(
  { clusterId: id, members: v.array(member), source: code, code, message: text },
  { hint: dropped(text), localized },
)
const outage = { leaderlessMs: number, leaderlessSinceMs: optionalTime }
const cause = { nodeIds: ids, ...all(code, 'cause', 'advice') }
/** The name of a parameter, file, role or table may be the user's own. */
const changedMetric = matching(/^(parameter|saved|file|permissions|access|schema)(?=\.)|^[\w.-]*$/)
const partKind = v.picklist(INCIDENT_PART_KINDS)

const required = {
  ...all(id, 'id', 'clusterId'),
  ...all(ids, 'faultIds', 'alertIds'),
  ...cause,
  sinceMs: time,
  untilMs: optionalTime,
  judgement,
  need: code,
  what: v.array(message),
  cost: fields({ ...outage, requests: v.nullable(v.record(code, number)) }, all(flag, 'hasNoElections', 'hasPrimary')),
  parts: v.array(
    fields(
      { atMs: time, kind: partKind, sentence: message },
      { ...all(id, 'alertId', 'clusterId'), limitsSight: flag },
    ),
  ),
  counts: v.record(partKind, number),
  isSilenced: flag,
}
const change = fields(
  { atMs: time, kind: code, metric: changedMetric, nodeId: optionalId, sentence: message },
  { afterMs: time },
)
const optional = {
  ...all(time, 'noticedAtMs', 'recoveredAtMs'),
  failover: fields(all(member, 'from', 'to')),
  ...all(ids, 'escalationIds', 'laggingIds'),
  isRecovering: flag,
  isOutOfSight: flag,
  isStartUnknown: flag,
  reconstructed: fields({ fromMs: time, toMs: time, reason: code }),
  diagnosis: fields(
    { chain: v.array(causeLink), unread: v.array(unread), savedLines: number },
    { quotedNodeIds: ids, loggedChanges: dropped(v.array(change)), namedChanges: dropped(v.array(text)) },
  ),
  changedFirst: v.array(change),
  omittedChanges: number,
  uncompared: dropped(v.array(fields({ sentence: message, grant: v.nullable(text) }))),
  acknowledgements: v.array(fields({ atMs: time, clusterId: id, note }, { by: user })),
  notes: dropped(v.array(fields({ atMs: time, ...all(text, 'clusterId', 'by', 'text') }))),
  lostWrites,
}

export const incident = fields(required, {
  ...optional,
  subject: fields({ kind: v.picklist(['host', 'cluster']) }, { name: host, isSilent: flag, clusterId: id }),
  accounts: v.array(fields({ ...required, clusterName, isStore: flag }, optional)),
  dependents: v.array(fields({ clusterId: id, ...outage }, { incidentId: id, lostWrites })),
})

export const alert = fields(
  {
    ...all(id, 'id', 'clusterId', 'issueKey'),
    ...all(code, 'code', 'phase', 'cause', 'advice'),
    ...all(optionalId, 'nodeId', 'peerId'),
    ...all(time, 'sinceMs', 'seenAtMs'),
    ...all(optionalTime, 'firedAtMs', 'resolvedAtMs'),
    severity,
    by: ids,
    sentence: message,
    acknowledged: v.nullable(fields({ atMs: time, note }, { by: user })),
  },
  {
    silencedUntilMs: number,
    members: v.array(fields({ name: member, id })),
    ...all(flag, 'isNoLongerObserved', 'needsAcknowledgement', 'losesData'),
  },
)

const explanation = v.nullable(fields({ message: translations }, { advice: translations, isCancellation: flag }))
const condition = fields(
  { code: id, text: translations, status: code, reason: explanation, ...all(flag, 'canWaive', 'isWaived') },
  { command: dropped(text), clusterId: id, onlyWarns: flag },
)
const step = fields(
  { id, memberId: optionalId, title: translations, command: text },
  {
    host,
    userCommands: dropped(v.array(text)),
    onFailure: code,
    ...all(flag, 'usesBudget', 'pausesWrites', 'resumesWrites', 'isPointOfNoReturn'),
  },
)
const plan = fields(
  {
    id: planId,
    clusterId: id,
    clusterName,
    ...all(code, 'verb', 'risk'),
    ...all(translations, 'title', 'summary', 'undo'),
    ...all(time, 'createdAtMs', 'expiresAtMs'),
    ...all(flag, 'canApply', 'needsConfirmation'),
    input: fields({}, { member: id, to: id, group, ...all(flag, 'all', 'acceptLoss', 'rebuild') }),
    members: v.record(id, member),
    author: user,
    candidate: v.nullable(fields({ memberId: id, why: v.nullable(translations) })),
    tolerates: fields(all(number, 'now', 'during', 'after')),
    pause: v.nullable(fields(all(number, 'expectedMs', 'budgetMs'))),
    loss: v.nullable(translations),
    conditions: v.array(condition),
    warnings: v.array(translations),
    steps: v.array(step),
  },
  { settings: dropped(v.array(fields({ memberId: id, ...all(text, 'name', 'before', 'after'), needsRestart: flag }))) },
)

export const run = fields(
  {
    plan: titledByVerb(plan),
    state: v.picklist(RUN_STATES),
    operator: user,
    reason: v.nullable(text),
    startedAtMs: time,
    ...all(optionalTime, 'endedAtMs', 'pausedSinceMs'),
    steps: v.array(v.picklist(STEP_STATUSES)),
    pausedForMs: number,
    failure: explanation,
    results: v.array(translations),
  },
  {
    pausedAtLeastMs: number,
    pausedThrough: fields({ address, aboutMs: number }),
    isRouteInDoubt: flag,
    savedWrites: foundWrites,
    check: dropped(resultCheckSchema),
  },
)
