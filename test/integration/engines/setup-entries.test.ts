/** Attaching and the setup lead to entry points, with real proxies and poolers. */
import { once } from 'node:events'
import { createServer, type AddressInfo } from 'node:net'
import { describe, expect, onTestFinished, test } from 'vitest'
import { parse } from 'yaml'
import { runHere } from '../support/command-here'
import { derivationOf, startConsole, value } from '../support/console'
import { temporaryFolder } from '../support/folders'
import { freePorts } from '../support/ports'
import { freeAddress, haproxyInstalled } from '../support/proxies'
import { atTerminal } from '../support/quorate'
import { mayHaveHosts, startHosts } from '../support/ssh-hosts'
import { startRedis } from './support/lone-redis'
import { MONITOR, PostgresCluster, program } from './support/postgres'
import { installed, PATIENCE_MS, Servers } from './support/servers'

const PATIENT = { timeout: PATIENCE_MS / 2, interval: 250 }

const forwarding = (from: string, to: string): string =>
  `listen ${from.replace(/\D/g, '')}\n bind ${from}\n timeout connect 5s\n server one ${to}\n`

async function startProxy(servers: Servers, to: string): Promise<string> {
  const address = await freeAddress()
  // Only a master process says when it listens.
  servers.start(address, ['haproxy', '-W', '-db', '-f', servers.file('haproxy.cfg', forwarding(address, to))])
  await expect.poll(() => servers.logOf(address), PATIENT).toContain('Loading success')
  return address
}

async function openConsole() {
  const data = temporaryFolder()
  const { client } = await startConsole(data)
  return {
    data,
    run: (...argv: string[]) => runHere(...argv, '--data', data),
    async reports() {
      const [cluster] = value(await client.call('clusters.list', {}))
      return (await derivationOf(client, cluster?.id ?? '')).entryPoints
    },
  }
}

/** The arguments of each offered command, without those that name the console. */
const offersIn = ({ stdout }: { stdout: string }): string[] =>
  stdout.match(/(?<=quorate )entry add .*(?= --data)/g) ?? []

describe.skipIf(!haproxyInstalled())('a proxy that is attached as a member is offered as an entry point', () => {
  test.skipIf(!installed('postgresql pgbouncer', program('postgres'), 'pgbouncer'))('before PostgreSQL', async () => {
    const db = await PostgresCluster.start({ standbys: 1, isSynchronous: false })
    onTestFinished(() => db.close())
    const [proxy, pooler] = [await startProxy(db.servers, db.endpoint('p2')), await db.startPooler()]
    const login = ['--user', MONITOR.user, '--password-file', db.servers.file('password', MONITOR.password)]
    const { run, reports } = await openConsole()
    const attach = (address: string, name: string) => run('cluster', 'attach', `postgres://${address}`, name, ...login)

    expect(offersIn(await attach(pooler, 'pooled'))).toEqual([`entry add pooled ${pooler}`])
    await run('cluster', 'detach', 'pooled', '--delete-history')
    expect(offersIn(await attach(db.target().endpoints.join(), 'shop'))).toEqual([])
    expect(offersIn(await attach(proxy, 'again'))).toEqual([`entry add shop ${proxy} --to replica`])
    await run('cluster', 'detach', 'again')
    expect(offersIn(await run('cluster', 'add-address', 'shop', pooler))).toEqual([`entry add shop ${pooler}`])

    const setUp = () => run('cluster', 'setup', 'shop', '--yes', '--skip-hosts', '--entry', pooler, '--yaml')
    expect(await setUp()).toMatchObject({ code: 0, stderr: expect.not.stringContaining('entry add') })
    expect(parse((await setUp()).stdout).entries).toMatchObject([{ cluster: 'shop', address: pooler }])
    await expect.poll(reports, PATIENT).toMatchObject([{ result: 'right' }])
    expect((await run('observe', 'shop')).stdout).toContain(`connect to ${pooler}`)
  })

  test.skipIf(!installed('redis-server', 'redis-server'))('before Redis', async () => {
    const servers = new Servers('entries')
    onTestFinished(() => servers.close())
    const proxy = await startProxy(servers, await startRedis(servers, 'r1'))
    const { run } = await openConsole()
    const result = await run('cluster', 'setup', `redis://${proxy}`, 'cache', '--yes', '--skip-hosts')
    expect(offersIn(result)).toEqual([`entry add cache ${proxy}`])
  })
})

test.skipIf(!haproxyInstalled() || !mayHaveHosts() || !installed('redis-server', 'redis-server'))(
  'the setup suggests the proxy on a host, and connects only to the address that is chosen',
  async () => {
    let strayCount = 0
    const stranger = createServer((socket) => {
      strayCount += 1
      socket.destroy()
    }).listen(0, '127.0.0.1')
    await once(stranger, 'listening')
    onTestFinished(() => void stranger.close())
    const [server, proxy = '', other = ''] = (await freePorts(3)).map((port) => `127.0.0.1:${port}`)
    const settings =
      forwarding(proxy, server ?? '') + forwarding(other, `127.0.0.1:${(stranger.address() as AddressInfo).port}`)
    const hosts = startHosts(1, 0)
    hosts.inside(
      'host1',
      `cd /tmp; printf %s '${settings}' >haproxy.cfg; haproxy -W -D -f haproxy.cfg >/dev/null 2>&1
      redis-server --bind 127.0.0.1 --port ${server?.split(':')[1]} --daemonize yes --pidfile pid --logfile log
      until grep -qs Ready log; do sleep 0.1; done`,
    )
    const { data, run, reports } = await openConsole()
    const setup = ['cluster', 'setup', 'host1', 'cache', '--ssh-config', hosts.config]

    const scripted = JSON.parse((await run(...setup, '--yes', '--json')).stdout)
    expect(scripted.entries).toEqual([])
    const suggested = scripted.suggestedEntries.map(({ address }: { address: string }) => address)
    expect(suggested.toSorted()).toEqual([proxy, other].toSorted())

    const terminal = atTerminal(...setup, '--data', data)
    const answer = async (question: RegExp, text: string): Promise<void> => {
      await expect.poll(terminal.screen, PATIENT).toMatch(question)
      terminal.type(`${text}\r`)
    }
    await answer(/Enter skips/, '3')
    await answer(/db\.internal.*Enter skips/s, String(suggested.indexOf(proxy) + 1))
    await answer(/y\/N/, 'y')
    await terminal.ended
    await expect.poll(reports, PATIENT).toMatchObject([{ address: proxy, result: 'right' }])
    expect(strayCount).toBe(0)
  },
)
