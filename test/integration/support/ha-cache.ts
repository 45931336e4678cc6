/** A replicated Redis, and the configuration of servers that observe it and page for it. */
import { onTestFinished } from 'vitest'
import { HA_CONDITION } from '#contract/ha'
import type { AlertState } from '#contract/health'
import { ADMIN_PASSWORD, freeNames, RedisServers } from '../engines/support/redis-servers'
import { HaServer, startPager } from './ha-servers'

export const RULE = 'node-failed'

export async function startCache(ha: object, env: NodeJS.ProcessEnv = {}, serverCount = 2) {
  const [redis, names, pager] = [new RedisServers(), await freeNames(2), await startPager()]
  onTestFinished(() => redis.close())
  await redis.replicate(names)
  const [primary = '', replica = ''] = names
  const config = {
    clusters: [{ name: 'cache', address: `redis://${primary}`, passwordEnv: 'CACHE_PASSWORD', mode: 'operate' }],
    receivers: [{ name: 'pager', kind: 'webhook', url: pager.url }],
    ha,
  }
  const servers = await HaServer.startAll(serverCount, config, { ...env, CACHE_PASSWORD: ADMIN_PASSWORD })
  for (const server of servers)
    await server.until('both members', async () => {
      const { plan } = await server.cli('plan', 'cache', 'switchover')
      return plan?.conditions.every(({ code, status }) => status === 'met' || code === HA_CONDITION)
    })
  return {
    servers: servers as [HaServer, HaServer, ...HaServer[]],
    pages: () => pager.of(RULE).map(({ status }) => status),
    failReplica: () => redis.kill(replica),
    restoreReplica: () => redis.launch(replica, 'redis-server', [`replicaof ${primary.replace(':', ' ')}`]),
  }
}

export const untilFiring = (server: HaServer): Promise<AlertState> =>
  server.until('the alert', async () => {
    const alerts = await server.call('health.list', { clusterId: null, resolvedSinceMs: null, limit: 100 })
    return alerts.find(({ code, phase }) => code === RULE && phase === 'firing')
  })
