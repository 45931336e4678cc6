/** A thin margin, faulty links, alarms, latency, lag and frequent elections. */
import { pendingTimes, type SharedRule } from './rule'

export const DEGRADATION_RULES = [
  {
    code: 'quorum-at-risk',
    pendingForMs: 2_000,
    resolveAfterMs: 3_000,
    notify: false,
    presets: pendingTimes(2_000, 3_000, 10_000),
    needs: 'engine',
    family: 'effect',
    isExpectedAtStart: true,
    translations: {
      en: {
        title: 'Quorum at risk',
        description: 'One more failure stops writes.',
        'issue.quorum-at-risk':
          'Quorum at risk. {agreeing} of {voters} voters agree, and {needed} are needed. Losing one more stops writes.',
        'issue.quorum-at-risk-one':
          'Quorum at risk. {agreeing} of {voters} voters agree, and {needed} is needed. Losing one more stops writes.',
        'cause.members-missing': 'One or more voters do not respond or do not follow the leader.',
      },
      'zh-CN': {
        title: '法定人数有风险',
        description: '再失去一个就会停止写入。',
        'issue.quorum-at-risk':
          '法定人数有风险。{voters} 个投票成员中有 {agreeing} 个一致，需要 {needed} 个。再失去一个就会停止写入。',
        'issue.quorum-at-risk-one':
          '法定人数有风险。{voters} 个投票成员中有 {agreeing} 个一致，需要 {needed} 个。再失去一个就会停止写入。',
        'cause.members-missing': '有一个或多个投票成员无响应，或没有跟随领导者。',
      },
    },
  },
  {
    code: 'link-failed',
    pendingForMs: 3_000,
    resolveAfterMs: 5_000,
    notify: true,
    presets: pendingTimes(3_000, 5_000, 15_000),
    needs: 'engine',
    family: 'network',
    translations: {
      en: {
        title: 'Link failed',
        description: 'A member receives no messages from another.',
        'issue.partition': '{names} is isolated from {others}. | {names} are isolated from {others}.',
        'issue.partitions':
          'The members form {sides} sides that cannot reach each other in time: {names}, apart from {others}.',
        'issue.link-cut': '{from} and {to} cannot reach each other.',
        'issue.link-failed': '{to} receives nothing from {from}.',
        'cause.network-cut-both':
          'The network between them may drop packets, or their machines may be too busy to respond.',
        'cause.network-cut':
          'The network between the two may drop packets in this direction, or a machine may be too busy.',
      },
      'zh-CN': {
        title: '链路故障',
        description: '有成员收不到另一成员的消息。',
        'issue.partition': '{names} 与 {others} 之间的网络已断开。',
        'issue.partitions': '成员分成了 {sides} 个部分，彼此不能及时收到消息：{names} 与 {others} 分隔。',
        'issue.link-cut': '{from} 与 {to} 互相收不到消息。',
        'issue.link-failed': '{to} 收不到来自 {from} 的任何消息。',
        'cause.network-cut-both': '可能是它们之间的网络在丢包，也可能是机器过于繁忙而无法响应。',
        'cause.network-cut': '可能是两者之间的网络在这个方向上丢包，也可能是机器过于繁忙。',
      },
    },
  },
  {
    code: 'link-unstable',
    pendingForMs: 10_000,
    resolveAfterMs: 5_000,
    notify: true,
    family: 'effect',
    translations: {
      en: {
        title: 'Link unstable',
        description: 'A link loses messages, or comes and goes.',
        'issue.link-unstable.console': 'The link from the console to {name} is unstable: {count} outages in 5 min.',
        'issue.link-unstable.flapping': 'The link from {from} to {to} is unstable: {count} outages in 5 min.',
        'issue.link-unstable.loss': 'The link from {from} to {to} is unstable: it loses {share} % of its messages.',
        'cause.unstable-network': 'A congested or faulty network, or a member that pauses.',
      },
      'zh-CN': {
        title: '链路不稳定',
        description: '链路丢失消息，或时断时续。',
        'issue.link-unstable.console': '控制台到 {name} 的链路不稳定：5 分钟内中断 {count} 次。',
        'issue.link-unstable.flapping': '{from} 到 {to} 的链路不稳定：5 分钟内中断 {count} 次。',
        'issue.link-unstable.loss': '{from} 到 {to} 的链路不稳定：丢失 {share} % 的消息。',
        'cause.unstable-network': '网络拥塞或故障，或成员出现停顿。',
      },
    },
  },
  {
    code: 'engine-alarm',
    severity: 'varies',
    pendingForMs: 0,
    resolveAfterMs: 5_000,
    notify: true,
    needs: 'engine',
    translations: {
      en: {
        title: 'Engine alarm',
        description: 'The engine itself reports a problem.',
        'issue.alarm.still-armed': 'The database has room again, but the alarm {alarm} still stops writes.',
        'issue.alarm.nospace': 'The database is full (alarm {alarm}); writes have stopped.',
        'issue.alarm.corrupt': 'The data of the members differs (alarm {alarm}); writes have stopped.',
        'issue.engine-alarm': '{name} reports the alarm {alarm}: {text}',
        'cause.alarm.still-armed': 'Every member is well below its quota. The alarm does not end by itself.',
        'cause.alarm.nospace':
          'The database has reached its quota: the data has grown, or old revisions are not compacted.',
        'cause.alarm.corrupt': 'A disk has changed the data of a member, or its data directory was replaced.',
        'cause.other-build': 'A member runs another version, or has another list of members.',
        'cause.engine-says': 'The engine itself reports it.',
        'advice.alarm.still-armed': 'Disarm the alarm (alarm disarm). No further compaction is needed.',
        'advice.alarm.nospace':
          'Compact, then defragment one member at a time, or raise the quota. Once all are below it, disarm the alarm, and writes resume.',
        'advice.alarm.corrupt':
          'Compare the hashes of all members, since the leader may be the one that differs. Stop that member, keep a copy of its data, and replace it. Then disarm the alarm.',
        'advice.compare-members': 'Compare the versions of the members, and their member lists.',
        'advice.see-engine': 'Follow the manual of the engine for this alarm.',
      },
      'zh-CN': {
        title: '引擎告警',
        description: '引擎自身报告了问题。',
        'issue.alarm.still-armed': '数据库已有空间，但告警 {alarm} 仍在阻止写入。',
        'issue.alarm.nospace': '数据库已满（告警 {alarm}），写入已停止。',
        'issue.alarm.corrupt': '各成员的数据不一致（告警 {alarm}），写入已停止。',
        'issue.engine-alarm': '{name} 发出告警 {alarm}：{text}',
        'cause.alarm.still-armed': '每个成员都远低于配额。该告警不会自行解除。',
        'cause.alarm.nospace': '数据库已达到配额：数据增长，或旧版本未压缩。',
        'cause.alarm.corrupt': '某个成员的数据被磁盘损坏，或其数据目录被替换。',
        'cause.other-build': '某个成员运行的版本不同，或持有不同的成员名单。',
        'cause.engine-says': '引擎自身报告了此情况。',
        'advice.alarm.still-armed': '解除告警（alarm disarm）。无需再次压缩。',
        'advice.alarm.nospace': '先压缩，再逐个成员整理碎片，或提高配额。所有成员都低于配额后解除警报，写入即会恢复。',
        'advice.alarm.corrupt':
          '比较所有成员的哈希值，因为不一致的也可能是领导者。停止该成员，保留其数据副本并替换它，然后解除警报。',
        'advice.compare-members': '请比较各成员的版本及其成员名单。',
        'advice.see-engine': '按照该引擎手册处理此告警。',
      },
    },
  },
  {
    code: 'misbehaviour',
    severity: 'critical',
    pendingForMs: 0,
    resolveAfterMs: 5_000,
    notify: true,
    needs: 'engine',
    family: 'lie',
    isNeverSuppressed: true,
    translations: {
      en: {
        title: 'Protocol violation',
        description: 'Members have proof that another is Byzantine.',
        'issue.misbehaviour': '{name} broke the protocol, according to {by}. {text}',
        'cause.lies': 'The member does not follow the protocol, its key is compromised, or its accuser is Byzantine.',
        'advice.replace-liar':
          'Stop the member, and do not trust what it holds. If only one member accuses it, doubt that one too. After a repair, trust it again in the Lab.',
      },
      'zh-CN': {
        title: '违反协议',
        description: '有成员证明另一个成员存在拜占庭行为。',
        'issue.misbehaviour': '{by} 指出 {name} 违反了协议。{text}',
        'cause.lies': '该成员运行的不是协议规定的程序、其密钥已泄露，或指控者是拜占庭成员。',
        'advice.replace-liar':
          '停止该成员，不要相信它持有的数据。若只有一个成员指控它，也应怀疑指控者。修复后，可在实验室中重新信任它。',
      },
    },
  },
  {
    code: 'low-availability',
    pendingForMs: 2_000,
    resolveAfterMs: 3_000,
    notify: false,
    limit: { value: 0.7, unit: 'share', threshold: 'lowAvailabilityShare' },
    presets: pendingTimes(2_000, 3_000, 10_000),
    needs: 'engine',
    family: 'effect',
    isExpectedAtStart: true,
    translations: {
      en: {
        title: 'Low availability',
        description: 'Too few members are responding.',
        'issue.low-availability':
          'Low availability. {answering} of {voters} voters responds ({share} %). | Low availability. {answering} of {voters} voters respond ({share} %).',
      },
      'zh-CN': {
        title: '可用性低',
        description: '响应的成员过少。',
        'issue.low-availability': '可用性低。{voters} 个投票成员中有 {answering} 个响应（{share} %）。',
      },
    },
  },
  {
    code: 'high-latency',
    pendingForMs: 5_000,
    resolveAfterMs: 10_000,
    notify: false,
    // The peer RTT at which etcd's own mixin warns. Unless it is changed, a member's learnt limit replaces it.
    limit: { value: 150, unit: 'ms', threshold: 'highLatencyMs' },
    presets: {
      local: { limit: 50, pendingForMs: 5_000 },
      'same-site': { limit: 150, pendingForMs: 10_000 },
      wan: { limit: 500, pendingForMs: 30_000 },
    },
    family: 'effect',
    isTransient: true,
    translations: {
      en: {
        title: 'High latency',
        description: 'Response time or RTT is too high.',
        'issue.high-latency.node': '{name} takes {rttMs} to respond; the limit is {limitMs}.',
        'issue.high-latency.link': 'The latency (RTT) from {from} to {to} is {rttMs}; the limit is {limitMs}.',
        'cause.overload-or-distance': 'The host is overloaded, its disk is slow, or the path is long or congested.',
        'advice.check-load': 'Check processor, disk and network load of the host.',
      },
      'zh-CN': {
        title: '高延迟',
        description: '响应时间或 RTT 过高。',
        'issue.high-latency.node': '{name} 的响应需要 {rttMs}；限值为 {limitMs}。',
        'issue.high-latency.link': '从 {from} 到 {to} 的延迟（RTT）为 {rttMs}；限值为 {limitMs}。',
        'cause.overload-or-distance': '主机过载、磁盘缓慢，或路径过长、拥塞。',
        'advice.check-load': '检查该主机的处理器、磁盘和网络负载。',
      },
    },
  },
  {
    code: 'replication-lag',
    pendingForMs: 10_000,
    resolveAfterMs: 10_000,
    notify: false,
    limit: { value: 1_000, unit: 'entries', threshold: 'lagEntries' },
    presets: { local: { limit: 1_000 }, 'same-site': { limit: 2_000 }, wan: { limit: 10_000 } },
    needs: 'engine',
    family: 'effect',
    isTransient: true,
    translations: {
      en: {
        title: 'Replication lag',
        description: 'A follower is lagging too far behind.',
        'issue.replication-lag': '{name} is {entries} entries behind; the limit is {limit}.',
        'cause.slow-follower': 'The follower is slow, was offline, or its link has too little bandwidth for the load.',
        'advice.check-follower': 'Check disk and network of the follower, and whether the lag shrinks.',
      },
      'zh-CN': {
        title: '复制延迟',
        description: '有跟随者落后过多。',
        'issue.replication-lag': '{name} 落后 {entries} 条日志；限值为 {limit} 条。',
        'cause.slow-follower': '跟随者缓慢、曾经离线，或其链路带宽不足以承受负载。',
        'advice.check-follower': '检查该跟随者的磁盘和网络，并观察延迟是否缩小。',
      },
    },
  },
  {
    code: 'leader-changes',
    pendingForMs: 0,
    resolveAfterMs: 5_000,
    notify: true,
    limit: { value: 5, unit: 'changes', threshold: 'leaderChanges' },
    presets: { local: { limit: 5 }, 'same-site': { limit: 4 }, wan: { limit: 8 } },
    needs: 'engine',
    translations: {
      en: {
        title: 'Frequent leader changes',
        description: 'Counted over 15 minutes.',
        'issue.leader-changes':
          'The leader changed {count} time within {withinMs}; the limit is {limit}. | The leader changed {count} times within {withinMs}; the limit is {limit}.',
        'cause.late-heartbeats': 'Leaders fail, or their heartbeats come late because of disk, load or network.',
        'advice.steady-leader':
          'Check flush times and network latency. Raise the election timeout if they come near it.',
      },
      'zh-CN': {
        title: '领导者频繁更换',
        description: '按 15 分钟统计。',
        'issue.leader-changes': '领导者在 {withinMs}内更换了 {count} 次，上限为 {limit} 次。',
        'cause.late-heartbeats': '领导者发生故障，或心跳因磁盘、负载或网络而迟到。',
        'advice.steady-leader': '检查刷盘时间和网络延迟。若它们接近选举超时，请调高超时。',
      },
    },
  },
] as const satisfies readonly SharedRule[]
