/** What a proxy understands of the traffic: HTTP requests, and the roles that PostgreSQL and Patroni report. */
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import path from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import { PatroniCluster, patroniInstalled } from '../../integration/engines/support/patroni'
import { PostgresCluster } from '../../integration/engines/support/postgres'
import { postgresInstalled } from '../../integration/engines/support/postgres-operated'
import { PATIENCE_MS } from '../../integration/engines/support/servers'
import { startConsole, value } from '../../integration/support/console'
import { makeCertificates } from '../../integration/support/etcd-cluster'
import { temporaryFolder } from '../../integration/support/folders'
import {
  dial,
  freeAddress,
  haproxyInstalled,
  reapProxiesIn,
  routeOf,
  untilRoute,
} from '../../integration/support/proxies'
import { until } from '../../integration/support/until'
import { postgresStore, writeOnce } from './clients'

describe.skipIf(!haproxyInstalled())('a proxy', () => {
  test('splits HTTP requests, also on one connection', async () => {
    const [data, listen] = [temporaryFolder(), await freeAddress()]
    reapProxiesIn(data)
    const { client } = await startConsole(data)
    for (const tag of ['v1', 'v2']) {
      const [address, server] = [await freeAddress(), createServer((_request, response) => response.end(tag))]
      await once(server.listen(Number(address.split(':')[1]), '127.0.0.1'), 'listening')
      onTestFinished(() => void server.close())
      value(await client.call('services.register', { name: 'web', address, tags: [tag], check: { kind: 'none' } }))
    }
    value(
      await client.call('routes.add', {
        clusterId: null,
        service: 'web',
        to: 'any',
        listen,
        http: true,
        split: { v2: 50 },
      }),
    )
    const answers = new Set<string>()
    for (let count = 0; count < 100; count++) answers.add(await (await fetch(`http://${listen}/`)).text())
    expect(answers).toEqual(new Set(['v1', 'v2']))
    expect((await routeOf(client, 'web')).traffic?.connectionsTotal).toBeLessThan(10)
  })

  test.skipIf(!patroniInstalled())(
    'keeps the sessions of a primary whose Patroni hangs behind TLS, or is dead',
    async () => {
      const [files, data, listen] = [makeCertificates(temporaryFolder()), temporaryFolder(), await freeAddress()]
      const cluster = await PatroniCluster.start({ tls: files })
      onTestFinished(() => cluster.close())
      reapProxiesIn(data)
      await cluster.sql('p1', 'create table keys (key text)')
      const { client } = await startConsole(data)
      const tls = { ca: files.ca, certificate: files.clientCertificate, key: files.clientKey, serverName: null }
      const { id: clusterId } = value(
        await client.call('engines.attach', { name: 'db', target: { ...cluster.target(), tls } }),
      )
      value(await client.call('routes.add', { clusterId, to: 'primary', listen }))
      await untilRoute(client, 'db-primary', ({ state }) => state === 'serving')
      const session = await postgresStore(listen).connect()
      for (const [signal, wanted] of [
        ['SIGCONT', 'lock'],
        ['SIGSTOP', 'authority-unheard'],
        ['SIGCONT', 'lock'],
        ['SIGKILL', 'authority-unheard'],
      ] as const) {
        cluster.signalPatroni('p1', signal)
        await untilRoute(client, 'db-primary', ({ failover }) => failover === wanted)
        await session.write(signal)
        await writeOnce(postgresStore(listen), signal)
      }
      await session.close()
    },
  )

  test.skipIf(!postgresInstalled())('takes out a PostgreSQL that returns as a standby, without a console', async () => {
    const [db, data, listen] = [await PostgresCluster.start({ standbys: 1 }), temporaryFolder(), await freeAddress()]
    onTestFinished(() => db.close())
    reapProxiesIn(data)
    await db.sql('p1', 'create table keys (key text)')
    const { client, service } = await startConsole(data)
    const target = { ...db.target(), auth: { user: 'postgres', password: '' } }
    const { id: clusterId } = value(await client.call('engines.attach', { name: 'db', target }))
    value(await client.call('routes.add', { clusterId, to: 'primary', listen }))
    // Long enough for several checks.
    await db.untilTrue('p1', `now() > '${await db.sql('p1', 'select now()')}'::timestamptz + '2 s'`)
    await untilRoute(client, 'db-primary', ({ state }) => state === 'serving')
    await service.stop()
    await writeOnce(postgresStore(listen), 'before')

    writeFileSync(path.join(await db.sql('p1', 'show data_directory'), 'standby.signal'), '')
    await db.servers.kill('p1')
    db.servers.restart('p1')
    await db.untilTrue('p1', `pg_is_in_recovery() and now() - pg_postmaster_start_time() > '2 s'`)
    const socket = dial(listen).resume()
    await until('the proxy to close the connection', PATIENCE_MS / 10, () => socket.closed)
  })
})
