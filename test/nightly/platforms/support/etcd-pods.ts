/** An etcd with one pod on each node. The test takes the place of the scheduler and of the StatefulSet's controller. */
import type { Servers } from '#test/integration/engines/support/servers'
import { processTree } from '#test/integration/support/processes'
import { IMAGE, nodeName, stableAddress } from './kubelets'

export const NAMESPACE = 'shop'
export const INDEXES = [0, 1, 2] as const

export const podName = (index: number): string => `etcd-${index}`
const peerUrl = (index: number): string => `http://${stableAddress(index)}:2380`

export function etcdPod(index: number): object {
  const flags = {
    name: podName(index),
    'data-dir': '/data/etcd',
    'listen-client-urls': 'http://0.0.0.0:2379',
    'advertise-client-urls': 'http://$(POD_IP):2379',
    'listen-peer-urls': 'http://0.0.0.0:2380',
    'initial-advertise-peer-urls': peerUrl(index),
    'initial-cluster': INDEXES.map((each) => `${podName(each)}=${peerUrl(each)}`).join(','),
    'pre-vote': true,
    'election-timeout': 3_000,
  }
  const owner = { apiVersion: 'apps/v1', kind: 'StatefulSet', name: 'etcd', uid: 'etcd', controller: true }
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: podName(index), namespace: NAMESPACE, labels: { app: 'etcd' }, ownerReferences: [owner] },
    spec: {
      nodeName: nodeName(index),
      automountServiceAccountToken: false,
      terminationGracePeriodSeconds: 2,
      volumes: [{ name: 'data', hostPath: { path: '/var/lib/etcd-data', type: 'DirectoryOrCreate' } }],
      containers: [
        {
          name: 'etcd',
          image: IMAGE,
          imagePullPolicy: 'Never',
          command: ['/usr/bin/etcd', ...Object.entries(flags).map(([name, value]) => `--${name}=${value}`)],
          env: [{ name: 'POD_IP', valueFrom: { fieldRef: { fieldPath: 'status.podIP' } } }],
          ports: [
            { name: 'client', containerPort: 2379 },
            { name: 'peer', containerPort: 2380 },
          ],
          volumeMounts: [{ name: 'data', mountPath: '/data' }],
        },
      ],
    },
  }
}

export function signalEtcd(servers: Servers, index: number, signal: NodeJS.Signals): void {
  const tree = processTree(servers.pidOf(nodeName(index)) ?? -1)
  const etcd = tree.find(({ command }) => command.startsWith('/usr/bin/etcd'))
  if (etcd === undefined) throw new Error(`No etcd runs on ${nodeName(index)}.`)
  process.kill(etcd.pid, signal)
}
