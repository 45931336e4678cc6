/** A silence. The configuration file has none: it would soon be out of date there, and no operator could end it. */
import * as v from 'valibot'
import { SILENCE_LIMITS, silenceSchema, type Silence } from '#contract/silences'
import { clusterReference, instant, optional, required, type Source } from '#main/config/fields'
import { defineResource, enabledKey } from '../../platform/resources'

const { members, rule, reason } = silenceSchema.entries

const schema = (source: Source) =>
  v.strictObject({
    reason: required(reason, 'Why the alerts are silenced.'),
    cluster: optional(clusterReference(source), 'Only this cluster. Default: all.'),
    members: optional(members, 'Only these members, by id or name. Default: all, and the cluster as a whole.'),
    rule: optional(rule.wrapped, 'Only the rule with this code. Default: all.'),
    from: optional(instant(source), 'When it begins: a time, or a duration from now. Default: now.'),
    until: required(instant(source), 'When it ends: a time, or a duration from now, such as 2h.'),
    ...enabledKey,
  })

export type SilenceSpec = v.InferOutput<ReturnType<typeof schema>>

const timeText = (atMs: number): string => new Date(Math.min(atMs, 8e15)).toISOString()

export const silenceResource = defineResource<SilenceSpec, Silence>({
  kind: 'silence',
  plural: 'silences',
  description: 'Periods in which matching alerts notify nobody.',
  schema,
  columns: ['from', 'until', 'cluster', 'members', 'rule', 'reason'],
  stored: { file: 'silences', entry: silenceSchema },
  key: ({ id }) => id,
  // With the expired ones that are retained.
  countMax: 2 * SILENCE_LIMITS.silencesMax,
  sharing: 'all-servers',
  onDetach: 'with-history',
  access: { read: 'read', write: 'operate', scope: 'cluster' },
  canDisable: true,
  removal: { done: 'Ended', help: 'end a silence now; the history still shows it' },
  section: null,
  specOf: (silence, clusters) => ({
    reason: silence.reason,
    cluster: silence.clusterId === null ? undefined : clusters.nameOf(silence.clusterId),
    members: silence.members.length === 0 ? undefined : silence.members,
    rule: silence.rule ?? undefined,
    from: timeText(silence.beganAtMs ?? silence.fromMs),
    until: timeText(silence.untilMs),
    enabled: silence.enabled,
  }),
})
