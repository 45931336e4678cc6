/** The engines' rules that report a replica's lag, each with the stage that it measures. */
import type { EngineLimit } from '#core/observe'

export const LAG_RULES: Readonly<Record<string, EngineLimit['measuresLag']>> = {
  'etcd.apply-behind': 'applied',
  'mariadb.time-lag': 'applied',
  'mongodb.lag': 'any',
  'mysql.applier-queue': 'applied',
  'mysql.time-lag': 'applied',
  'patroni.too-far-behind': 'any',
  'postgres.lag-bytes': 'any',
  'postgres.lag-time': 'any',
  'redis.beyond-backlog': 'any',
}
