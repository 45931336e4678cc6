/** The API's resources. The OpenAPI document and their tables in docs/reference/json.md are generated from these. */
import * as v from 'valibot'
import { OUTLOOK_KINDS } from '#contract/outlook'
import { RUN_STATES, STEP_STATUSES } from '#contract/plans'
import { described } from './route'

const text = v.string()
const optionalText = v.nullable(text)
export const TIME_DESCRIPTION = 'Milliseconds since 1970.'
const time = described(v.number(), TIME_DESCRIPTION)
const optionalTime = v.nullable(time)
const optionalNumber = v.nullable(v.number())
const object = v.looseObject({})
const objects = v.array(object)
const flag = v.exactOptional(v.literal(true))
const severity = v.picklist(['info', 'warning', 'critical'])
const need = v.picklist(['needs-you', 'watch', 'well'])

const summary = {
  state: v.picklist(['quorate', 'at-risk', 'no-quorum', 'starting', 'stopped', 'unknown', 'behind']),
  writes: v.picklist(['accepted', 'refused', 'partial', 'unknown']),
  evidence: v.picklist(['commits', 'canary', 'idle', 'none']),
  need,
  sentence: text,
}
const identity = { id: text, name: text, engine: text }
const step = { id: text, memberId: optionalText, title: text, command: text }

export const OBSERVATION = {
  target: text,
  atMs: time,
  cluster: v.looseObject(identity),
  expected: v.array(v.looseObject({ id: text, name: text, endpoint: text, voter: v.boolean() })),
  nodes: v.array(v.looseObject({ id: text, name: text, endpoint: text, reachability: text, groups: objects })),
  summary: v.looseObject({
    ...summary,
    quorumMargin: v.looseObject({ voters: v.number(), needed: v.number(), canLose: optionalNumber }),
    lag: objects,
    issues: v.array(v.looseObject({ code: text, severity, text })),
  }),
}

export const RESOURCES = {
  Error: v.looseObject({ error: v.object({ code: text, message: text, hint: optionalText }) }),
  Cluster: v.looseObject({
    ...identity,
    isManaged: v.boolean(),
    isSilenced: v.boolean(),
    hasOpenIncident: v.boolean(),
    summary: v.looseObject({ ...summary, canLose: optionalNumber }),
  }),
  Impact: v.looseObject({
    id: text,
    name: text,
    outcome: v.picklist(['unaffected', 'keeps-quorum', 'leader-change', 'unknown', 'needs-promotion', 'stops-writes']),
    sentence: text,
    lost: described(v.array(text), 'Its members in the named domains.'),
    unplaced: described(v.array(text), 'Those that may be there.'),
    groups: described(object, '`count` of the `total` groups that accept writes have the outcome.'),
    leaderChanges: described(
      objects,
      'At most 10: `from`, `to` (a member that can take over), `group` (null if there is only one).',
    ),
    operation: described(optionalText, 'The verb that makes those changes beforehand.'),
  }),
  Resource: v.looseObject({
    kind: v.string(),
    id: v.string(),
    name: v.string(),
    revision: v.string(),
    enabled: v.boolean(),
    isDeclared: described(v.boolean(), 'Only the configuration file can change it.'),
    spec: described(v.looseObject({}), 'The keys that create it. A secret reads "(stored)".'),
    unsavedSecrets: v.exactOptional(described(v.array(v.string()), 'Secrets that a restart loses.')),
  }),
  Verb: v.looseObject({
    id: text,
    title: text,
    description: text,
    risk: text,
    inputs: object,
    isOffered: v.boolean(),
    whyNot: v.nullable(object),
  }),
  Forecast: v.looseObject({
    clusterId: text,
    kind: v.picklist(OUTLOOK_KINDS),
    name: text,
    state: v.picklist(['expected', 'reached', 'not-in-sight', 'too-early']),
    atMs: optionalTime,
    earliestMs: optionalTime,
    latestMs: optionalTime,
    sentence: text,
  }),
  Incident: v.looseObject({
    id: text,
    clusterId: text,
    cluster: text,
    sinceMs: time,
    untilMs: described(optionalTime, 'Null while it lasts.'),
    need: described(need, '`needs-you` if it is critical, or if one more failure would stop writes.'),
    cause: described(
      text,
      '`killed`, `ended`, `refused`, `silent`, `partition`, `stepped-down`, `disk-full`; of the Lab also `paused`, `lying`, `link-cut`, `link-degraded`; else the code of an alert rule.',
    ),
    title: described(text, 'The impact, or else the cause.'),
    severity,
    rootCause: described(v.nullable(v.looseObject({ kind: text, clusterId: text, text })), 'Null if unknown.'),
    clues: described(
      v.array(v.looseObject({ kind: text, clusterId: text, text })),
      'What else came with the symptom, best first.',
    ),
    writes: v.looseObject({
      state: v.picklist(['unaffected', 'stopped', 'resumed', 'unknown']),
      isPartial: v.boolean(),
      isProvisional: v.optional(described(v.boolean(), 'Logs are still being read, so the figures may change.')),
      sinceMs: optionalTime,
      untilMs: optionalTime,
      downtime: described(
        v.nullable(v.looseObject({ atLeastMs: v.number(), atMostMs: v.number() })),
        'Of the stops that have ended.',
      ),
    }),
    loss: described(
      v.nullable(
        v.looseObject({
          verdict: text,
          count: optionalNumber,
          unit: described(optionalText, '`transactions` or `bytes`.'),
          isLowerBound: v.boolean(),
          state: optionalText,
          member: v.nullable(object),
        }),
      ),
      'Null if no data was at stake.',
    ),
    toRepair: v.array(
      v.looseObject({
        clusterId: text,
        nodeId: text,
        name: text,
        state: described(text, '`down`, `diverged`, `not-replicating`, `damaged`, `catching-up` or `cut-off`.'),
      }),
    ),
    nextStep: described(
      v.nullable(
        v.looseObject({
          code: text,
          text,
          detail: optionalText,
          command: described(optionalText, 'For a POSIX shell.'),
          clusterId: text,
          member: v.nullable(object),
          action: described(
            object,
            'Its `kind` is `operation`, `open`, `acknowledge` or `wait`. `run` names an unfinished run by `id`, and the `request` to make of it.',
          ),
          wayOut: v.exactOptional(
            described(object, 'A step of the same form, for when this one cannot be followed. It may give up writes.'),
          ),
        }),
      ),
      'Null if nothing is left to do.',
    ),
    isFaultPresent: described(v.boolean(), 'The fault is still there, even if `toRepair` is empty.'),
    proofs: described(
      object,
      'What each of `title`, `cause`, `writes`, `loss` and `toRepair` rests on: a list of `clusterId`, `atMs` and `text`, with `lines` for those who may read logs.',
    ),
    occurrences: described(v.number(), 'How often the fault has occurred.'),
    actions: v.array(
      v.looseObject({
        atMs: time,
        clusterId: text,
        runId: text,
        verb: text,
        subject: optionalText,
        by: text,
        state: text,
      }),
    ),
    acknowledgements: described(objects, 'Oldest first: `atMs`, `clusterId`, `by`, and `note`, which may be empty.'),
    what: described(text, 'The sentences of the card.'),
    activity: v.optional(
      described(objects, 'The findings of activity, each with its `kind` and `text`. Omitted in lists.'),
    ),
    isRecovering: v.boolean(),
    isStartUnknown: v.optional(described(v.boolean(), 'The incident began before `sinceMs`, its first poll.')),
    reconstructed: v.optional(
      described(object, 'The unobserved period in which it happened: `fromMs`, `toMs`, `reason`.'),
    ),
    failover: v.optional(
      described(object, 'The names of the first leader that was replaced and of the latest: `from`, `to`.'),
    ),
    subject: v.optional(
      described(
        object,
        'With `accounts`: `kind` is `host`, with `name` and `isSilent`, or `cluster`, with the store’s `clusterId`.',
      ),
    ),
    accounts: v.optional(
      described(
        objects,
        'If it spans clusters: the incident of each cluster alone, with `isStore`. The keys for one cluster describe the first.',
      ),
    ),
    likelyCause: text,
    diagnosis: v.nullable(v.looseObject({ cause: text, summary: text, chain: objects, unread: objects })),
    advice: described(text, 'The text of `nextStep`, or empty.'),
    nodeIds: v.array(text),
    faultIds: v.array(text),
    alertIds: v.array(text),
    cost: described(
      object,
      '`leaderlessMs`, `leaderlessSinceMs`, `requests` (null if nobody counted). With `hasNoElections`, the cluster elects nobody or its leader refused writes, and these are times without writes.',
    ),
    parts: described(
      objects,
      '`atMs`, `kind`, `sentence`, and `limitsSight` if it is about the console’s own access. Empty after the first 2 MiB of a list.',
    ),
    counts: described(object, 'Of the parts, by kind.'),
    changedFirst: described(
      objects,
      'Earliest first: `atMs`, `kind` (the detector, or the kind of change), `metric`, `nodeId` (null for the whole cluster), `sentence`. With `afterMs`, the change happened between that time and `atMs`.',
    ),
    omittedChanges: described(v.number(), 'How many further changes were found.'),
    uncompared: described(objects, 'Where a change would go unnoticed: `sentence`, and the optional `grant` or null.'),
    isSilenced: v.boolean(),
  }),
  Alert: v.looseObject({
    id: text,
    clusterId: text,
    cluster: text,
    code: described(text, 'Its rule.'),
    severity,
    nodeId: optionalText,
    peerId: optionalText,
    members: v.array(v.looseObject({ id: text, name: text })),
    by: v.array(text),
    phase: v.picklist(['pending', 'firing', 'resolved']),
    sinceMs: time,
    firedAtMs: optionalTime,
    resolvedAtMs: optionalTime,
    sentence: text,
    cause: text,
    advice: text,
    acknowledged: v.nullable(v.looseObject({ atMs: time, note: text, by: v.exactOptional(text) })),
    needsAcknowledgement: described(flag, 'Only if nothing else resolves it.'),
    isNoLongerObserved: described(flag, 'Only if it was closed without being seen to recover.'),
    silencedUntilMs: described(optionalTime, 'Null if not silenced.'),
  }),
  Silence: v.looseObject({
    id: text,
    clusterId: optionalText,
    members: v.array(text),
    rule: optionalText,
    reason: text,
    createdAtMs: time,
    createdBy: described(v.exactOptional(text), 'Absent if no person did.'),
    changedBy: v.exactOptional(text),
    enabled: v.exactOptional(v.boolean()),
    fromMs: time,
    untilMs: time,
    warning: v.exactOptional(text),
  }),
  Plan: v.looseObject({
    id: text,
    clusterId: text,
    clusterName: text,
    verb: text,
    input: object,
    summary: text,
    author: text,
    expiresAtMs: time,
    members: described(object, 'Their names by id.'),
    risk: v.picklist(['none', 'pauses-writes', 'can-lose-data']),
    loss: described(optionalText, 'Null if nothing can be lost.'),
    undo: text,
    settings: v.optional(
      described(v.array(object), 'Only for `set`: `memberId`, `name`, `before`, `after` and `needsRestart`.'),
    ),
    failover: v.optional(
      described(
        object,
        'The predicted failover `now` and `after`, if they differ: `outcome`, `headline`, `duration`, `loss`.',
      ),
    ),
    warnings: v.array(text),
    candidate: described(v.nullable(v.looseObject({ memberId: text, why: optionalText })), 'May be null.'),
    tolerates: described(object, 'Failures tolerated `now`, `during` and `after`; null if unknown.'),
    pause: described(v.nullable(v.looseObject({ expectedMs: v.number(), budgetMs: v.number() })), 'May be null.'),
    canApply: described(v.boolean(), 'Every condition is met, is waived, or only warns.'),
    needsConfirmation: described(v.boolean(), "Applying it needs the cluster's name, as with `--confirm`."),
    needsApproval: flag,
    conditions: v.array(
      v.looseObject({
        code: text,
        text,
        status: v.picklist(['met', 'not-met', 'unknown']),
        reason: described(v.nullable(object), '`message`, `advice`.'),
        canWaive: v.boolean(),
        isWaived: v.boolean(),
        onlyWarns: v.optional(described(v.boolean(), 'It is unknown, but does not hold the plan up.')),
      }),
    ),
    expects: v.optional(
      described(
        v.array(object),
        'The effects that raise no alert: `effect`, `memberIds`, and the indexes `firstStep` and `lastStep`.',
      ),
    ),
    steps: described(
      v.array(v.looseObject(step)),
      'Where they apply: `host`, `pausesWrites`, `resumesWrites`, `isPointOfNoReturn`, and `onFailure` (`stop`, `fail` or `continue`) on a step that a function or a route adds.',
    ),
  }),
  Approval: v.looseObject({
    id: text,
    clusterId: text,
    author: text,
    summary: text,
    approvedBy: optionalText,
    expiresAtMs: time,
  }),
  Run: v.looseObject({
    id: described(text, "The plan's id."),
    clusterId: text,
    clusterName: text,
    verb: text,
    summary: text,
    state: described(v.picklist(RUN_STATES), 'While it is `halted`, writes may be paused.'),
    operator: text,
    startedAtMs: time,
    endedAtMs: optionalTime,
    pausedForMs: described(optionalNumber, 'The upper bound of the longest write pause.'),
    pausedAtLeastMs: described(v.exactOptional(v.number()), 'Its lower bound; only if polls have proved one.'),
    pausedThrough: described(
      v.exactOptional(object),
      'The pause through the slowest entry point: `address` and `aboutMs`.',
    ),
    activity: described(
      v.exactOptional(object),
      'While a step waits, what its member is doing: `step` (an index), `member` and `state`, and where known `reported`, `program`, `copiedBytes` and `lag`.',
    ),
    failure: described(v.nullable(object), 'Why it did not complete.'),
    results: described(v.array(text), 'What its steps reported.'),
    check: described(
      v.exactOptional(object),
      'Once it has ended. `findings[]` are the changes that its plan did not announce: `kind` (`setting` or `position`), `memberId`, `name`, `before`, `after` and `message`. `unchecked[]` has `kinds[]`, `memberIds[]` and `message`.',
    ),
    recovery: described(v.exactOptional(text), 'Only while something is left to do: `undo`, `continue` or `watch`.'),
    isWatched: described(v.exactOptional(v.boolean()), 'With `recovery`: whether a running console attends to it.'),
    canContinue: v.boolean(),
    canUndo: v.boolean(),
    canCancel: v.boolean(),
    steps: v.array(v.looseObject({ ...step, status: v.picklist(STEP_STATUSES) })),
  }),
}
