/** A host's own metrics. Its members may not notice these problems for a long time. */
import { t } from '../../base'
import { STEPS } from '../steps'
import { CAUSE_NOT_SHOWN, pendingTimes, percentages, type Detector, type HostStatus, type SharedRule } from './rule'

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
    shows: ['down'],
    states: 'cause',
    title: t`Host unreachable`,
    description: t`A host is unreachable over SSH.`,
    messages: {
      'issue.host-away': t`{name} is not responding over SSH.`,
      'advice.see-hosts': t`Open the Hosts page to see which connection step is failing.`,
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
    shows: ['disk'],
    states: 'cause',
    steps: { 'advice.free-disk': STEPS.freeDisk },
    title: t`Host disk nearly full`,
    description: t`Members will stop if they cannot write to disk.`,
    messages: {
      'issue.host-disk': t`The disk on {name} is {share} % full; the limit is {limit} %.`,
      'issue.host-volume': t`The volume {mount} on {name} is {share} % full; the limit is {limit} %.`,
      'advice.free-disk': t`Free some space on the host: a member will stop once it can no longer write to disk.`,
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
    shows: ['disk'],
    states: 'cause',
    title: t`Host inodes low`,
    description: t`Members will stop if they cannot create a file.`,
    messages: {
      'issue.host-inodes': t`The volume {mount} on {name} is using {share} % of its inodes; the limit is {limit} %.`,
      'cause.host-inodes': t`The volume holds many small files.`,
      'advice.free-inodes': t`Find the directory with the most files, and remove those that are not needed.`,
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
    shows: ['disk'],
    states: 'cause',
    title: t`Host I/O slow`,
    description: t`A slow volume delays commits.`,
    messages: {
      'issue.host-io': t`I/O on {name}’s volume {mount} is taking {tookMs}; the limit is {limitMs}.`,
      'cause.host-io': CAUSE_NOT_SHOWN,
      'advice.host-io': t`Check the volume’s I/O limits and what else is using it, such as a backup.`,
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
    shows: ['down'],
    steps: { 'advice.host-rebooted': STEPS.readLog },
    title: t`Host rebooted`,
    description: t`A host has rebooted in the last ten minutes.`,
    messages: {
      'issue.host-rebooted': t`{name} has rebooted.`,
      'cause.host-rebooted': CAUSE_NOT_SHOWN,
      'advice.host-rebooted': t`If the reboot was not planned, read the journal of the previous boot.`,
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
    shows: ['memory'],
    states: 'cause',
    title: t`Host memory low`,
    description: t`The OOM killer may terminate a member.`,
    messages: { 'issue.host-memory': t`{name} is using {share} % of its memory; the limit is {limit} %.` },
  },
  {
    code: 'host-cpu',
    pendingForMs: 300_000,
    resolveAfterMs: 60_000,
    notify: false,
    limit: { value: 0.95, unit: 'share', threshold: 'hostCpuShare' },
    needs: 'ssh',
    detectOnHost: exhausted('cpuShare', 'issue.host-cpu', 'cause.host-busy', 'advice.relieve-host'),
    shows: [],
    states: 'cause',
    title: t`Host CPU saturated`,
    description: t`High CPU load can delay heartbeats, which triggers elections.`,
    messages: { 'issue.host-cpu': t`{name} is using {share} % of its CPU; the limit is {limit} %.` },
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
    shows: [],
    needsNoEvidence: true,
    states: 'cause',
    title: t`Host clock skew`,
    description: t.context('hosts')`A host’s clock differs from this computer’s.`,
    messages: {
      'issue.host-clock.ahead': t`The clock on {name} is {offMs} ahead of this computer’s; the limit is {limitMs}.`,
      'issue.host-clock.behind': t`The clock on {name} is {offMs} behind this computer’s; the limit is {limitMs}.`,
    },
  },
] as const satisfies readonly SharedRule[]
