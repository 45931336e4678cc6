import { t } from '#core/base'
import type { EngineSpec } from '../../engine'
import { defineBrokerMetrics } from '../../polling/broker-metrics'
import { RULES } from './rules'
import { DEFAULT_SOCKET } from '#main/docker/socket'

export const DOCKER: EngineSpec = {
  id: 'docker',
  name: 'Docker Swarm',
  tls: { scheme: 'dockers' },
  defaultPort: 2376,
  defaultSocket: DEFAULT_SOCKET,
  fields: ['ca', 'certificate', 'key', 'serverName'],
  recovery: {
    restart: t`Start Docker on every manager. Use --force-new-cluster only if a majority is lost for good.`,
    fromSurvivor: t`Then run docker swarm init --force-new-cluster on that manager, and join the other managers again.`,
  },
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
  terms: { roles: { follower: t`Manager | Other managers` } },
  metrics: [
    ...defineBrokerMetrics([
      [
        'docker.reachable-managers',
        'count',
        'lowest',
        t`Managers up`,
        t`Managers that the leader can reach, including itself. Based on Reachability in /nodes.`,
      ],
      ['docker.nodes', 'count', 'highest', t`Nodes`, t`Managers and workers (Swarm.Nodes in /info).`],
      [
        'docker.containers',
        'count',
        'sum',
        t`Containers`,
        t`Containers running on a manager (ContainersRunning in /info).`,
      ],
      [
        'docker.goroutines',
        'count',
        'highest',
        t`Goroutines`,
        t`Goroutines in the Docker daemon (NGoroutines in /info).`,
      ],
      [
        'docker.open-files',
        'count',
        'highest',
        t`Open files`,
        t`File descriptors held by the Docker daemon (NFd in /info).`,
      ],
    ]),
    'clock-offset-ms',
  ],
  loadLogs: () => import('./logs'),
  loadDiscovery: () => import('./discovery'),
}
