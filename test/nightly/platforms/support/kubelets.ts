/** Real Kubernetes nodes: containerd and a kubelet, with a bridge for the pods of each. Only under `runIsolated`. */
import { execFileSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { chmodSync, cpSync, readFileSync, realpathSync } from 'node:fs'
import path from 'node:path'
import { currentPrograms } from '#scripts/setup/engines.mjs'
import { unpackedRoot } from '#scripts/setup/unpacked.mjs'
import type { Servers } from '#test/integration/engines/support/servers'
import { isIsolated, PROTECT_KERNEL, UNSHARE } from './isolation'

/** It has busybox and etcd, and is the sandbox image too. */
export const IMAGE = 'quorate.test/etcd:1'
const SOCKET = '/run/containerd/containerd.sock'
/** What a kubelet would set. It reads them from files that hide the machine's own values. */
const KERNEL_DEFAULTS = {
  'vm/overcommit_memory': 1,
  'vm/panic_on_oom': 0,
  'kernel/panic': 10,
  'kernel/panic_on_oops': 1,
  'kernel/keys/root_maxkeys': 1_000_000,
  'kernel/keys/root_maxbytes': 25_000_000,
}

function unpacked(name: string, file: string): string {
  const root = unpackedRoot(name)
  if (root === null) throw new Error(`${name} is not unpacked. Run: ROOT_TESTS=1 npm run nightly -- platforms`)
  return path.join(root, file)
}

export const nodeName = (index: number): string => `node-${index}`
const addressOn = (index: number, host: number): string => `10.244.${index}.${host}`
/** A pod's own address is new each time. This second one stays, and takes the place of a service's name. */
export const stableAddress = (index: number): string => addressOn(index, 200)

function buildImage(servers: Servers): string {
  const [root, archive] = [servers.folder('image/root'), servers.folder('image/archive')]
  const libraries = execFileSync('ldd', ['/usr/bin/etcd'], { encoding: 'utf8' }).match(/\/\S+/g) ?? []
  for (const file of ['/usr/bin/etcd', ...libraries]) cpSync(realpathSync(file), path.join(root, file))
  cpSync(unpacked('busybox-static', 'bin/busybox'), path.join(root, 'bin/busybox'))
  chmodSync(root, 0o755)
  execFileSync('tar', ['-cf', `${archive}/layer.tar`, '-C', root, '.'])
  const digest = createHash('sha256')
    .update(readFileSync(`${archive}/layer.tar`))
    .digest('hex')
  const files = {
    'config.json': {
      architecture: process.arch === 'x64' ? 'amd64' : process.arch,
      os: 'linux',
      config: { Entrypoint: ['/bin/busybox', 'sleep', '1d'] },
      rootfs: { type: 'layers', diff_ids: [`sha256:${digest}`] },
    },
    'manifest.json': [{ Config: 'config.json', RepoTags: [IMAGE], Layers: ['layer.tar'] }],
  }
  for (const [name, content] of Object.entries(files)) servers.file(`image/archive/${name}`, JSON.stringify(content))
  execFileSync('tar', ['-cf', `${archive}.tar`, '-C', archive, 'layer.tar', ...Object.keys(files)])
  return `${archive}.tar`
}

function networkOf(index: number): object {
  const range = (first: number, last: number): object[] => [
    { subnet: `${addressOn(index, 0)}/24`, rangeStart: addressOn(index, first), rangeEnd: addressOn(index, last) },
  ]
  const ipam = { type: 'host-local', ranges: [range(2, 99), range(200, 200)], routes: [{ dst: '10.244.0.0/16' }] }
  return {
    cniVersion: '0.4.0',
    name: 'pods',
    plugins: [{ type: 'bridge', bridge: `pods${index}`, isGateway: true, ipam }],
  }
}

const containerdSettings = (networkFolder: string, runc: string): string => `version = 2
[plugins."io.containerd.grpc.v1.cri"]
disable_cgroup = true
disable_apparmor = true
restrict_oom_score_adj = true
sandbox_image = "${IMAGE}"
cni = { bin_dir = "${unpacked('containernetworking-plugins', 'usr/lib/cni')}", conf_dir = "${networkFolder}" }
[plugins."io.containerd.grpc.v1.cri".containerd]
snapshotter = "native"
[plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc]
runtime_type = "io.containerd.runc.v2"
options = { BinaryName = "${runc}" }
`

const kubeletSettings = (index: number): object => ({
  apiVersion: 'kubelet.config.k8s.io/v1beta1',
  kind: 'KubeletConfiguration',
  address: addressOn(index, 1),
  healthzPort: 0,
  authentication: { anonymous: { enabled: true }, webhook: { enabled: false } },
  authorization: { mode: 'AlwaysAllow' },
  containerRuntimeEndpoint: `unix://${SOCKET}`,
  volumePluginDir: '/var/lib/volume-plugins',
  protectKernelDefaults: true,
  cgroupsPerQOS: false,
  enforceNodeAllocatable: [],
  failSwapOn: false,
  makeIPTablesUtilChains: false,
  localStorageCapacityIsolation: false,
  oomScoreAdj: 0,
  resolvConf: '',
})

function startNode(servers: Servers, index: number, kubeconfig: string, image: string): void {
  const [name, address] = [nodeName(index), addressOn(index, 1)]
  const network = servers.folder(`${name}/cni`)
  servers.file(`${name}/cni/pods.conflist`, JSON.stringify(networkOf(index)))
  const runc = servers.file(
    `${name}/runc`,
    `#!/bin/sh\nexec '${unpacked('runc', 'usr/sbin/runc')}' --rootless=true "$@"\n`,
  )
  chmodSync(runc, 0o700)
  const hidden = Object.entries(KERNEL_DEFAULTS).map(
    ([key, value]) =>
      `mount -o bind,ro '${servers.file(`${name}/${path.basename(key)}`, `${value}\n`)}' /proc/sys/${key}`,
  )
  const script = `${PROTECT_KERNEL}
${hidden.join('\n')}
hostname ${name}
ip link add pods${index} type bridge
ip address add ${address}/24 dev pods${index}
ip link set pods${index} up
mount -t tmpfs tmpfs /run
mkdir /run/programs
mount -o bind,ro '${currentPrograms('kubernetes-server') ?? ''}' /run/programs
for point in /var/lib /var/log /opt; do mount -t tmpfs tmpfs $point; done
mount -o remount,bind,ro /
containerd --config '${servers.file(`${name}/containerd.toml`, containerdSettings(network, runc))}' &
until [ -S ${SOCKET} ]; do sleep 0.1; done
ctr --address ${SOCKET} --namespace k8s.io images import --snapshotter native '${image}'
/run/programs/kubelet --config '${servers.file(`${name}/kubelet.json`, JSON.stringify(kubeletSettings(index)))}' \\
  --kubeconfig '${kubeconfig}' --node-ip ${address} --node-labels topology.kubernetes.io/zone=zone-${index} &
wait`
  const PATH = `${unpacked('containerd', 'usr/bin')}:/usr/bin:/usr/sbin:/bin:/sbin`
  servers.start(name, [...UNSHARE, 'sh', '-ec', script], { PATH, TMPDIR: '/run' })
}

/** Pods reach each other, and no other process reaches them. */
export async function startNodes(servers: Servers, indexes: readonly number[], kubeconfig: string): Promise<void> {
  if (!isIsolated) throw new Error('Nodes start only in namespaces of their own.')
  const rules = 'table ip pods { chain output { type filter hook output priority 0; oifname "pods*" reject; }; }\n'
  await servers.run(['nft', '-f', servers.file('pods.nft', rules)])
  const image = buildImage(servers)
  for (const index of indexes) startNode(servers, index, kubeconfig, image)
}
