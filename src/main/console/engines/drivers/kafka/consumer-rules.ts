import type { EngineMetric, EngineRule } from '#contract/engines'
import { t } from '#core/base'
import { STEPS } from '#core/observe/steps'

const COMMON = { severity: 'warning', pendingForMs: 0, opens: 'consumers', source: 'Quorate' } as const

export const CONSUMER_RULES: readonly EngineRule[] = [
  {
    ...COMMON,
    code: 'kafka.consumer-stalled',
    // Kafka Connect commits once a minute.
    limit: { value: 120_000, unit: 'ms' },
    shows: [],
    step: STEPS.checkConsumers,
    title: t`Consumer group stalled`,
    message: t`Consumer group {subject} has committed nothing on {detail} for {valueMs}, although records are waiting.`,
    advice: t`Read the log of the consumer assigned to this partition. If it commits infrequently by design, raise this rule’s limit.`,
  },
  {
    ...COMMON,
    code: 'kafka.consumer-stopped',
    limit: { value: 300_000, unit: 'ms' },
    shows: [],
    step: STEPS.checkConsumers,
    title: t`Consumer group stopped`,
    message: t`Consumer group {subject} has no members, and records on {detail} have been waiting for {valueMs}.`,
    advice: t`Start the group’s consumers. If the group is no longer needed, delete it with kafka-consumer-groups.`,
  },
  {
    ...COMMON,
    code: 'kafka.consumer-retention',
    pendingForMs: 120_000,
    limit: { value: 0.9, unit: 'share' },
    shows: [],
    title: t`Consumer near end of retention`,
    message: t`Consumer group {subject} has yet to read {value} of the records retained in {detail}.`,
    cause: t`The group is so far behind that retention may delete records before they are read.`,
    advice: t`Raise the topic’s retention.ms and retention.bytes until the group has caught up, or add consumers.`,
  },
]

export const CONSUMER_LAG: EngineMetric = {
  name: 'kafka.consumer-lag',
  unit: 'count',
  whole: 'sum',
  title: t`Consumer lag`,
  help: t`Total lag of the consumer groups that this broker coordinates, in records past their committed offsets.`,
}
