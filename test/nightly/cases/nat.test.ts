/** As on Docker Desktop: some ports are published on localhost, and the addresses that members announce lead nowhere. */
import { describe, it } from 'vitest'
import {
  canRun,
  CLUSTER,
  deploy,
  etcd,
  MEMBERS,
  mongodb,
  PATIENCE_MS,
  patroni,
  sentinel,
  SENTINEL_PORT,
  type Site,
} from '../../bed'
import { BedConsole } from '../../bed/console'
import { built } from '../../integration/support/built'
import { until } from '../../integration/support/until'

const FIRST_PORT = 7_101
const PROXY = `process.argv.slice(1).forEach((to, at) => net.createServer((near) => {
  const [host, port] = to.split(':')
  stream.pipeline(near, net.connect(port, host), near, () => near.destroy())
}).listen(${FIRST_PORT} + at, () => console.log('ready')))`

async function behindNat({ bed, db, passwordFile }: Site, ports: readonly number[]) {
  const announced = ports.flatMap((port) => MEMBERS.map((member) => db.endpoint(member, port)))
  const quorate = new BedConsole(bed, 'console', {})
  const hops = announced.map((_, at) => `${bed.switch.address}:${FIRST_PORT + at}`)
  for (const [host, targets] of [
    [bed.switch, announced],
    [quorate.host, hops],
  ] as const) {
    await host.serve('proxy', [process.execPath, '-e', PROXY, ...targets])
    await until('the proxy', PATIENCE_MS, () => host.log('proxy').includes('ready'))
  }
  await bed.drop('console', MEMBERS)
  const published = (endpoint: string): string => `localhost:${FIRST_PORT + announced.indexOf(endpoint)}`
  const { monitor } = db.engine.users
  return {
    quorate,
    published,
    map: announced.flatMap((each) => ['--map', `${each}=${published(each)}`]),
    login: monitor === undefined ? [] : ['--user', monitor, '--password-file', passwordFile],
    async observe(...words: string[]): Promise<string> {
      const { stdout, stderr } = await quorate.host.exec([
        process.execPath,
        built.cliEntry,
        'observe',
        ...words,
        '--data',
        quorate.dataDirectory,
      ])
      return (stdout + stderr).replace(/\s+/g, ' ')
    },
  }
}

describe.runIf(canRun(sentinel, patroni, etcd, mongodb)).concurrent('behind NAT', () => {
  it('Redis is healthy through its primary, and a killed sentinel is down', async ({ expect }) => {
    await using site = await deploy(sentinel, { consoles: 0 })
    const { db, bed } = site
    const { quorate, published, map, login, observe } = await behindNat(site, [sentinel.port, SENTINEL_PORT])
    const primary = `redis://${published(db.endpoint('n1'))}`
    const watcher = published(db.endpoint('n1', SENTINEL_PORT))
    const [alone, ofWatcher, both, mapped] = await Promise.all([
      observe(primary, ...login),
      observe(`redis://${watcher}`, ...login),
      observe(`${primary},${watcher}`, ...login),
      observe(`redis://${watcher}`, ...login, ...map),
    ])
    expect.soft(alone).toMatch(/: Healthy .*Replicas:? 2 not reachable from here.*--map/)
    expect.soft(ofWatcher).toMatch(/: Unknown .*not reachable from here.*--map/)
    expect.soft(both).toMatch(/: Healthy .*not reachable from here/)
    expect.soft(mapped).toMatch(/Replicas:? 2 up/)

    await quorate.start()
    await quorate.cli('cluster', 'attach', primary, CLUSTER, ...login)
    const shown = () => expect.poll(() => observe(CLUSTER), { timeout: 30_000, interval: 3_000 })
    await shown().toMatch(/: Healthy .*Sentinels:? 3 not reachable from here/)
    await bed.host('n3').kill('redis-sentinel')
    await shown().toMatch(/: Degraded .*1 down/)
    await bed.host('n3').kill(sentinel.service)
    await shown().toMatch(/Replicas(?:(?!Sentinels).)*1 down/)
  })

  it('Patroni is healthy through its primary, and a map reaches its databases', async ({ expect }) => {
    await using site = await deploy(patroni, { consoles: 0 })
    const { db, bed, passwordFile } = site
    const { quorate, published, map, observe } = await behindNat(site, [8008, patroni.port])
    const primary = `patroni://${published(db.endpoint('n1'))}`
    const all = `patroni://${MEMBERS.map((each) => published(db.endpoint(each))).join()}`
    const login = ['--db-user', 'quorate', '--db-password-file', passwordFile]
    await quorate.start()
    const [alone, unmapped, mapped] = await Promise.all([
      observe(primary),
      observe(all, ...login),
      observe(all, ...login, ...map),
    ])
    expect.soft(alone).toMatch(/: Healthy .*Standbys:? 2 not reachable from here/)
    expect.soft(unmapped).toMatch(/PostgreSQL is running.*--map/)
    expect.soft(mapped).toMatch(/Standbys:? 2 up.*at most 2 failures.*Slots/)

    await quorate.cli('cluster', 'attach', primary, CLUSTER)
    const shown = () => expect.poll(() => observe(CLUSTER), { timeout: 45_000, interval: 5_000 })
    await shown().toMatch(/: Healthy /)
    await bed.host('n3').kill()
    await shown().toMatch(/: (Degraded|At risk) .*n3 down/)
  })

  it.for([etcd, mongodb])(
    '$name is healthy through its leader, until it loses its majority',
    async (engine, { expect }) => {
      await using site = await deploy(engine, { consoles: 0 })
      const { db, bed } = site
      const { published, map, login, observe } = await behindNat(site, [engine.port])
      const addressOf = (member: string): string => `${engine.name}://${published(db.endpoint(member))}`
      const [leader, follower, mapped] = await Promise.all([
        observe(addressOf('n1'), ...login),
        observe(addressOf('n2'), ...login),
        observe(addressOf('n2'), ...login, ...map),
      ])
      expect.soft(leader).toMatch(/: Healthy .*2 not reachable from here/)
      expect.soft(follower).toMatch(/: Unknown .*are not reachable from here.*--map/)
      expect.soft(mapped).toContain('3 of 3 voters agree')
      await Promise.all(['n2', 'n3'].map((each) => bed.host(each).kill()))
      await expect.poll(() => observe(addressOf('n1'), ...login), { timeout: 30_000 }).toMatch(/: Down /)
    },
  )
})
