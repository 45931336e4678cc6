import type { EngineMetric, EngineRule } from '#contract/engines'

const COMMON = { severity: 'warning', pendingForMs: 0, opens: 'consumers', source: 'Quorate' } as const

export const CONSUMER_RULES: readonly EngineRule[] = [
  {
    ...COMMON,
    code: 'kafka.consumer-stalled',
    // Kafka Connect commits once a minute.
    limit: { value: 120_000, unit: 'ms' },
    translations: {
      en: {
        title: 'Consumer group stalled',
        message: 'Consumer group {subject} has committed nothing on {detail} for {valueMs}, while records wait.',
        cause: 'A consumer hangs, retries one record, waits for an open transaction, or the group keeps rebalancing.',
        advice:
          'Read the log of the consumer that has this partition. Raise the limit if it commits this rarely by design.',
      },
      'zh-CN': {
        title: '消费者组停滞',
        message: '消费者组 {subject} 在 {detail} 上已有 {valueMs} 未提交偏移量，而仍有记录在等待。',
        cause: '消费者卡住、反复重试同一条记录、在等待未结束的事务，或该组在不断再均衡。',
        advice: '查看负责该分区的消费者的日志。若它本来就很少提交，请调高阈值。',
      },
    },
  },
  {
    ...COMMON,
    code: 'kafka.consumer-stopped',
    limit: { value: 300_000, unit: 'ms' },
    translations: {
      en: {
        title: 'Consumer group stopped',
        message: 'Consumer group {subject} has no members, and records on {detail} have waited for {valueMs}.',
        cause: 'The group was active earlier. Its consumers have crashed, or were stopped.',
        advice: 'Start its consumers. If the group is no longer needed, delete it with kafka-consumer-groups.',
      },
      'zh-CN': {
        title: '消费者组已停止',
        message: '消费者组 {subject} 没有成员，{detail} 上的记录已等待 {valueMs}。',
        cause: '该组此前是活跃的。它的消费者已崩溃，或已被停止。',
        advice: '启动它的消费者。若不再需要该组，请用 kafka-consumer-groups 将其删除。',
      },
    },
  },
  {
    ...COMMON,
    code: 'kafka.consumer-retention',
    pendingForMs: 120_000,
    limit: { value: 0.9, unit: 'share' },
    translations: {
      en: {
        title: 'Consumer near end of retention',
        message: 'Consumer group {subject} has yet to read {value} of what {detail} retains.',
        cause: 'It is so far behind that retention may delete records before it reads them.',
        advice: 'Raise retention.ms and retention.bytes of the topic until the group has caught up, or add consumers.',
      },
      'zh-CN': {
        title: '消费者接近保留期限',
        message: '{detail} 保留的记录中，消费者组 {subject} 还有 {value} 未读取。',
        cause: '它落后太多，记录可能在被读取之前就因保留策略而被删除。',
        advice: '调高该主题的 retention.ms 和 retention.bytes，直到该组追上；或增加消费者。',
      },
    },
  },
]

export const CONSUMER_LAG: EngineMetric = {
  name: 'kafka.consumer-lag',
  unit: 'count',
  whole: 'sum',
  translations: {
    en: { title: 'Consumer lag', help: 'The records after the committed offsets of the groups that it coordinates.' },
    'zh-CN': { title: '消费积压', help: '它所协调的各组在已提交偏移量之后的记录数。' },
  },
}
