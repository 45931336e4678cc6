/** Redis as an application uses it. */
import { Redis } from 'ioredis'
import type { Store } from './operations-writer'
import { portOf } from './redis-servers'

/** All keys share this hash tag, whose slot is in the first shard of a cluster. */
const PREFIX = '{b}'

/** The connection never reconnects. */
export async function connectTo(name: string, password: string | undefined): Promise<Redis> {
  const client = new Redis({
    host: '127.0.0.1',
    port: Number(portOf(name)),
    ...(password !== undefined && { password }),
    protocol: 2,
    lazyConnect: true,
    retryStrategy: null,
    enableReadyCheck: false,
  }).on('error', () => undefined)
  await client.connect()
  return client
}

export async function ask(name: string, password: string | undefined, ...command: [string, ...string[]]) {
  const client = await connectTo(name, password)
  return client.call(...command).finally(() => client.disconnect())
}

/** `findPrimary` returns the address that an application would write to. */
export const redisStore = (findPrimary: () => Promise<string>, password: string | undefined): Store => ({
  async connect() {
    const client = await connectTo(await findPrimary(), password)
    return { write: (key) => client.set(PREFIX + key, ''), close: () => client.disconnect() }
  },
  readAll: async () =>
    ((await ask(await findPrimary(), password, 'keys', `${PREFIX}*`)) as string[]).map((key) =>
      key.slice(PREFIX.length),
    ),
})
