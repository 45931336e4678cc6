import type { EngineSpec } from '../../engine'
import { defineBrokerMetrics } from '../../polling/broker-metrics'
import { RULES } from './rules'
import { DEFAULT_SOCKET } from './socket'

export const DOCKER: EngineSpec = {
  id: 'docker',
  name: 'Docker Swarm',
  tls: { scheme: 'dockers' },
  defaultPort: 2376,
  defaultSocket: DEFAULT_SOCKET,
  fields: ['ca', 'certificate', 'key', 'serverName'],
  testedUpTo: { Docker: '20.10' },
  greeting: { path: '/_ping', pattern: /^HTTP\/1\.\d 200 [^]*\r\nServer: Docker\//i },
  // The managers replicate over another port, and go on if a forwarded socket file breaks.
  isSidePort: true,
  // The leader serves the poll of every manager.
  intervalMsMin: 1_000,
  rules: RULES,
  sharedRules: [
    'quorum-lost',
    'no-leader',
    'members-disagree',
    'quorum-at-risk',
    'low-availability',
    'leader-changes',
    'clock-offset',
    'cannot-take-over',
  ],
  terms: { roles: { follower: { en: 'Manager | Other managers', 'zh-CN': '管理节点' } } },
  metrics: [
    ...defineBrokerMetrics([
      [
        'docker.reachable-managers',
        'count',
        'lowest',
        ['Managers up', 'The managers that the leader reaches, itself included: Reachability of /nodes.'],
        ['可达的管理节点', '领导者能联系到的管理节点数（含自身）：/nodes 的 Reachability。'],
      ],
      [
        'docker.nodes',
        'count',
        'highest',
        ['Nodes', 'Managers and workers: Swarm.Nodes of /info.'],
        ['节点数', '管理节点与工作节点的总数：/info 的 Swarm.Nodes。'],
      ],
      [
        'docker.containers',
        'count',
        'sum',
        ['Containers', 'The containers that run on a manager: ContainersRunning of /info.'],
        ['运行中的容器', '管理节点上正在运行的容器数：/info 的 ContainersRunning。'],
      ],
      [
        'docker.goroutines',
        'count',
        'highest',
        ['Goroutines', 'The goroutines of the daemon: NGoroutines of /info.'],
        ['Goroutine 数', '守护进程的 goroutine 数：/info 的 NGoroutines。'],
      ],
      [
        'docker.open-files',
        'count',
        'highest',
        ['Open files', 'The file descriptors of the daemon: NFd of /info.'],
        ['打开的文件', '守护进程的文件描述符数：/info 的 NFd。'],
      ],
    ]),
    'clock-offset-ms',
  ],
  loadLogs: () => import('./logs'),
  loadDiscovery: () => import('./discovery'),
}
