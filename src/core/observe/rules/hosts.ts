/** A host's own metrics. Its members may not notice these problems for a long time. */
import { pendingTimes, percentages, type Detector, type HostStatus, type SharedRule } from './rule'

const exhausted =
  (metric: `${'disk' | 'memory' | 'cpu'}Share`, message: string, cause: string, advice: string): Detector<HostStatus> =>
  ({ [metric]: value }, limit) =>
    value === null || value < limit ? null : { message, parameters: percentages(value, limit), cause, advice, value }

/** Judges the worst of the members' volumes. */
const onVolume =
  (
    metric: 'share' | 'inodeShare' | 'latencyMs',
    message: string,
    cause: string,
    advice: string,
  ): Detector<HostStatus> =>
  ({ volumes = [] }, limit) => {
    const value = Math.max(...volumes.map((each) => each[metric] ?? -Infinity))
    const mount = volumes.find((each) => each[metric] === value)?.mount
    if (mount === undefined || value < limit) return null
    const figures = metric === 'latencyMs' ? { tookMs: Math.round(value), limitMs: limit } : percentages(value, limit)
    return { message, parameters: { mount, ...figures }, cause, advice, value }
  }

const fullVolume = onVolume('share', 'issue.host-volume', 'cause.disk-fills', 'advice.free-disk')
const fullHome = exhausted('diskShare', 'issue.host-disk', 'cause.disk-fills', 'advice.free-disk')
const REBOOT_SHOWN_MS = 600_000

export const HOST_RULES = [
  {
    code: 'host-away',
    pendingForMs: 5_000,
    resolveAfterMs: 5_000,
    // The host's members are reported as failed too.
    notify: false,
    presets: pendingTimes(5_000, 10_000, 30_000),
    needs: 'ssh',
    family: 'member',
    isSpecific: true,
    detectOnHost: ({ isReachable }) =>
      isReachable
        ? null
        : { message: 'issue.host-away', cause: 'cause.tunnel', advice: 'advice.see-hosts', isSeenByConsole: true },
    translations: {
      en: {
        title: 'Host unreachable',
        description: 'A host is unreachable over SSH.',
        'issue.host-away': '{name} is not responding over SSH.',
        'advice.see-hosts': 'Open the Hosts page: it shows at which step the connection fails.',
      },
      'zh-CN': {
        title: '主机不可达',
        description: '无法通过 SSH 连接主机。',
        'issue.host-away': '{name} 的 SSH 无响应。',
        'advice.see-hosts': '请打开“主机”页面，查看连接在哪一步中断。',
      },
    },
  },
  {
    code: 'host-disk',
    pendingForMs: 5_000,
    resolveAfterMs: 60_000,
    notify: true,
    limit: { value: 0.9, unit: 'share', threshold: 'hostDiskShare' },
    needs: 'ssh',
    family: 'space',
    detectOnHost: (host, limit) => fullVolume(host, limit) ?? fullHome(host, limit),
    translations: {
      en: {
        title: 'Host disk nearly full',
        description: 'Members stop when they cannot write.',
        'issue.host-disk': 'The disk of {name} is {share} % full; the limit is {limit} %.',
        'issue.host-volume': 'The volume {mount} of {name} is {share} % full; the limit is {limit} %.',
        'advice.free-disk': 'Free some space on the host: a member stops when it cannot write.',
      },
      'zh-CN': {
        title: '主机磁盘将满',
        description: '成员无法写入时会停止。',
        'issue.host-disk': '{name} 的磁盘已用 {share} %，上限为 {limit} %。',
        'issue.host-volume': '{name} 的卷 {mount} 已用 {share} %，上限为 {limit} %。',
        'advice.free-disk': '请在该主机上释放空间：成员无法写入时会停止。',
      },
    },
  },
  {
    code: 'host-inodes',
    pendingForMs: 5_000,
    resolveAfterMs: 60_000,
    notify: true,
    limit: { value: 0.9, unit: 'share', threshold: 'hostInodeShare' },
    needs: 'ssh',
    isAttachedOnly: true,
    family: 'space',
    detectOnHost: onVolume('inodeShare', 'issue.host-inodes', 'cause.host-inodes', 'advice.free-inodes'),
    translations: {
      en: {
        title: 'Host inodes low',
        description: 'Members stop when they cannot create a file.',
        'issue.host-inodes': 'The volume {mount} of {name} uses {share} % of its inodes; the limit is {limit} %.',
        'cause.host-inodes': 'The volume holds many small files.',
        'advice.free-inodes': 'Find the directory with the most files, and remove those that are not needed.',
      },
      'zh-CN': {
        title: '主机 inode 不足',
        description: '成员无法创建文件时会停止。',
        'issue.host-inodes': '{name} 的卷 {mount} 已用 {share} % 的 inode，上限为 {limit} %。',
        'cause.host-inodes': '该卷上有大量小文件。',
        'advice.free-inodes': '请找出文件最多的目录，并删除不需要的文件。',
      },
    },
  },
  {
    code: 'host-io',
    pendingForMs: 60_000,
    resolveAfterMs: 60_000,
    notify: false,
    limit: { value: 100, unit: 'ms', threshold: 'hostIoMs' },
    needs: 'ssh',
    isAttachedOnly: true,
    family: 'disk',
    detectOnHost: onVolume('latencyMs', 'issue.host-io', 'cause.host-io', 'advice.host-io'),
    translations: {
      en: {
        title: 'Host I/O slow',
        description: 'Commits wait for the volume.',
        'issue.host-io': 'I/O on the volume {mount} of {name} takes {tookMs}; the limit is {limitMs}.',
        'cause.host-io': 'The device is saturated, throttled or failing.',
        'advice.host-io': 'Check what else uses the volume, such as a backup, and its I/O limits.',
      },
      'zh-CN': {
        title: '主机 I/O 缓慢',
        description: '提交需要等待该卷。',
        'issue.host-io': '{name} 的卷 {mount} 的 I/O 耗时 {tookMs}，上限为 {limitMs}。',
        'cause.host-io': '设备已饱和、被限流或出现故障。',
        'advice.host-io': '请检查还有什么在使用该卷（例如备份），以及它的 I/O 限额。',
      },
    },
  },
  {
    code: 'host-rebooted',
    severity: 'info',
    pendingForMs: 0,
    resolveAfterMs: 0,
    // The failure of its members has notified already.
    notify: false,
    needs: 'ssh',
    detectOnHost: ({ rebootedAgoMs }) =>
      (rebootedAgoMs ?? Infinity) < REBOOT_SHOWN_MS
        ? {
            severity: 'info',
            message: 'issue.host-rebooted',
            cause: 'cause.host-rebooted',
            advice: 'advice.host-rebooted',
          }
        : null,
    translations: {
      en: {
        title: 'Host rebooted',
        description: 'A host has rebooted in the last ten minutes.',
        'issue.host-rebooted': '{name} has rebooted.',
        'cause.host-rebooted': 'Maintenance, a power failure or a kernel panic.',
        'advice.host-rebooted': 'If it was not planned, read the journal of the previous boot.',
      },
      'zh-CN': {
        title: '主机已重启',
        description: '主机在最近十分钟内重启过。',
        'issue.host-rebooted': '{name} 已重启。',
        'cause.host-rebooted': '维护、断电或内核崩溃。',
        'advice.host-rebooted': '如果不是计划内的，请查看上一次启动的系统日志。',
      },
    },
  },
  {
    code: 'host-memory',
    pendingForMs: 60_000,
    resolveAfterMs: 60_000,
    notify: true,
    limit: { value: 0.95, unit: 'share', threshold: 'hostMemoryShare' },
    needs: 'ssh',
    detectOnHost: exhausted('memoryShare', 'issue.host-memory', 'cause.host-busy', 'advice.relieve-host'),
    translations: {
      en: {
        title: 'Host memory low',
        description: 'The OOM killer may end a member.',
        'issue.host-memory': '{name} uses {share} % of its memory; the limit is {limit} %.',
      },
      'zh-CN': {
        title: '主机内存不足',
        description: '成员可能因 OOM 被终止。',
        'issue.host-memory': '{name} 的内存已用 {share} %，上限为 {limit} %。',
      },
    },
  },
  {
    code: 'host-cpu',
    pendingForMs: 300_000,
    resolveAfterMs: 60_000,
    notify: false,
    limit: { value: 0.95, unit: 'share', threshold: 'hostCpuShare' },
    needs: 'ssh',
    detectOnHost: exhausted('cpuShare', 'issue.host-cpu', 'cause.host-busy', 'advice.relieve-host'),
    translations: {
      en: {
        title: 'Host CPU saturated',
        description: 'Late heartbeats cause elections.',
        'issue.host-cpu': '{name} uses {share} % of its CPU; the limit is {limit} %.',
      },
      'zh-CN': {
        title: '主机 CPU 不足',
        description: '心跳延迟会引发选举。',
        'issue.host-cpu': '{name} 的 CPU 已用 {share} %，上限为 {limit} %。',
      },
    },
  },
  {
    code: 'host-clock',
    pendingForMs: 15_000,
    resolveAfterMs: 60_000,
    notify: true,
    limit: { value: 500, unit: 'ms', threshold: 'hostClockMs' },
    presets: { local: { limit: 250 }, 'same-site': { limit: 500 }, wan: { limit: 1_000 } },
    needs: 'ssh',
    family: 'clock',
    detectOnHost({ clock }, limit) {
      const value = Math.abs(clock?.aheadMs ?? 0)
      // An offset that the RTT can explain is not a clock fault.
      if (clock === null || value - clock.uncertaintyMs <= limit) return null
      return {
        message: `issue.host-clock.${clock.aheadMs > 0 ? 'ahead' : 'behind'}`,
        parameters: { offMs: Math.round(value), limitMs: limit },
        cause: 'cause.clock',
        advice: 'advice.check-clock',
        value,
      }
    },
    translations: {
      en: {
        title: 'Host clock skew',
        description: 'It differs from the clock of this computer.',
        'issue.host-clock.ahead': 'The clock of {name} is {offMs} ahead of this one; the limit is {limitMs}.',
        'issue.host-clock.behind': 'The clock of {name} is {offMs} behind this one; the limit is {limitMs}.',
      },
      'zh-CN': {
        title: '主机时钟偏差',
        description: '它与本机的时钟不同。',
        'issue.host-clock.ahead': '{name} 的时钟比本机快 {offMs}，上限为 {limitMs}。',
        'issue.host-clock.behind': '{name} 的时钟比本机慢 {offMs}，上限为 {limitMs}。',
      },
    },
  },
] as const satisfies readonly SharedRule[]
