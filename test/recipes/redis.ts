import path from 'node:path'
import type { Place } from './place'

export type RedisProgram = 'redis-server' | 'redis-sentinel'

interface Server {
  readonly program: RedisProgram
  /** Empty: the program is on the path. */
  readonly binDir: string
  readonly file: string
  readonly bind: string
  readonly port: number
  readonly password: string
  /** Further lines. A later one overrides an earlier one. */
  readonly settings: readonly string[]
}

interface Monitoring {
  /** Its address, a space and its port. */
  readonly primary: string
  /** Null if the servers have none. */
  readonly password: string | null
  readonly downAfterMs: number
  readonly failoverTimeoutMs: number
}

/** The setting for how long a primary waits before it sends a full copy. */
export const syncDelay = (seconds: number): string => `repl-diskless-sync-delay ${seconds}`

export function serveRedis<Spawned>(place: Place<Spawned>, server: Server): Spawned {
  const { program, binDir, file, bind, port, password, settings } = server
  const ofData = program === 'redis-server' ? ['save ""', `masterauth ${password}`, syncDelay(0)] : []
  place.write(file, [`bind ${bind}`, `requirepass ${password}`, `port ${port}`, ...ofData, ...settings])
  return place.serve([path.join(binDir, program), file])
}

/** For one of three sentinels, which call the primary `shop`. */
export const sentinelSettings = ({ primary, password, downAfterMs, failoverTimeoutMs }: Monitoring): string[] => [
  `sentinel monitor shop ${primary} 2`,
  password === null ? 'requirepass ""' : `sentinel auth-pass shop ${password}`,
  `sentinel down-after-milliseconds shop ${downAfterMs}`,
  `sentinel failover-timeout shop ${failoverTimeoutMs}`,
]
