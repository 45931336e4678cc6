import pg from 'pg'
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest'
import type { ClientSample, ProgressFacts } from '#core/observation'
import { connectMember } from '#console/engines/connection/tunnel'
import { POSTGRES } from '#console/engines/drivers/postgres/description'
import type { MemberClient } from '#console/engines/engine'
import { until } from '../support/until'
import { MONITOR, PostgresCluster, program, type Name } from './support/postgres'
import { installed, PATIENCE_MS } from './support/servers'

const driver = () => import('#console/engines/drivers/postgres')

const clientIn = ({ activity }: ProgressFacts, application: string): ClientSample | undefined =>
  activity?.clients?.find((each) => each.application === application)

describe.skipIf(!installed('postgresql', program('postgres')))('the activity of PostgreSQL', () => {
  let cluster: PostgresCluster
  const members = new Map<Name, MemberClient>()
  const sessions: pg.Client[] = []

  async function open(application: string, name: Name = 'p1'): Promise<pg.Client> {
    const address = { host: '127.0.0.1', port: Number(cluster.port(name)) }
    const session = new pg.Client({ ...address, user: 'postgres', application_name: application })
    sessions.push(session.on('error', () => undefined))
    await session.connect()
    return session
  }

  const attempt = (session: pg.Client, text: string): Promise<unknown> => session.query(text).catch(() => undefined)

  async function poll(name: Name = 'p1'): Promise<ProgressFacts> {
    const access = { tls: null, auth: MONITOR }
    const member =
      members.get(name) ?? (await connectMember({ ...POSTGRES, driver }, cluster.endpoint(name), access, null))
    members.set(name, member)
    const result = await member.poll(PATIENCE_MS, [])
    if (!result.ok) throw new Error(result.connectionError.message)
    expect(result.response.report.readings?.filter(({ rule }) => rule === 'postgres.unread')).toEqual([])
    return result.response.progress ?? {}
  }

  async function pollUntil(name: Name, holds: (facts: ProgressFacts) => unknown): Promise<ProgressFacts> {
    let facts: ProgressFacts = {}
    await until(String(holds), PATIENCE_MS, async () => Boolean(await holds((facts = await poll(name)))))
    return facts
  }

  beforeAll(async () => {
    cluster = await PostgresCluster.start({ standbys: 1 })
    await cluster.sql('p1', 'create table jobs as select 1 as id', 'alter table jobs add primary key (id)')
  })
  afterEach(async () => {
    for (const member of members.values()) member.close()
    members.clear()
    await Promise.all(sessions.splice(0).map((each) => each.end()))
    await cluster.untilTrue('p1', `count(*) = 1 from pg_stat_activity where backend_type = 'client backend'`)
  })
  afterAll(() => cluster.close())

  test('a write names the head of its queue, and a statement that was cut shows no literal', async () => {
    const [report, migration, shop] = [await open('report'), await open('migration'), await open('shop')]
    await report.query(`begin; select 'secret' from notes`)
    void attempt(migration, 'begin; lock notes')
    await cluster.untilTrue('p1', 'count(*) = 1 from pg_locks where not granted')
    void attempt(shop, `/* secret */ insert into notes values ('${'secret '.repeat(300)}')`)
    const facts = await pollUntil('p1', (each) => clientIn(each, 'shop')?.writes?.[0]?.blocker)
    expect(clientIn(facts, 'shop')).toMatchObject({
      user: 'postgres',
      addresses: ['127.0.0.1'],
      writers: 1,
      active: { lock: 1 },
      sessionIds: [expect.any(Number)],
      writes: [{ wait: 'lock', isTableLock: true, table: 'notes', blocker: { application: 'report' } }],
    })
    expect(JSON.stringify(facts.activity)).not.toMatch(/secret|quorate/)
  })

  test.each([
    ['begin; update jobs set id = 1', 1],
    ['begin; -- why\nwith gone as (delete from jobs returning id) select * from gone', 1],
    ['begin; with next as (select id from jobs) update jobs set id = 1', 1],
    ['begin; select * from jobs for update', 0],
    ['begin; with next as (select id from jobs for update) select * from next', 0],
    ['begin; /* a */ select /* b */ 1 as update', 0],
  ])('%j is %i writes', async (text, count) => {
    await (await open('job')).query(text)
    const client = clientIn(await poll(), 'job')
    expect([client?.writers, client?.writes?.length]).toEqual([count, count])
  })

  test.each([
    ['begin; select from jobs for update', 'select from jobs for update'],
    ['begin; lock jobs in share mode', 'select touch()'],
  ])('behind %j, %j is a write that waits', async (held, waiting) => {
    await cluster.sql('p1', `create or replace function touch() returns void language sql as 'update jobs set id = 1'`)
    await (await open('holder')).query(held)
    const waited = attempt(await open('shop'), waiting)
    const facts = await pollUntil('p1', (each) => clientIn(each, 'shop')?.writes?.[0]?.blocker)
    expect(clientIn(facts, 'shop')?.writes).toMatchObject([{ wait: 'lock', blocker: { application: 'holder' } }])
    await sessions[0]?.query('rollback')
    await waited
  })

  test.each([
    ['insert into missing values (1)', 1],
    [`insert into notes values ('')`, 0],
    ['insert into jobs values (1) on conflict do nothing', 0],
  ])('%j is %i INSERTs without effect', async (text, count) => {
    const shop = await open('shop')
    await poll()
    await attempt(shop, text)
    await poll()
    expect((await poll()).clients?.errors['INSERT']).toBe(count)
  })

  test('a reader that rolls back within its request explains the rollbacks', async () => {
    await (await open('reader')).query('begin; select 1; rollback;')
    await poll()
    expect((await poll()).clients?.kinds?.['xact_rollback']).toBe('requested')
  })

  test('a COMMIT is a write of a client that was seen to write', async () => {
    const [shop, reader] = [await open('shop'), await open('reader')]
    await shop.query(`begin; insert into notes values ('')`)
    await reader.query('begin; select 1')
    await poll()
    await Promise.all([shop.query('commit'), reader.query('commit')])
    const facts = await poll()
    expect(['shop', 'reader'].map((each) => clientIn(facts, each)?.writers)).toEqual([1, 0])
  })

  test('writers come first, and the clients beyond the limit are a remainder', async () => {
    for (let at = 0; at < 24; at += 1) await open(`idle-${at}`)
    await (await open('writer')).query(`insert into notes values ('')`)
    const { clients = [] } = (await poll()).activity ?? {}
    expect([clients.length, clients[0]?.application]).toEqual([21, 'writer'])
    expect(clients.at(-1)).toMatchObject({ application: '', user: '', connections: 5, writers: 0 })
  })

  test('a long read has its statement without literals, and neither a write nor an idle transaction is one', async () => {
    await (await open('idle')).query('begin; select 1')
    void attempt(await open('job'), `insert into notes select '' from pg_sleep(8)`)
    const read = attempt(await open('report'), `select 'secret', pg_sleep(8)`)
    const facts = await pollUntil('p1', (each) => clientIn(each, 'report')?.read)
    expect(facts.activity?.clients?.flatMap((each) => each.read ?? [])).toEqual([
      { ageMs: expect.toSatisfy((ms) => ms >= 5_000 && ms < 9_000), statement: 'select ?, pg_sleep(?)' },
    ])
    await read
  })

  test('a commit waits for the standby', async () => {
    cluster.servers.pause('p2')
    const written = attempt(await open('shop'), `insert into notes values ('')`)
    const facts = await pollUntil('p1', (each) => clientIn(each, 'shop')?.writes?.[0]?.wait === 'standby').finally(() =>
      cluster.servers.resume('p2'),
    )
    expect(facts.activity?.standbyIds).toHaveLength(1)
    await written
  })

  test('a standby names what holds its replay', async () => {
    await (await open('report', 'p2')).query(`begin; select 'secret' from notes`)
    await cluster.sql('p1', 'truncate notes')
    const { activity } = await pollUntil('p2', (each) => each.activity?.applying)
    expect(activity?.applying).toEqual({
      table: 'public.notes',
      blocker: { application: 'report', user: 'postgres', statement: 'begin; select ? from notes' },
    })
  })

  test('a standby counts rejected writes, and not the rollbacks of readers', async () => {
    const [shop, reader] = [await open('shop', 'p2'), await open('reader', 'p2')]
    const read = (): Promise<unknown> => reader.query('begin; select 1').then(() => reader.query('rollback'))
    const first = (await poll('p2')).clients?.errors['xact_rollback'] ?? NaN
    await pollUntil('p2', async ({ clients }) => (await read()) && (clients?.errors['xact_rollback'] ?? 0) > first + 1)
    expect((await poll('p2')).clients).toMatchObject({ writes: 0, failedWrites: 0 })
    await attempt(shop, `insert into notes values ('')`)
    await poll('p2')
    expect((await poll('p2')).clients).toMatchObject({ writes: 0, failedWrites: 1 })
  })

  test.each([
    ['of a reader are no failed writes', 'update jobs set id = 2 where false', true, [false, false]],
    ['without an ID are only suspected', 'insert into missing values (1)', false, [false, true]],
    ['with an ID are failed writes', 'insert into jobs values (1)', false, [true, true]],
  ])('the rollbacks %s', async (_name, write, hasReader, expected) => {
    const [worker, reader] = [await open('worker'), await open('reader')]
    const first = (await poll()).clients?.errors['xact_rollback'] ?? NaN
    const { clients } = await pollUntil('p1', async (facts) => {
      await attempt(worker, write)
      if (hasReader) await reader.query('begin; select 1').then(() => reader.query('rollback'))
      return (facts.clients?.errors['xact_rollback'] ?? 0) > first + 3
    })
    expect([clients?.failedWrites, clients?.suspectedWrites].map(Boolean)).toEqual(expected)
  })
})
