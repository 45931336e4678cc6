/** Routes and names while sentinels restart from their original files, which name the first primary in epoch 0. */
import { describe, test } from 'vitest'
import { canRun, CLUSTER, deploy, MEMBERS, PASSWORD, PATIENCE_MS, ROUTE, sentinel, SENTINEL_PORT } from '../../bed'
import type { Site } from '../../bed'
import type { Writer } from '../../integration/engines/support/operations-writer'
import { until } from '../../integration/support/until'

const SENTINEL = 'redis-sentinel'
/** Its connection lasts, so that one that the proxy closes shows. */
const PACE = { clients: 1, writeMs: 40, retryMs: 100, reconnectMs: 600_000 }

const untilNamed = ({ db, bed }: Site, member: string, sentinels: readonly string[] = MEMBERS) =>
  until(`the sentinels to name ${member}`, PATIENCE_MS, async () => {
    const named = sentinels.map(async (each) => sentinel.lookUp?.(db, each, bed.switch).catch(() => null))
    return (await Promise.all(named)).every((each) => each === member)
  })

/** Makes n3 the primary in epoch 1, with n1 as its replica. */
async function failOver(site: Site): Promise<void> {
  const { db, quorate } = site
  await db.until('n1', 'sentinel failover shop', /OK/, SENTINEL_PORT)
  await untilNamed(site, 'n3')
  await db.until('n1', 'info replication', /master_link_status:up/)
  await until('the route to follow', PATIENCE_MS, async () => (await quorate.routedTo()).join() === 'n3')
}

/** Restarts them at once, with nothing of what they have learnt. Resolves once the proxy asks them again. */
async function restartNaming({ bed, db }: Site, primary: string, sentinels: readonly string[]): Promise<void> {
  const hosts = sentinels.map((name) => bed.host(name))
  await Promise.all(hosts.map((host) => host.stop(SENTINEL)))
  for (const host of hosts) {
    const own = host.read(`${SENTINEL}.conf`).split('\n')
    const lines = [
      ...own.filter((line) => !line.startsWith('sentinel ')),
      `sentinel monitor shop ${bed.host(primary).address} ${sentinel.port} 2`,
      `sentinel auth-pass shop ${PASSWORD}`,
      'sentinel down-after-milliseconds shop 3000',
      'sentinel failover-timeout shop 10000',
    ]
    host.write(`${SENTINEL}.conf`, `${lines.join('\n')}\n`)
  }
  await Promise.all(hosts.map((host) => host.start(SENTINEL)))
  const fromProxy = new RegExp(` addr=${bed.host('app').address}:.* user=quorate `)
  for (const name of sentinels) await db.until(name, 'client list', fromProxy, SENTINEL_PORT)
}

async function writeOn(writer: Writer): Promise<void> {
  const count = writer.writes.length + 50
  await until('further writes', 30_000, () => writer.writes.length >= count)
}

/** Returns the ids of the connections that write. */
const sessionsOn = async ({ db }: Site, member: string): Promise<string[]> =>
  Array.from((await db.query(member, 'client list')).matchAll(/^(id=\d+) .*cmd=sadd/gm), ([, id = '']) => id)

const settings = (member: string): string[] => (member === 'n3' ? ['replica-priority 1'] : [])

describe.skipIf(!canRun(sentinel)).concurrent('a route', () => {
  test('keeps its connections while two of three sentinels name a replica', async ({ expect }) => {
    await using site = await deploy(sentinel, { settings })
    await failOver(site)
    const writer = await site.startWriter(ROUTE.port, PACE)
    const sessions = await sessionsOn(site, 'n3')
    // Otherwise the third may correct them before the proxy has asked.
    const heal = await site.bed.host('n3').freeze(SENTINEL)
    await restartNaming(site, 'n1', ['n1', 'n2'])
    await untilNamed(site, 'n1', ['n1', 'n2'])
    await writeOn(writer)
    await heal()
    await untilNamed(site, 'n3')
    await writeOn(writer)
    expect(sessions).toHaveLength(1)
    expect(await sessionsOn(site, 'n3')).toEqual(sessions)
    expect(await writer.finish()).toMatchObject({ lost: 0 })
  })

  test('stays while all sentinels name a former primary, and follows their next failover', async ({ expect }) => {
    await using site = await deploy(sentinel, { settings })
    const { bed, db, quorate } = site
    const resolved = async () => (await quorate.cli('resolve', CLUSTER)).json['addresses']
    await failOver(site)
    const writer = await site.startWriter(ROUTE.port, PACE)
    const sessions = await sessionsOn(site, 'n3')
    await restartNaming(site, 'n1', MEMBERS)
    await untilNamed(site, 'n1')
    await writeOn(writer)
    expect((await quorate.cli('route', 'list')).json['routes']).toMatchObject([
      {
        state: 'serving',
        reason: expect.stringContaining(`The proxy still points to ${db.endpoint('n3')}`) as unknown,
      },
    ])

    // As if n1 had got its original file too.
    await db.query('n1', 'replicaof no one')
    await quorate.host.kill('quorate')
    await bed.host('app').run('kill -USR2 $(cat ~/.quorate/routes/*/pid)')
    await quorate.start()
    await until('the rival to show', PATIENCE_MS, async () =>
      (await quorate.alerts()).some(({ code }) => code === 'primary-unconfirmed'),
    )
    await writeOn(writer)
    expect([await resolved(), await sessionsOn(site, 'n3')]).toEqual([[db.endpoint('n3')], sessions])

    await db.query('n1', `replicaof ${bed.host('n3').address} ${sentinel.port}`)
    await db.until('n1', 'info replication', /master_link_status:up/)
    await restartNaming(site, 'n3', MEMBERS)
    for (const member of MEMBERS) await db.until(member, 'info sentinel', /slaves=2,sentinels=3/, SENTINEL_PORT)
    await writer.stop()
    expect(writer.report(new Set(await db.keysOn('n3')))).toMatchObject({ lost: 0 })

    // The next epoch is 1 again.
    const next = await site.startWriter(ROUTE.port)
    await bed.drop('n3', ['n1', 'n2'])
    const successor = await until('a write elsewhere', PATIENCE_MS, () => {
      const member = next.writes.at(-1)?.member
      return member !== 'n3' && member
    })
    await expect.poll(resolved).toEqual([db.endpoint(successor)])
  })
})
