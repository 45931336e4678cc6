/** A member's disk, space, certificate and clock, and what is forecast for them. */
import { UNIT_MS } from '../../base'
import { knownOr, memberMetricOf, NO_SPACE } from '../../observation'
import { percentages, type SharedRule } from './rule'

export const CAPACITY_RULES = [
  {
    code: 'slow-disk',
    pendingForMs: 1_000,
    resolveAfterMs: 5_000,
    notify: true,
    limit: { value: 100, unit: 'ms', threshold: 'slowDiskMs' },
    // With a high RTT, a slow flush matters less.
    presets: {
      local: { limit: 100 },
      'same-site': { limit: 100, pendingForMs: 5_000 },
      wan: { limit: 250, pendingForMs: 15_000 },
    },
    needs: 'engine',
    family: 'disk',
    detect({ response }, limit) {
      const value = knownOr(memberMetricOf(response, 'flush-sustained-ms'), 0)
      if (value <= limit) return null
      const parameters = { flushMs: Math.round(value), limitMs: limit }
      return { message: 'issue.slow-disk', parameters, cause: 'cause.slow-disk', advice: 'advice.relieve-disk', value }
    },
    translations: {
      en: {
        title: 'Slow disk',
        description: 'Most flushes are slow for seconds, or one hangs.',
        'issue.slow-disk': 'The disk of {name} is slow: a flush takes {flushMs}; the limit is {limitMs}.',
        'cause.slow-disk': 'Other work shares the disk, or the disk is throttled or failing.',
        'advice.relieve-disk': 'Move other work off that disk. If the member is the leader, transfer leadership.',
      },
      'zh-CN': {
        title: '磁盘缓慢',
        description: '多数刷盘持续数秒缓慢，或有一次刷盘卡住。',
        'issue.slow-disk': '{name} 的磁盘很慢：一次刷盘需要 {flushMs}，上限为 {limitMs}。',
        'cause.slow-disk': '磁盘被其他任务占用、受到限速或即将损坏。',
        'advice.relieve-disk': '把其他任务移出该磁盘。若该成员是领导者，请转移领导权。',
      },
    },
  },
  {
    code: 'quota',
    severity: 'varies',
    pendingForMs: 0,
    resolveAfterMs: 5_000,
    notify: true,
    limit: { value: 0.8, unit: 'share', threshold: 'quotaShare' },
    // Maintenance on distant members takes longer to arrange.
    presets: { local: { limit: 0.9 }, 'same-site': { limit: 0.8 }, wan: { limit: 0.75 } },
    needs: 'engine',
    family: 'space',
    verb: 'free-space',
    detectLasting({ response, latest }, limit) {
      if (latest?.reachability === 'ended' && latest.alarms.some(({ code }) => code === NO_SPACE))
        return {
          severity: 'critical',
          message: 'issue.quota.disk-full',
          cause: 'cause.disk-fills',
          advice: 'advice.free-disk-and-start',
        }
      if (response === undefined) return null
      const { usedBytes, quotaBytes } = response.storage
      const value = Number(knownOr(usedBytes, Number.NaN)) / Number(knownOr(quotaBytes, Number.NaN))
      if (!Number.isFinite(value) || value < limit) return null
      const parameters = percentages(value, limit)
      return {
        message: 'issue.quota.share',
        parameters,
        cause: 'cause.database-grows',
        advice: 'advice.compact',
        value,
      }
    },
    translations: {
      en: {
        title: 'Running out of space',
        description: 'A database nears its quota, or a disk is full.',
        'issue.quota.share': 'The database of {name} uses {share} % of its quota (warning from {limit} %).',
        'issue.quota.disk-full': 'The disk of {name} is full.',
        'cause.database-grows': 'The data has grown, or old revisions are not compacted.',
        'advice.compact':
          'Raise the quota, or compact the revisions that no client needs and defragment one member at a time. Writes stop when it is full.',
        'advice.free-disk-and-start': 'Free space on that disk, then start the member again.',
      },
      'zh-CN': {
        title: '空间即将用尽',
        description: '数据库接近配额，或磁盘已满。',
        'issue.quota.share': '{name} 的数据库已占配额的 {share}%（达到 {limit}% 即告警）。',
        'issue.quota.disk-full': '{name} 的磁盘已满。',
        'cause.database-grows': '数据量增长，或旧版本没有被压缩。',
        'advice.compact': '提高配额，或压缩客户端不再需要的版本，并逐个成员整理碎片。写满后写入将停止。',
        'advice.free-disk-and-start': '释放该磁盘的空间，然后重新启动该成员。',
      },
    },
  },
  {
    code: 'backup-overdue',
    pendingForMs: 0,
    resolveAfterMs: 1_000,
    notify: true,
    isNewFailure: true,
    translations: {
      en: {
        title: 'Backup overdue',
        description: 'The newest known backup is older than its source allows.',
        'issue.backup-overdue': 'No backup of the last {age} is known.',
        'cause.backup-overdue':
          'The backup job fails, does not run or does not report, or its repository cannot be read.',
        'advice.backup-overdue': 'See the findings about backups, repair the job, and take a backup.',
      },
      'zh-CN': {
        title: '备份逾期',
        description: '最新的已知备份已超过其来源允许的时限。',
        'issue.backup-overdue': '最近 {age} 内没有已知的备份。',
        'cause.backup-overdue': '备份任务失败、未运行或未上报，或者无法读取其仓库。',
        'advice.backup-overdue': '请查看有关备份的检查结果，修复任务并执行一次备份。',
      },
    },
  },
  {
    code: 'runs-out',
    // A forecast from minutes of history may be a burst, so it must last.
    pendingForMs: 600_000,
    resolveAfterMs: 60_000,
    notify: true,
    limit: { value: 3, unit: 'days' },
    isNewFailure: true,
    translations: {
      en: {
        title: 'Forecast to run out',
        description: 'A quota, memory, a slot, transaction IDs or a disk will run out within these days.',
        'cause.runs-out': 'Its recorded growth continues.',
        'advice.runs-out.quota': 'Compact and defragment the database, delete data, or raise the quota.',
        'advice.runs-out.memory': 'Raise the limit, delete keys, or check that eviction is intended.',
        'advice.runs-out.watermark': 'Add disk space or nodes, or delete old indices.',
        'advice.runs-out.transaction-ids': 'End the oldest transactions, and run VACUUM in the oldest database.',
        'advice.runs-out.slot': 'Bring its consumer back, or raise max_slot_wal_keep_size.',
        'advice.runs-out.host-memory': 'Find the process that grows, and limit it before the kernel kills a member.',
        'advice.runs-out.host-inodes': 'Find what creates so many files, or enlarge the volume.',
        'advice.runs-out.host-disk': 'Find what grows, such as an inactive slot, or enlarge the disk.',
        'advice.runs-out.falls-off-log': 'Relieve the replica or retain more log, or it will need a full copy.',
      },
      'zh-CN': {
        title: '预计即将耗尽',
        description: '配额、内存、复制槽、事务 ID 或磁盘预计在这些天内耗尽。',
        'cause.runs-out': '已记录的增长仍在持续。',
        'advice.runs-out.quota': '压缩并整理数据库、删除数据，或提高配额。',
        'advice.runs-out.memory': '提高上限、删除键，或确认淘汰符合预期。',
        'advice.runs-out.watermark': '扩容磁盘、增加节点，或删除旧索引。',
        'advice.runs-out.transaction-ids': '结束最旧的事务，并在年龄最大的数据库中运行 VACUUM。',
        'advice.runs-out.slot': '恢复其消费者，或调高 max_slot_wal_keep_size。',
        'advice.runs-out.host-memory': '找出内存持续增长的进程，在内核终止成员之前加以限制。',
        'advice.runs-out.host-inodes': '找出大量创建文件的来源，或扩容该卷。',
        'advice.runs-out.host-disk': '找出增长的来源（例如不活跃的复制槽），或扩容磁盘。',
        'advice.runs-out.falls-off-log': '减轻副本的负载或保留更多日志，否则它将需要全量复制。',
      },
    },
  },
  {
    code: 'not-ready',
    enabled: false,
    severity: 'varies',
    pendingForMs: 0,
    resolveAfterMs: 30_000,
    notify: true,
    translations: {
      en: {
        title: 'Readiness finding',
        description: 'A readiness finding above info is open. Off by default.',
        'issue.not-ready': 'The readiness finding {finding} is open ({names}).',
        'cause.not-ready': 'A setting would do harm at the next failover or restart.',
        'advice.not-ready': 'Apply the fix of the finding, or accept it with a reason.',
      },
      'zh-CN': {
        title: '就绪度问题',
        description: '存在级别高于提示的就绪度问题。默认关闭。',
        'issue.not-ready': '就绪度问题 {finding} 尚未处理（{names}）。',
        'cause.not-ready': '某项设置会在下次故障转移或重启时造成损害。',
        'advice.not-ready': '请执行该问题的修复命令，或注明原因后接受它。',
      },
    },
  },
  {
    code: 'anomaly',
    enabled: false,
    pendingForMs: 0,
    resolveAfterMs: 5_000,
    notify: true,
    family: 'effect',
    translations: {
      en: {
        title: 'Anomaly',
        description: 'A metric is unlike its past or the other members. Off by default.',
        'cause.anomaly': 'The load has changed, or a disk, link or process has slowed down.',
        'advice.anomaly': 'Compare the members’ charts, and check what was changed at that time.',
      },
      'zh-CN': {
        title: '指标异常',
        description: '某个指标与其历史或其他成员明显不同。默认关闭。',
        'cause.anomaly': '负载发生了变化，或者某个磁盘、链路或进程变慢了。',
        'advice.anomaly': '比较各成员的图表，并检查当时做过哪些变更。',
      },
    },
  },
  {
    code: 'certificate-expiry',
    severity: 'varies',
    pendingForMs: 0,
    resolveAfterMs: 5_000,
    notify: true,
    limit: { value: 14, unit: 'days', threshold: 'certificateDays' },
    presets: { local: { limit: 7 }, 'same-site': { limit: 14 }, wan: { limit: 30 } },
    family: 'certificate',
    detectLasting({ response, nowMs }, limit) {
      if (response === undefined) return null
      const leftMs = knownOr(memberMetricOf(response, 'certificate-ends-at'), Infinity) - nowMs
      if (leftMs >= limit * UNIT_MS.d) return null
      return {
        severity: leftMs > 0 ? 'warning' : 'critical',
        message: `issue.certificate-expiry.${leftMs > 0 ? 'soon' : 'over'}`,
        parameters: { spanMs: Math.round(Math.abs(leftMs)) },
        cause: 'cause.not-renewed',
        advice: 'advice.renew-certificate',
        value: leftMs / UNIT_MS.d,
      }
    },
    translations: {
      en: {
        title: 'Certificate expiring',
        description: 'Clients cannot connect after it expires.',
        'issue.certificate-expiry.soon': 'The certificate of {name} expires in {spanMs}.',
        'issue.certificate-expiry.over': 'The certificate of {name} expired {spanMs} ago.',
        'cause.not-renewed': 'The certificate was not renewed, or the member still uses the old one.',
        'advice.renew-certificate': 'Renew the certificate, one member at a time.',
      },
      'zh-CN': {
        title: '证书即将到期',
        description: '到期后将无法连接。',
        'issue.certificate-expiry.soon': '{name} 的证书将在 {spanMs}后到期。',
        'issue.certificate-expiry.over': '{name} 的证书已于 {spanMs}前到期。',
        'cause.not-renewed': '证书没有续期，或成员仍在使用旧证书。',
        'advice.renew-certificate': '逐个成员续期证书。',
      },
    },
  },
  {
    code: 'clock-offset',
    pendingForMs: 1_500,
    resolveAfterMs: 5_000,
    notify: true,
    limit: { value: 1_000, unit: 'ms', threshold: 'clockOffsetMs' },
    presets: { local: { limit: 500 }, 'same-site': { limit: 1_000 }, wan: { limit: 2_000 } },
    needs: 'engine',
    family: 'clock',
    detect({ response }, limit) {
      const aheadMs = knownOr(memberMetricOf(response, 'clock-offset-ms'), 0)
      const value = Math.abs(aheadMs)
      if (value <= limit) return null
      return {
        message: `issue.host-clock.${aheadMs > 0 ? 'ahead' : 'behind'}`,
        parameters: { offMs: value, limitMs: limit },
        cause: 'cause.clock',
        advice: 'advice.check-clock',
        value,
      }
    },
    translations: {
      en: { title: 'Member clock skew', description: 'It differs from the clock of this computer.' },
      'zh-CN': { title: '成员时钟偏差', description: '与本机时钟不一致。' },
    },
  },
] as const satisfies readonly SharedRule[]
