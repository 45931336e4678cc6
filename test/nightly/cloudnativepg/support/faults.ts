/** What is done to the cluster. Each returns a function that undoes it, or waits until the operator has. */
import { execFileSync } from 'node:child_process'
import { rmSync, statfsSync, writeFileSync } from 'node:fs'
import { expect } from 'vitest'
import { temporaryFolder } from '#test/integration/support/folders'
import { NAMESPACE, type PgCluster } from './cluster'
import { OPERATOR } from './operator'

export type Fault = (cluster: PgCluster) => Promise<() => Promise<unknown>>

const untilReplaced = (cluster: PgCluster, primary: string) =>
  cluster.retry('a new primary', async () => expect((await cluster.roles()).primary).not.toBe(primary))

export const deletePrimary: Fault = async (cluster) => {
  const { primary } = await cluster.roles()
  await cluster.kubectl.run('delete', 'pod', primary, '--wait=false')
  return () => untilReplaced(cluster, primary)
}

export const deletePrimaryWithIdleSession: Fault = async (cluster) => {
  await cluster.connect()
  return deletePrimary(cluster)
}

/** As `kubectl drain` does, where no disruption budget holds it back. */
export const evictPrimary: Fault = async (cluster) => {
  const [{ primary }, file] = [await cluster.roles(), `${temporaryFolder()}/eviction.json`]
  writeFileSync(file, JSON.stringify({ apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name: primary } }))
  await cluster.patch({ spec: { enablePDB: false } })
  const route = `/api/v1/namespaces/${NAMESPACE}/pods/${primary}/eviction`
  await cluster.retry('the eviction', () => cluster.kubectl.run('create', '--raw', route, '--filename', file))
  return () => untilReplaced(cluster, primary)
}

export const hibernate: Fault = async (cluster) => {
  const turn = (state: string) => cluster.patch({ metadata: { annotations: { 'cnpg.io/hibernation': state } } })
  await turn('on')
  await cluster.retry('no pod', async () => expect((await cluster.get('pods')).items).toEqual([]))
  return () => turn('off')
}

/** As `kubectl cnpg promote` does. */
export const promote: Fault = async (cluster) => {
  const { primary, standby } = await cluster.roles()
  const status = {
    targetPrimary: standby,
    targetPrimaryTimestamp: new Date().toISOString().replace('Z', '000Z'),
    phase: 'Switchover in progress',
    phaseReason: `Switching over to ${standby}`,
  }
  await cluster.patch({ status }, '--subresource=status')
  return () => untilReplaced(cluster, primary)
}

export const rollingUpdate: Fault = async (cluster) => {
  const { primary } = await cluster.roles()
  const env = [{ name: 'REVISION', value: String(Date.now()) }]
  await cluster.patch({ spec: { primaryUpdateMethod: 'switchover', env } })
  return () => untilReplaced(cluster, primary)
}

export const stopOperator: Fault = async ({ kubectl }) => {
  await kubectl.run('scale', ...OPERATOR, '--replicas=0')
  return async () => {
    await kubectl.run('scale', ...OPERATOR, '--replicas=1')
    await kubectl.run('rollout', 'status', ...OPERATOR, '--timeout=5m')
  }
}

export const pauseReplay: Fault = async (cluster) => {
  const { standby } = await cluster.roles()
  await cluster.sql(standby, 'SELECT pg_wal_replay_pause()')
  return () => cluster.sql(standby, 'SELECT pg_wal_replay_resume()')
}

/** Cuts a standby off from the other pods, as a network policy can. */
export const breakReplication: Fault = async (cluster) => {
  const { podIP } = (await cluster.get(`pod/${(await cluster.roles()).standby}`)).status
  const rule = `ip saddr ${podIP} tcp dport 5432 reject with tcp reset`
  execFileSync('nft', [`table ip cut { chain forward { type filter hook forward priority 0; ${rule}; }; }`])
  return async () => execFileSync('nft', ['delete table ip cut'])
}

export const lockTable: Fault = async (cluster) => {
  const session = await cluster.connect({ application_name: 'migration' })
  await session.query('BEGIN; LOCK orders')
  return () => session.end()
}

export const fillVolume: Fault = async (cluster) => {
  const { primary } = await cluster.roles()
  const volume = await cluster.volumeOf(primary)
  const { bavail, bsize } = statfsSync(volume)
  execFileSync('fallocate', [`--length=${bavail * bsize - 1024 * 1024}`, `${volume}/ballast`])
  const growWal = "SELECT count(pg_logical_emit_message(false, '', repeat('x', 1000000))) FROM generate_series(1, 1000)"
  await expect(cluster.sql(primary, growWal)).rejects.toThrow(/No space left|closed the connection/)
  return async () => rmSync(`${volume}/ballast`)
}

export const fenceStandby: Fault = async (cluster) => {
  const fence = (pods: string | null) =>
    cluster.patch({ metadata: { annotations: { 'cnpg.io/fencedInstances': pods } } })
  await fence(JSON.stringify([(await cluster.roles()).standby]))
  return () => fence(null)
}

export const scaleUp: Fault = async (cluster) => {
  await cluster.patch({ spec: { instances: 4 } })
  await cluster.untilHealthy()
  return () => cluster.patch({ spec: { instances: 3 } })
}
