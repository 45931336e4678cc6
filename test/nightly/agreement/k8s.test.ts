import { ControlPlane, isInstalled } from '../../integration/engines/support/kubernetes'
import { monitoredTarget } from '../../integration/engines/support/kubernetes-stories'
import { Relays } from '../../integration/engines/support/relays'
import { agreement } from './table'

async function start() {
  const relays = new Relays()
  const plane = await ControlPlane.start({ apiServers: 2, etcdPortOf: (name, port) => relays.through(name, port) })
  const target = await monitoredTarget(plane)
  return {
    plane,
    relays,
    target: () => target,
    alarm: (action: 'ACTIVATE' | 'DEACTIVATE') =>
      fetch(`http://127.0.0.1:${plane.etcdPort}/v3/maintenance/alarm`, {
        method: 'POST',
        body: JSON.stringify({ action, alarm: 'NOSPACE', memberID: '1' }),
      }),
    async close() {
      await Promise.all([plane.close(), relays.close()])
    },
  }
}

agreement('k8s', {
  isInstalled: isInstalled(),
  start,
  async tryWrite({ plane }) {
    const create = async (server: string) => {
      const body = { metadata: { generateName: 'written-' } }
      const { status, text } = await plane.request('/api/v1/namespaces/default/configmaps?timeout=3s', body, { server })
      if (status !== 201) throw new Error(text)
      return 'accepted' as const
    }
    return Promise.any(plane.apiServers.map(create)).catch(() => 'refused' as const)
  },
  situations: [
    {
      name: 'etcd is full, and both API servers stay ready',
      arrange: ({ alarm }) => alarm('ACTIVATE'),
      restore: ({ alarm }) => alarm('DEACTIVATE'),
      writes: 'refused',
      says: /no leases are being renewed/,
      alerts: ['k8s.no-renewals'],
    },
    {
      name: 'one API server is cut off from etcd',
      arrange: async ({ relays }) => relays.cut('api2'),
      restore: async ({ relays }) => relays.heal(),
      writes: 'accepted',
      canLose: 0,
      says: /is not ready/,
      alerts: ['k8s.not-ready', 'k8s.stale-cache', 'quorum-at-risk'],
    },
    {
      name: 'etcd is frozen',
      arrange: async ({ plane }) => plane.servers.pause('etcd'),
      restore: async ({ plane }) => plane.servers.resume('etcd'),
      writes: 'refused',
      says: /is not ready/,
      alerts: ['k8s.not-ready', 'k8s.stale-cache', 'quorum-lost'],
    },
    {
      name: 'one API server is frozen',
      arrange: async ({ plane }) => plane.servers.pause('api2'),
      restore: async ({ plane }) => plane.servers.resume('api2'),
      writes: 'accepted',
      canLose: 0,
      alerts: ['node-failed'],
      step: 'reach-member',
    },
    {
      name: 'two API servers are healthy',
      arrange: () => Promise.resolve(),
      fail: ({ plane }) => plane.servers.kill('api1'),
      writes: 'accepted',
      canLose: 1,
      alerts: [],
    },
  ],
})
