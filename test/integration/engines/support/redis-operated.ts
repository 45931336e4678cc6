/** Redis in its three setups, each with a console that may operate it and a store for the writer. */
import { onTestFinished } from 'vitest'
import { present } from '#core/base'
import { redisOperatorGrants } from './grants'
import { OperatedConsole } from './operations'
import { RedisCluster } from './redis-cluster'
import { RedisSentinel } from './redis-sentinel'
import { ADMIN_PASSWORD, freeNames, RedisServers, targetAt } from './redis-servers'
import { ask, redisStore } from './redis-store'

export const OPERATOR = { user: 'quorate-operator', password: 'operator-sesame' }
const [SERVER_GRANT = '', SENTINEL_GRANT = '', CLUSTER_GRANT = ''] = redisOperatorGrants(OPERATOR.password)

async function grant(redis: RedisServers, names: readonly string[], line: string): Promise<void> {
  await redis.untilAll(names, /^OK/, ...line.split(' '))
  await redis.untilAll(names, /^OK/, ...(line === SENTINEL_GRANT ? ['sentinel', 'flushconfig'] : ['config', 'rewrite']))
}

async function firstPrimary(names: readonly string[]): Promise<string> {
  for (const name of names)
    if (String(await ask(name, ADMIN_PASSWORD, 'role').catch(() => '')).startsWith('master')) return name
  throw new Error('There is no primary.')
}

export async function operatedSentinel(programs?: string | null, { isPlain = false } = {}) {
  const redis = await RedisSentinel.start(programs, { isPlain })
  onTestFinished(() => redis.close())
  await grant(redis, redis.data, SERVER_GRANT)
  await grant(redis, redis.sentinels, SENTINEL_GRANT)
  const password = isPlain ? undefined : ADMIN_PASSWORD
  const findPrimary = async (): Promise<string> =>
    ((await ask(redis.sentinels[1] ?? '', password, 'sentinel', 'get-master-addr-by-name', 'shop')) as string[]).join(
      ':',
    )
  const quorate = await OperatedConsole.start(
    isPlain ? { target: { ...redis.target(), auth: null } } : { target: redis.target(), operator: OPERATOR },
  )
  const priorities = (): Promise<string[]> =>
    Promise.all(
      redis.data.map(async (name) => (await redis.cli(name, 'config', 'get', 'replica-priority')).split('\n')[1] ?? ''),
    )
  return { redis, quorate, store: redisStore(findPrimary, password), findPrimary, priorities }
}

export async function operatedReplication(programs?: string | null) {
  const [redis, names] = [new RedisServers(programs), await freeNames(3)]
  onTestFinished(() => redis.close())
  await redis.replicate(names)
  await grant(redis, names, SERVER_GRANT)
  const quorate = await OperatedConsole.start({ target: targetAt(names[0] ?? ''), operator: OPERATOR })
  const findPrimary = (): Promise<string> => firstPrimary(names)
  return { redis, names, quorate, store: redisStore(findPrimary, ADMIN_PASSWORD), findPrimary }
}

/** The store writes to the first shard. */
export async function operatedCluster(programs?: string | null) {
  const redis = await RedisCluster.start(programs)
  onTestFinished(() => redis.close())
  await grant(redis, redis.names, CLUSTER_GRANT)
  const [primary, replica] = [present(redis.primaries[0], 'it has three'), present(redis.replicas[0], 'it has three')]
  const quorate = await OperatedConsole.start({ target: redis.target(), operator: OPERATOR })
  const findPrimary = (): Promise<string> => firstPrimary([replica, primary])
  return { redis, primary, replica, quorate, store: redisStore(findPrimary, ADMIN_PASSWORD), findPrimary }
}
