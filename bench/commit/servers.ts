/** The two clusters under comparison: three processes each, on loopback, their data on the same disk. */
import { spawn, spawnSync, type ChildProcess } from 'node:child_process'
import path from 'node:path'
import type { ProtocolName } from '#managed/core/machine'
import { makeClusterFolders, ProcessCluster } from '#test/integration/support/agent-process'
import { freePorts } from '#test/integration/support/ports'
import { serveEtcd } from '#test/recipes/etcd'
import type { Command } from '#test/recipes/place'
import { etcdStatus } from './etcd-client'

const MEMBERS = 3
const START_TIMEOUT_MS = 20_000
const POLL_MS = 100

export interface EtcdCluster {
  readonly version: string
  readonly endpoints: readonly string[]
  leaderEndpoint(): Promise<string>
  stop(): Promise<void>
}

export async function startQuorate(
  folder: string,
  profile: boolean,
  protocol: ProtocolName = 'raft',
  size = MEMBERS,
): Promise<ProcessCluster> {
  const ports = await freePorts(size)
  const members = ports.map((port, index) => ({ nodeId: `n${index + 1}`, host: '127.0.0.1', port }))
  await makeClusterFolders(folder, 'bench', members)
  const cluster = new ProcessCluster(
    path.resolve('out/bench/agent.mjs'),
    { clusterId: 'bench', folder, members, protocol, directoryOf: (nodeId) => path.join(folder, nodeId) },
    (nodeId) =>
      profile
        ? ['--cpu-prof', `--cpu-prof-dir=${path.resolve('out/bench/profiles')}`, `--cpu-prof-name=${nodeId}.cpuprofile`]
        : [],
  )
  await cluster.startAll()
  return cluster
}

/** Undefined where etcd is not installed. */
export async function startEtcd(folder: string, flags: readonly string[] = []): Promise<EtcdCluster | undefined> {
  if (spawnSync('etcd', ['--version']).status !== 0) return undefined
  const ports = await freePorts(MEMBERS * 2)
  const url = (index: number): string => `http://127.0.0.1:${ports[index] ?? 0}`
  const names = Array.from({ length: MEMBERS }, (_, i) => `n${i + 1}`)
  const peers = Object.fromEntries(names.map((name, i) => [name, url(MEMBERS + i)]))
  const serve = ([program, ...argv]: Command): ChildProcess => spawn(program, argv, { stdio: 'ignore' })
  const children = names.map((name, i) => {
    const own = [`--data-dir=${folder}/etcd-${name}`, '--initial-cluster-state=new', '--initial-cluster-token=bench']
    return serveEtcd({ name, serve }, { clientUrl: url(i), peers, flags: [...own, ...flags] })
  })
  const stop = async (): Promise<void> => {
    await Promise.all(
      children.map(
        (child) =>
          new Promise<void>((resolve) => {
            if (child.exitCode !== null || child.signalCode !== null) {
              resolve()
              return
            }
            child.once('exit', () => {
              resolve()
            })
            child.kill('SIGKILL')
          }),
      ),
    )
  }
  const endpoints = ports.slice(0, MEMBERS).map((port) => `127.0.0.1:${port}`)
  const leaderEndpoint = async (): Promise<string> => {
    const deadline = performance.now() + START_TIMEOUT_MS
    while (performance.now() < deadline) {
      for (const endpoint of endpoints) {
        const status = await etcdStatus(endpoint).catch(() => null)
        if (status && status.leader !== '0' && status.leader === status.header.member_id) return endpoint
      }
      await new Promise((resolve) => setTimeout(resolve, POLL_MS))
    }
    throw new Error('etcd has elected no leader')
  }
  try {
    const { version } = await etcdStatus(await leaderEndpoint())
    return { version, endpoints, leaderEndpoint, stop }
  } catch (error) {
    await stop()
    throw error
  }
}
