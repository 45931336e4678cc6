/** Applications that know only a route's port. */
import { setTimeout as delay } from 'node:timers/promises'
import pg from 'pg'
import { onTestFinished } from 'vitest'
import type { RouteStatus } from '#contract/routes'
import { present } from '#core/base'
import { connectToConsole } from '#console/command-socket'
import type { ConsoleClient } from '#wire/client'
import { CLUSTER, type OperatedConsole } from '../../integration/engines/support/operations'
import type { Store } from '../../integration/engines/support/operations-writer'
import { freeAddress, reapProxiesIn, untilRoute } from '../../integration/support/proxies'

export async function clientOf({ dataDirectory }: { readonly dataDirectory: string }): Promise<ConsoleClient> {
  const client = present(await connectToConsole(dataDirectory), 'the console runs')
  onTestFinished(() => client.close())
  return client
}

/** Adds a route named after its role. When the test ends, the console is stopped before the proxy. */
export async function addRoute(
  quorate: OperatedConsole,
  to: string,
  ...flags: readonly string[]
): Promise<RouteStatus> {
  reapProxiesIn(quorate.dataDirectory)
  onTestFinished(() => quorate.stop('SIGTERM'))
  await quorate.succeed('route', 'add', CLUSTER, '--name', to, '--to', to, '--listen', await freeAddress(), ...flags)
  return untilRoute(await clientOf(quorate), to, ({ state }) => state === 'serving')
}

/** It needs the table `keys`. */
export function postgresStore(address: string, connectionTimeoutMillis = 0): Store {
  const connect = async (): Promise<pg.Client> => {
    const client = new pg.Client({
      connectionString: `postgres://postgres@${address}/postgres`,
      connectionTimeoutMillis,
    })
    await client.on('error', () => undefined).connect()
    return client
  }
  return {
    async connect() {
      const client = await connect()
      return { write: (key) => client.query('insert into keys values ($1)', [key]), close: () => client.end() }
    },
    async readAll() {
      const client = await connect()
      const { rows } = await client.query<{ key: string }>('select key from keys').finally(() => client.end())
      return rows.map(({ key }) => key)
    },
  }
}

export async function writeOnce(store: Store, key: string): Promise<void> {
  const connection = await store.connect()
  await connection.write(key).finally(() => connection.close())
}

/** Opens a new connection every 50 ms during `work`. Each writes once, and is never retried. */
export async function underNewConnections(store: Store, work: () => Promise<unknown>) {
  const [attempts, state] = [[] as Promise<string | Error>[], { isWorking: true }]
  const working = work().finally(() => (state.isWorking = false))
  working.catch(() => undefined)
  while (state.isWorking) {
    const key = `once-${attempts.length}`
    attempts.push(
      writeOnce(store, key).then(
        () => key,
        (error: unknown) => error as Error,
      ),
    )
    await delay(50)
  }
  await working
  const [results, held] = [await Promise.all(attempts), new Set(await store.readAll())]
  return {
    opened: results.length,
    failed: results.flatMap((each) => (typeof each === 'string' ? [] : each.message)),
    lost: results.filter((each) => typeof each === 'string' && !held.has(each)),
  }
}
