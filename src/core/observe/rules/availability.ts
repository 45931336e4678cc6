/** Whether the cluster has one leader, and members that can follow or replace it. */
import { pendingTimes, type SharedRule } from './rule'

export const AVAILABILITY_RULES = [
  {
    code: 'quorum-lost',
    severity: 'critical',
    pendingForMs: 1_000,
    resolveAfterMs: 2_000,
    notify: true,
    presets: pendingTimes(1_000, 2_000, 5_000),
    needs: 'engine',
    family: 'effect',
    translations: {
      en: {
        title: 'Quorum lost',
        description: 'Writes have stopped.',
        'advice.restore-attached':
          'Bring members back until a majority responds. Only if they are lost permanently, copy the data of the others, and follow the engine’s procedure for a lost quorum: it can lose acknowledged writes.',
        'cause.standbys-unlisted': 'All known members follow, but the primary counts too few of them as synchronous.',
        'advice.compare-standbys':
          'Compare the names and number of synchronous members in the settings of the primary with those that are connected, and check that they have caught up.',
        'issue.quorum-lost':
          'Quorum lost. {answering} of {voters} voters responds; {needed} are needed. Writes have stopped. | Quorum lost. {answering} of {voters} voters respond; {needed} are needed. Writes have stopped.',
        'issue.quorum-lost-one':
          'Quorum lost. {answering} of {voters} voters respond; {needed} is needed. Writes have stopped.',
        'issue.quorum-lost-all':
          'Quorum lost. The only member is not responding. Writes have stopped. | Quorum lost. None of {voters} members responds. Writes have stopped.',
        'cause.majority-down': 'A majority of the voters is down or cannot be reached.',
        'cause.standbys-missing':
          'Replication is synchronous, and the members that must confirm are down or disconnected.',
        'advice.restore-majority':
          'Bring members back until a majority responds. Only if they are lost permanently, force a recovery without them: quorate cluster recover shows what that loses.',
        'advice.restore-standbys':
          'Bring one of them back. Lower the number that must confirm only if you accept the risk of loss.',
      },
      'zh-CN': {
        title: '失去法定人数',
        description: '写入已停止。',
        'advice.restore-attached':
          '恢复成员，直到多数成员响应。仅当它们永久丢失时，才先复制其余成员的数据，再按引擎的法定人数丢失恢复流程操作：这可能丢失已确认的写入。',
        'cause.standbys-unlisted': '所有已知的成员都在跟随，但主节点认可的同步成员不足。',
        'advice.compare-standbys': '将主节点设置中同步成员的名称和数量与已连接的节点对比，并确认它们已追上。',
        'issue.quorum-lost': '失去法定人数。{voters} 个投票成员中有 {answering} 个响应，需要 {needed} 个。写入已停止。',
        'issue.quorum-lost-one':
          '失去法定人数。{voters} 个投票成员中有 {answering} 个响应，需要 {needed} 个。写入已停止。',
        'issue.quorum-lost-all': '失去法定人数。{voters} 个成员均无响应。写入已停止。',
        'cause.majority-down': '多数投票成员停机或无法访问。',
        'cause.standbys-missing': '复制是同步的，而必须确认的成员已宕机或断开连接。',
        'advice.restore-majority':
          '恢复成员，直到多数成员响应。仅当它们永久丢失时，才在没有它们的情况下强制恢复：quorate cluster recover 会显示这将丢失什么。',
        'advice.restore-standbys': '恢复其中一个。只有在接受数据丢失风险时，才减少必须确认的成员数。',
      },
    },
  },
  {
    code: 'no-leader',
    severity: 'critical',
    pendingForMs: 2_000,
    resolveAfterMs: 2_000,
    notify: true,
    presets: pendingTimes(2_000, 3_000, 10_000),
    needs: 'engine',
    family: 'effect',
    isExpectedAtStart: true,
    translations: {
      en: {
        title: 'No leader',
        description: 'No majority agrees on a leader.',
        'cause.no-majority-side': 'The members report a partition in which no side has elected a leader.',
        'cause.no-election': 'The members respond, but none reports taking part in an election.',
        'advice.no-election': 'Read their logs for why they have not joined the group.',
        'cause.all-standbys':
          'Every known member responds, but none as primary: the primary was demoted, or is not attached.',
        'advice.choose-primary':
          'Nothing shows which of them is the old one. Find out which one clients should use, and stop writes to the others. Copy the data of all before you rebuild any.',
        'issue.no-leader':
          'No leader. {answering} of {voters} voters respond, and fewer than {needed} agree on a leader. Writes have stopped.',
        'cause.election-not-won':
          'An election is under way or cannot be won, for example because members cannot reach each other.',
        'cause.primary-gone': 'The primary is down, hangs, or was demoted.',
        'advice.check-links': 'Check the links between the members, and their clocks and disks.',
        'advice.promote':
          'Start the primary again. If it is lost, make sure that it stays down and that no other program fails over, then promote the member that is furthest ahead.',
        'advice.watch-failover':
          'Wait for the failover. If none comes, check the failover manager, and whether a member is eligible for promotion.',
      },
      'zh-CN': {
        title: '没有领导者',
        description: '没有多数认同同一个领导者。',
        'cause.no-majority-side': '成员报告了网络分区，且没有任何一侧选出领导者。',
        'cause.no-election': '成员有响应，但没有成员报告正在参与选举。',
        'advice.no-election': '查看它们的日志，了解其未加入组的原因。',
        'cause.all-standbys': '所有已知成员都有响应，但都不是主节点：主节点已被降级，或尚未接入。',
        'advice.choose-primary':
          '无法判断哪一个是旧主节点。请确认客户端应使用哪一个，并停止向其余节点写入。重建任何节点之前，先复制所有节点的数据。',
        'issue.no-leader':
          '没有领导者。{voters} 个投票成员中有 {answering} 个响应，认同同一个领导者的不足 {needed} 个。写入已停止。',
        'cause.election-not-won': '选举正在进行或无法获胜，例如成员之间互相收不到消息。',
        'cause.primary-gone': '主节点已宕机、卡住，或已被降级。',
        'advice.check-links': '检查成员之间的链路，以及它们的时钟和磁盘。',
        'advice.promote':
          '重新启动主节点。若已无法恢复，先确保它不再启动、且没有其他程序在执行故障转移，再提升进度最靠前的成员。',
        'advice.watch-failover': '等待故障转移。若迟迟没有发生，请检查负责切换的组件，以及是否有成员适合接管。',
      },
    },
  },
  {
    code: 'members-disagree',
    severity: 'varies',
    pendingForMs: 3_000,
    resolveAfterMs: 3_000,
    notify: true,
    presets: pendingTimes(3_000, 5_000, 15_000),
    needs: 'engine',
    family: 'effect',
    translations: {
      en: {
        title: 'Members disagree',
        description: 'Members report conflicting state.',
        'issue.members-disagree.leader': 'Members disagree on the leader. {views}.',
        'issue.members-disagree.fence': 'Members disagree on the current epoch. {views}.',
        'issue.members-disagree.members': 'Members disagree on the membership. {views}.',
        'issue.members-disagree.leaders-in-one-reign': 'Two leaders in one epoch. {views}.',
        'cause.protocol-violated':
          'Data may have diverged: two nodes with one identity, a restored old data directory, or a defect.',
        'cause.partition-or-election': 'A network partition, or an election that has not reached every member.',
        'cause.membership-change': 'A membership change that has not reached every member.',
        'advice.stop-writes': 'Stop writing to this cluster, and find out which member holds the correct data.',
        'advice.compare-matrix':
          'Compare the members in the disagreement matrix; check the links of the member that differs.',
      },
      'zh-CN': {
        title: '成员意见不一',
        description: '成员报告的状态相互矛盾。',
        'issue.members-disagree.leader': '成员对谁是领导者有分歧。{views}。',
        'issue.members-disagree.fence': '成员对当前纪元有分歧。{views}。',
        'issue.members-disagree.members': '成员对成员名单有分歧。{views}。',
        'issue.members-disagree.leaders-in-one-reign': '同一纪元中有两个领导者。{views}。',
        'cause.protocol-violated': '数据可能已分叉：两个节点共用一个身份、恢复了旧的数据目录，或存在缺陷。',
        'cause.partition-or-election': '网络分区，或选举结果尚未传到每个成员。',
        'cause.membership-change': '成员变更尚未传到每个成员。',
        'advice.stop-writes': '停止向此集群写入，并查明哪个成员持有正确的数据。',
        'advice.compare-matrix': '在分歧矩阵中比较各成员；检查不一致成员的链路。',
      },
    },
  },
  {
    code: 'two-primaries',
    severity: 'critical',
    pendingForMs: 3_000,
    resolveAfterMs: 3_000,
    notify: true,
    needs: 'engine',
    isAttachedOnly: true,
    isNewFailure: true,
    translations: {
      en: {
        title: 'Two primaries',
        description: 'More than one member accepts writes as primary.',
        'issue.two-primaries.alike': '{names} each accept writes as primary. Their data is diverging.',
        'issue.two-primaries.views': '{names} accept writes in separate views. Their data is diverging.',
        'issue.two-primaries.one-old':
          '{names} each accept writes as primary. {name} is still in {fenceKey} {fence}, which {fenceKey} {later} has replaced.',
        'issue.two-primaries.one-named':
          '{names} each accept writes as primary. Their data is diverging, and the sentinels name {leader}.',
        'cause.old-primary': 'Another member was promoted, and the old primary was not stopped or has started again.',
        'cause.two-views': 'A part of the cluster was started as a cluster of its own while the rest kept running.',
        'advice.stop-old-primary':
          'Stop writes to the old primary immediately. Keep a copy of its data, then rewind or rebuild it to follow the new one.',
        'advice.keep-named-primary':
          'Stop writes to the one that the sentinels do not name, and copy its data now. They will make it a replica, which erases those writes.',
        'advice.keep-one-view':
          'Stop writes to one part immediately. Keep a copy of its data, then let its members join the other part with empty data directories.',
      },
      'zh-CN': {
        title: '两个主节点',
        description: '不止一个成员在作为主节点接受写入。',
        'issue.two-primaries.alike': '{names} 都在作为主节点接受写入，数据正在分叉。',
        'issue.two-primaries.views': '{names} 在彼此分离的视图中接受写入，数据正在分叉。',
        'issue.two-primaries.one-old':
          '{names} 都在作为主节点接受写入。{name} 仍处于已被{fenceKey} {later} 取代的{fenceKey} {fence}。',
        'issue.two-primaries.one-named': '{names} 都在作为主节点接受写入，数据正在分叉；哨兵认定的主节点是 {leader}。',
        'cause.old-primary': '另一成员已被提升，而旧主节点未被停止或已重新启动。',
        'cause.two-views': '集群的一部分被单独引导启动，而其余部分仍在运行。',
        'advice.stop-old-primary': '立即停止向旧主节点写入。保留其数据副本，再通过回退或重建让它跟随新主节点。',
        'advice.keep-named-primary':
          '停止向哨兵未认定的那个节点写入，并立即复制其数据。哨兵会将它变为副本，这会抹掉那些写入。',
        'advice.keep-one-view': '立即停止向其中一部分写入。保留其数据副本，再让其成员以空数据目录加入另一部分。',
      },
    },
  },
  {
    code: 'primary-unconfirmed',
    severity: 'critical',
    pendingForMs: 3_000,
    resolveAfterMs: 1_000,
    notify: true,
    needs: 'engine',
    comesWith: 'two-primaries',
    family: 'effect',
    verb: 'confirm-primary',
    isAttachedOnly: true,
    translations: {
      en: {
        title: 'Primary not confirmed',
        description: 'A member claims to be the primary, and routes and names do not lead there.',
        'issue.primary-unconfirmed':
          '{name} claims to be the primary, but routes and names do not lead there. If they should, run: {command}',
        'issue.primary-abandoned':
          '{name} claims to be the primary, but lacks the writes of {last}. Only if {last} is lost for good, run: {command}',
        'cause.primary-unconfirmed':
          'It was promoted or restarted outside Quorate, and nothing proves that it has replaced the primary.',
        'advice.primary-unconfirmed':
          'Find out which member has the writes to keep, and stop the other. Then confirm the one that you keep.',
      },
      'zh-CN': {
        title: '主节点未确认',
        description: '有成员自称主节点，但路由和名称未指向它。',
        'issue.primary-unconfirmed': '{name} 自称主节点，但路由和名称未指向它。如应指向它，请运行：{command}',
        'issue.primary-abandoned':
          '{name} 自称主节点，但缺少 {last} 的写入。仅当 {last} 已无法恢复时，才运行：{command}',
        'cause.primary-unconfirmed': '它在 Quorate 之外被提升或重启，且没有证据表明它已取代主节点。',
        'advice.primary-unconfirmed': '请查明哪个成员拥有需要保留的写入，并停止另一个，然后确认要保留的成员。',
      },
    },
  },
  {
    code: 'under-replicated',
    pendingForMs: 60_000,
    resolveAfterMs: 5_000,
    notify: true,
    needs: 'engine',
    family: 'effect',
    isAttachedOnly: true,
    translations: {
      en: {
        title: 'Under-replicated',
        description: 'A partition or shard has fewer in-sync replicas than configured.',
        'cause.under-replicated': 'A replica is catching up, cannot keep up, or has no member to run on.',
        'advice.under-replicated':
          'Check the disk, network and replication throttles of that member. Restart no other until it is in sync.',
      },
      'zh-CN': {
        title: '副本不足',
        description: '分区或分片的同步副本少于配置的数量。',
        'cause.under-replicated': '副本正在追赶、无法跟上，或没有可承载它的成员。',
        'advice.under-replicated': '检查该成员的磁盘、网络和复制限流。在它同步之前，不要重启其他成员。',
      },
    },
  },
  {
    code: 'standby-astray',
    verb: 'rejoin',
    pendingForMs: 15_000,
    resolveAfterMs: 3_000,
    notify: true,
    needs: 'engine',
    family: 'effect',
    isAttachedOnly: true,
    translations: {
      en: {
        title: 'Member not replicating',
        description: 'A member is responding but receives nothing from the primary.',
        'issue.standby-astray.left-behind':
          '{name} is left behind in {fenceKey} {fence}; {leader} writes in {fenceKey} {later}.',
        'issue.standby-astray.detached': '{name} receives nothing from the primary {leader}.',
        'cause.standby.left-behind':
          'After a failover it still follows the old primary, or it holds writes that the new one lacks.',
        'cause.standby.detached':
          'It cannot reach the primary, is not allowed to replicate, or follows another server.',
        'advice.standby.left-behind':
          'Point it at the new primary. If it cannot follow, copy its data before you rewind or rebuild it: both discard the writes that only it holds.',
        'advice.standby.detached': 'Read its log, and check which primary it is set to follow.',
      },
      'zh-CN': {
        title: '成员未复制',
        description: '成员有响应，但没有从主节点收到数据。',
        'issue.standby-astray.left-behind': '{name} 停留在{fenceKey} {fence}；{leader} 在{fenceKey} {later} 中写入。',
        'issue.standby-astray.detached': '{name} 没有从主节点 {leader} 收到任何数据。',
        'cause.standby.left-behind': '故障转移后它仍跟随旧主节点，或持有新主节点没有的写入。',
        'cause.standby.detached': '它无法连接主节点、没有复制权限，或在跟随其他服务器。',
        'advice.standby.left-behind':
          '将它指向新的主节点。若无法跟随，请先复制其数据，再回退或重建：两者都会丢弃仅它持有的写入。',
        'advice.standby.detached': '查看它的日志，并检查它被配置为跟随哪个主节点。',
      },
    },
  },
  {
    code: 'node-failed',
    verb: 'start',
    pendingForMs: 2_000,
    resolveAfterMs: 3_000,
    notify: true,
    presets: pendingTimes(2_000, 3_000, 10_000),
    family: 'member',
    translations: {
      en: {
        title: 'Node failed',
        description: 'A member is not responding.',
        'cause.poll-error': 'Its poll fails with that error. The process may be running.',
        'advice.poll-error': 'Look for the error in the log of the member before you restart anything.',
        'issue.node-failed': '{name} is not responding: {whyKey}.',
        'cause.process-down': 'The process has exited, or does not listen at this address.',
        'cause.hangs-or-cut-off': 'The process hangs or is paused, or the network drops its packets.',
        'cause.stopped': 'The process was stopped on purpose.',
        'cause.ended': 'The process was killed, crashed, or could not start.',
        'cause.not-told': 'The cause is unknown.',
        'advice.check-node': 'Check the process and its log on its host; start it again if it has exited.',
        'advice.check-old-primary':
          'Check the process and its log on its host. If it was the primary and another has taken over, start it only once it is set to follow that one.',
      },
      'zh-CN': {
        title: '节点故障',
        description: '有成员没有响应。',
        'cause.poll-error': '轮询因该错误而失败。进程可能仍在运行。',
        'advice.poll-error': '重启任何组件之前，请先在该成员的日志中查找此错误。',
        'issue.node-failed': '{name} 无响应：{whyKey}。',
        'cause.process-down': '进程已退出，或没有在此地址监听。',
        'cause.hangs-or-cut-off': '进程挂起或被暂停，或者网络丢弃了它的数据包。',
        'cause.stopped': '进程是有意停止的。',
        'cause.ended': '进程被强制终止、崩溃，或未能启动。',
        'cause.not-told': '原因未知。',
        'advice.check-node': '查看其主机上的进程和日志；若进程已退出，请重新启动。',
        'advice.check-old-primary':
          '查看其主机上的进程和日志。若它原是主库且已有其他成员接管，须先将它设为跟随新主库，才能启动。',
      },
    },
  },
  {
    code: 'not-observed',
    severity: 'varies',
    pendingForMs: 2_000,
    resolveAfterMs: 3_000,
    notify: true,
    presets: pendingTimes(2_000, 3_000, 10_000),
    isNewFailure: true,
    isNeverSuppressed: true,
    isExpectedAtStart: true,
    translations: {
      en: {
        title: 'Not monitored',
        description: 'Quorate cannot reach members, or lacks credentials.',
        'issue.not-observed.no-secret': 'Quorate lacks the password or key for {names}.',
        'issue.not-observed.host': 'Quorate cannot reach {hosts}, and so does not see {names}.',
        'issue.not-observed.tunnel-down': 'The tunnel to {names} is down.',
        'issue.not-observed.auth-failed':
          '{names} rejects the credentials of Quorate. | {names} reject the credentials of Quorate.',
        'issue.not-observed.unidentified': 'No member has ever responded at {names}.',
        'issue.not-observed.unreachable': 'Quorate cannot reach {names}.',
        'issue.not-observed.unread': 'Quorate cannot reach {names}. {reason}',
        'issue.not-observed.login': 'Quorate cannot log in to {names}. {reason}',
        'cause.login': 'The login fails. Nothing shows that the members have failed.',
        'advice.fix-login': 'Correct what the error names.',
        'cause.unread': 'The connection fails with an error. Nothing shows that the members have failed.',
        'cause.route':
          'The route from this console may be cut: a VPN, a firewall or a jump host. Nothing shows that the members have failed.',
        'cause.unidentified': 'That server is down or the address is wrong. Other members may be running.',
        'advice.check-route': 'Check the route from this machine. If it works, check the members from another machine.',
        'advice.other-address': 'Specify the address of another member.',
        'cause.credentials': 'The user, password or certificate is no longer accepted.',
        'cause.no-secret': 'This system has no secret store, or the store is locked.',
        'advice.check-credentials': 'Enter the credentials again.',
        'advice.check-tunnel': 'Check the SSH connection to the host.',
      },
      'zh-CN': {
        title: '未被监控',
        description: 'Quorate 连不上成员，或缺少凭据。',
        'issue.not-observed.no-secret': 'Quorate 缺少 {names} 的密码或密钥。',
        'issue.not-observed.host': 'Quorate 无法连接 {hosts}，因此观测不到 {names}。',
        'issue.not-observed.tunnel-down': '到 {names} 的隧道已断开。',
        'issue.not-observed.auth-failed': '{names} 拒绝了 Quorate 的凭据。',
        'issue.not-observed.unidentified': '{names} 上从未有成员响应过。',
        'issue.not-observed.unreachable': 'Quorate 无法连接 {names}。',
        'issue.not-observed.unread': 'Quorate 无法连接 {names}。{reason}',
        'issue.not-observed.login': 'Quorate 无法登录 {names}。{reason}',
        'cause.login': '登录失败。没有证据表明成员发生了故障。',
        'advice.fix-login': '请按错误信息更正。',
        'cause.unread': '连接出错。没有证据表明成员发生了故障。',
        'cause.route': '从本控制台出发的路由可能中断了：VPN、防火墙或跳板机。没有证据表明成员发生了故障。',
        'cause.unidentified': '该服务器已停止，或地址有误。其他成员可能仍在运行。',
        'advice.check-route': '检查从本机出发的路由。若路由正常，从另一台机器检查这些成员。',
        'advice.other-address': '请提供另一个成员的地址。',
        'cause.credentials': '用户名、密码或证书不再被接受。',
        'cause.no-secret': '本系统没有密钥存储，或密钥存储已锁定。',
        'advice.check-credentials': '请重新输入凭据。',
        'advice.check-tunnel': '检查到该主机的 SSH 连接。',
      },
    },
  },
  {
    code: 'cannot-take-over',
    pendingForMs: 10_000,
    resolveAfterMs: 5_000,
    notify: true,
    needs: 'engine',
    family: 'effect',
    isAttachedOnly: true,
    translations: {
      en: {
        title: 'Not ready for failover',
        description: 'A fault prevents a member from being promoted.',
        'cause.ineligible.lag': 'It receives or replays the log more slowly than the primary writes it.',
        'advice.ineligible.lag': 'Check its replication link, disk and load. Avoid a failover until it has caught up.',
        'cause.ineligible.diverged': 'Its data differs from that of the leader.',
        'advice.ineligible.diverged':
          'Find out which member has the right data, and copy what only this one holds. Only then rebuild it.',
        'cause.ineligible.replay-stopped': 'Replay was paused, or has failed.',
        'advice.ineligible.replay-stopped':
          'Read in its log why replay stopped, and remove that cause first: resuming a replay that the engine stopped can shut the member down.',
        'cause.ineligible.syncing': 'It is still copying the data of the primary.',
        'advice.ineligible.syncing': 'Wait for the copy. If it starts over, read the logs of both.',
        'cause.ineligible.disconnected': 'Its replication link is down, so its data is too old.',
        'advice.ineligible.disconnected': 'Restore its connection to the primary.',
        'cause.ineligible.unhealthy': 'The engine considers it ineligible for promotion.',
        'advice.ineligible.unhealthy': 'Read its log, and fix the reported problem.',
      },
      'zh-CN': {
        title: '无法故障转移',
        description: '有成员因故障而无法被提升。',
        'cause.ineligible.lag': '它接收或回放日志的速度慢于主节点的写入。',
        'advice.ineligible.lag': '检查它的复制链路、磁盘和负载。在它追上之前避免故障转移。',
        'cause.ineligible.diverged': '其数据与领导者不一致。',
        'advice.ineligible.diverged': '查明哪个成员的数据是正确的，并复制仅此成员持有的数据，之后再重建它。',
        'cause.ineligible.replay-stopped': '回放被暂停，或已失败。',
        'advice.ineligible.replay-stopped':
          '先在其日志中查明回放停止的原因并将其排除：恢复由引擎自行停止的回放，可能导致该成员关闭。',
        'cause.ineligible.syncing': '它仍在复制主节点的数据。',
        'advice.ineligible.syncing': '等待同步完成。若同步反复重来，查看双方的日志。',
        'cause.ineligible.disconnected': '它的复制链路已断开，数据过旧。',
        'advice.ineligible.disconnected': '恢复它与主节点的连接。',
        'cause.ineligible.unhealthy': '引擎认为它不适合被提升。',
        'advice.ineligible.unhealthy': '查看它的日志，并修复其中指出的问题。',
      },
    },
  },
] as const satisfies readonly SharedRule[]
