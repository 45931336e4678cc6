import type { EngineRule } from '#contract/engines'

export const RULES: readonly EngineRule[] = [
  {
    code: 'docker.locked',
    severity: 'critical',
    limit: null,
    pendingForMs: 0,
    explains: ['quorum-lost', 'no-leader'],
    source: 'Docker, LocalNodeState of /info',
    translations: {
      en: {
        title: 'Manager locked',
        message: '{name} is locked, and does not count toward the quorum.',
        cause: 'The swarm has autolock, and this manager was restarted.',
        advice: 'Run docker swarm unlock on it.',
      },
      'zh-CN': {
        title: '管理节点已锁定',
        message: '{name} 已被锁定，不计入法定人数。',
        cause: 'Swarm 启用了自动锁定，而该管理节点刚重启。',
        advice: '在该节点上运行 docker swarm unlock。',
      },
    },
  },
  {
    code: 'docker.swarm-failed',
    explains: ['members-disagree', 'no-leader', 'quorum-lost'],
    severity: 'critical',
    limit: null,
    pendingForMs: 2_000,
    source: 'Quorate',
    translations: {
      en: {
        title: 'Swarm component failed',
        message: 'The daemon of {name} runs, but its Swarm component does not: {detail}.',
        cause: 'It has exited with this error, and takes no part in the quorum.',
        advice:
          'Remove the cause that the error names. Restart the daemon only if the manager does not return: that also stops its containers.',
      },
      'zh-CN': {
        title: 'Swarm 组件故障',
        message: '{name} 的守护进程在运行，但其 Swarm 组件已停止：{detail}。',
        cause: '该组件因此错误退出，不再参与法定人数。',
        advice: '排除错误所指的原因。仅当该管理节点未自行恢复时才重启守护进程：重启也会停止其容器。',
      },
    },
  },
  {
    code: 'docker.lost-managers',
    severity: 'info',
    limit: null,
    pendingForMs: 0,
    isAdvice: true,
    explains: ['quorum-lost'],
    source: 'Quorate',
    translations: {
      en: {
        title: 'Lost managers',
        message: 'The swarm has lost most of its managers.',
        cause: 'They are down or cut off. Running tasks go on.',
        advice:
          'Start the missing managers; running tasks go on meanwhile. Only if they are gone for good, and not merely cut off, copy the swarm directory of one survivor, and run docker swarm init --force-new-cluster there.',
      },
      'zh-CN': {
        title: '管理节点丢失',
        message: 'Swarm 失去了多数管理节点。',
        cause: '它们已停止或被隔离。正在运行的任务不受影响。',
        advice:
          '启动缺失的管理节点；其间正在运行的任务不受影响。仅当它们已永久丢失而非只是被隔离时，才备份一个幸存节点的 swarm 目录，并在其上运行 docker swarm init --force-new-cluster。',
      },
    },
  },
  {
    code: 'docker.cut-off',
    severity: 'critical',
    limit: null,
    pendingForMs: 0,
    isEffect: true,
    source: 'Docker, Reachability of /nodes',
    translations: {
      en: {
        title: 'Leader cut off',
        message: '{name} still calls itself the leader, but reaches no majority of the managers.',
        cause: 'It is cut off from the others, which may have elected another leader, or they are down.',
        advice: 'Check the other managers, and the network between them (port 2377 by default).',
      },
      'zh-CN': {
        title: '领导者被隔离',
        message: '{name} 仍自称领导者，但联系不到多数管理节点。',
        cause: '它与其他节点隔离（它们可能已选出新的领导者），或其他节点已停止。',
        advice: '检查其他管理节点，以及它们之间的网络（默认端口 2377）。',
      },
    },
  },
  {
    code: 'docker.leaderless',
    severity: 'critical',
    limit: null,
    // An election takes 10 to 20 s.
    pendingForMs: 30_000,
    isEffect: true,
    source: 'Docker, the error of /nodes',
    translations: {
      en: {
        title: 'Manager without a leader',
        message: 'No leader responds to {name}.',
        cause: 'It is cut off from the other managers, or most of them are down. Running tasks go on.',
        advice: 'Start the missing managers, or repair the network between them (port 2377 by default).',
      },
      'zh-CN': {
        title: '管理节点没有领导者',
        message: '没有领导者响应 {name}。',
        cause: '它与其他管理节点隔离，或多数管理节点已停止。正在运行的任务不受影响。',
        advice: '启动缺失的管理节点，或修复它们之间的网络（默认端口 2377）。',
      },
    },
  },
  {
    code: 'docker.many-managers',
    severity: 'info',
    limit: { value: 7, unit: 'count' },
    pendingForMs: 60_000,
    source: 'Docker, How nodes work',
    translations: {
      en: {
        title: 'Many managers',
        message: 'The swarm has {value} managers; the limit is {limit}.',
        cause: 'Every change waits for a majority of them, so more managers make the swarm slower.',
        advice:
          'Check that docker node ls shows all as reachable. Then demote one follower at a time, until an odd number of at most seven is left.',
      },
      'zh-CN': {
        title: '管理节点过多',
        message: 'Swarm 有 {value} 个管理节点；上限为 {limit}。',
        cause: '每次变更都要等待多数管理节点确认，管理节点越多，Swarm 越慢。',
        advice: '先确认 docker node ls 显示所有管理节点均可达，再逐个降级跟随者，直到剩下不超过七个的奇数个管理节点。',
      },
    },
  },
]
