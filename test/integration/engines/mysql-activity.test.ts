/** What the drivers of MariaDB and MySQL report of real clients. */
import { createConnection, type Connection } from 'mysql2/promise'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import type { Target } from '#contract/engines'
import type { ClientSample, ProgressFacts } from '#core/observation'
import * as mariadb from '#console/engines/drivers/mariadb'
import * as mysql from '#console/engines/drivers/mysql'
import type { Driver } from '#console/engines/engine'
import type { KnownMember } from '#console/engines/polling/membership'
import { quorate } from '../support/quorate'
import { until } from '../support/until'
import { hasMariadb, MariadbCluster } from './support/mariadb'
import { hasMysql, MysqlCluster } from './support/mysql'
import { Sessions } from './support/mysql-sessions'
import { OperatedConsole } from './support/operations'
import { PATIENCE_MS, type Servers } from './support/servers'

const [PRIMARY, REPLICA] = [0, 1]
const SLOW_MS = 150
const SCHEMA = `CREATE TABLE shop.items (id INT PRIMARY KEY, note TEXT); INSERT INTO shop.items VALUES (1, '');
  CREATE USER web, reader; GRANT ALL ON shop.* TO web, reader;
  CREATE USER boss IDENTIFIED BY 'sesame'; GRANT ALL ON *.* TO boss WITH GRANT OPTION`

interface Bed {
  readonly driver: Pick<Driver, 'connect'>
  readonly servers: Servers
  readonly members: readonly { readonly name: string; readonly socket: string; readonly target: Target }[]
  readonly application: string
  close(): Promise<void>
}

async function startMariadb(): Promise<Bed> {
  const cluster = await MariadbCluster.start(() => ['--binlog-format=ROW'])
  const { servers } = cluster
  return {
    driver: mariadb,
    servers,
    members: [1, 2, 3].map((n) => ({
      name: `m${n}`,
      socket: `${servers.directory}/m${n}.sock`,
      target: cluster.target(n),
    })),
    application: '',
    close: () => cluster.close(),
  }
}

async function startMysql(): Promise<Bed> {
  const cluster = await MysqlCluster.start({ outlivesTest: true })
  return {
    driver: mysql,
    servers: cluster.servers,
    members: cluster.names.map((name) => ({ name, socket: cluster.socketOf(name), target: cluster.target(name) })),

    application: 'shop',
    close: () => cluster.close(),
  }
}

describe.for([
  { engine: 'MariaDB', isInstalled: hasMariadb(), start: startMariadb },
  { engine: 'MySQL', isInstalled: hasMysql(), start: startMysql },
])('$engine', ({ engine, isInstalled, start }) => {
  if (!isInstalled) return void test.skip('is not installed')
  let bed: Bed
  const memberAt = (at: number) => bed.members[at] ?? expect.fail()
  const root = new Sessions()
  const asRoot = (at: number, statements: string): Promise<Connection> => root.hold(memberAt(at).socket, statements)

  async function logIn(at: number, user: string): Promise<Connection> {
    const connectAttributes = { program_name: user === 'web' ? 'shop' : 'reports' }
    const session = await createConnection({ socketPath: memberAt(at).socket, user, connectAttributes })
    onTestFinished(() => session.destroy())
    return session.on('error', () => undefined)
  }

  /** Polls all members, and runs `work` before each poll. Returns a function that waits for a member's facts. */
  function polling(work: () => Promise<unknown> = () => Promise.resolve()) {
    const known: KnownMember[] = []
    const clients = bed.members.map(({ target: { endpoints, auth, options } }) =>
      bed.driver.connect(endpoints[0] ?? '', { tls: null, tunnel: null, auth, options }),
    )
    onTestFinished(() => clients.forEach((each) => each.close()))
    let last: unknown
    const poll = async (at: number): Promise<ProgressFacts> => {
      await work()
      const result = await clients[at]?.poll(PATIENCE_MS, known)
      last = result?.ok ? result.response.progress : result
      return (result?.ok && result.response.progress) || {}
    }
    const describeLast = (): string => JSON.stringify(last, (_, each) => (typeof each === 'bigint' ? `${each}` : each))
    return <Value>(at: number, find: (facts: ProgressFacts) => Value | undefined | false): Promise<Value> =>
      until(find.toString(), 20_000, async () => find(await poll(at)), describeLast)
  }

  const clientIn = ({ activity }: ProgressFacts, user = 'web'): ClientSample | undefined =>
    activity?.clients?.find((each) => each.user === user)
  const slowWriteIn = (facts: ProgressFacts) => clientIn(facts)?.writes?.find(({ ageMs }) => ageMs >= SLOW_MS)
  const repeated = (times: number, work: () => Promise<unknown>) => async (): Promise<void> => {
    for (let done = 0; done < times; done += 1) await work().catch(() => undefined)
  }
  /** True once the time has passed that three readings of the counters take. */
  const afterReadings = (untilMs = Date.now() + 4_500): (() => boolean) => {
    return () => Date.now() > untilMs
  }

  beforeAll(async () => {
    bed = await start()
    await asRoot(PRIMARY, SCHEMA)
    await until('the users', PATIENCE_MS, () => asRoot(REPLICA, 'SHOW GRANTS FOR reader').catch(() => false))
  })
  afterAll(() => root.end().then(() => bed.close()))

  test('with the old grants, nothing is denied, and neither readers nor replication count as rejected', async () => {
    const [writer, reader] = [await logIn(PRIMARY, 'web'), await logIn(REPLICA, 'reader')]
    const untilFacts = polling(
      repeated(5, async () => {
        await writer.query("UPDATE shop.items SET note = UUID() WHERE id = 1 AND 'x' = 'x'")
        for (const each of ['BEGIN', 'SELECT * FROM shop.items', 'COMMIT']) await reader.query(each)
        await reader.execute('SELECT ?', [1])
        await (await logIn(REPLICA, 'reader')).end()
      }),
    )
    const isOver = afterReadings()
    const facts = await untilFacts(REPLICA, (each) => {
      expect(each.requests?.filter(({ error }) => error !== null)).toEqual([])
      return isOver() && each
    })
    expect(facts.clients).toMatchObject({ writes: 0, failedWrites: 0, suspectedWrites: 0 })
    expect(facts.activity).toEqual({
      lacks: engine === 'MySQL' ? ['SELECT ON performance_schema.*'] : ['PROCESS', 'userstat=1'],
    })
  })

  test('with the old grants, rejected writes are suspected beside replication, and proven after a demotion', async () => {
    const [writer, lost] = [await logIn(PRIMARY, 'web'), await logIn(REPLICA, 'web')]
    const write = (session: Connection) => session.query('UPDATE shop.items SET note = UUID()')
    const onReplica = polling(repeated(2, () => write(writer).then(() => write(lost))))
    expect(await onReplica(REPLICA, ({ clients }) => (clients?.suspectedWrites ?? 0) > 10 && clients)).toMatchObject({
      failedWrites: 0,
    })

    const onPrimary = polling(repeated(2, () => write(writer)))
    await onPrimary(PRIMARY, () => true)
    await asRoot(PRIMARY, 'SET GLOBAL read_only = 1')
    await asRoot(REPLICA, 'SET GLOBAL read_only = 0')
    onTestFinished(async () => {
      await asRoot(REPLICA, 'SET GLOBAL read_only = 1')
      await asRoot(PRIMARY, 'SET GLOBAL read_only = 0')
    })
    await onPrimary(PRIMARY, ({ clients }) => (clients?.failedWrites ?? 0) > 10)
  })

  test('the setup adds only what is ticked, which the following tests need', async () => {
    const operated = await OperatedConsole.start({})
    const { endpoints, auth } = memberAt(PRIMARY).target
    const address = `${engine.toLowerCase()}://${endpoints.join()}${engine === 'MySQL' ? '?public-key=any' : ''}`
    const common = ['--ssh-config', operated.file(''), '--skip-hosts', '--yes', '--data', operated.dataDirectory]
    const admin = ['--admin-user', 'boss', '--admin-password-file', operated.file('sesame')]
    const setUp = (...words: string[]) => quorate(['cluster', 'setup', ...words, ...common], '').ended
    const login = ['--user', 'quorate', '--password-file', operated.file(auth?.password ?? '')]

    const granted = await setUp(address, 'shop', ...login, ...admin, '--activity')
    expect(granted.stdout, granted.stderr).toMatch(/✓ Activity/)
    if (engine === 'MySQL') return
    await polling()(PRIMARY, ({ activity }) => activity?.lacks?.join() === 'userstat=1')
    expect((await setUp('shop', '--userstat', '--script')).stdout).toContain('userstat)')
    expect(await setUp('shop', ...admin, '--userstat')).toMatchObject({ code: 0 })
  })

  test('a user that connects for each write is a timed writer, and a reader is none', async () => {
    const reader = await logIn(PRIMARY, 'reader')
    const untilFacts = polling(async () => {
      const brief = await logIn(PRIMARY, 'web')
      await brief.query('UPDATE shop.items SET note = SLEEP(0.05)').finally(() => brief.end())
      await reader.query('SELECT * FROM shop.items')
    })
    const facts = await untilFacts(PRIMARY, (each) => clientIn(each)?.timed && each)
    const { count = 0, totalMs = 0 } = clientIn(facts)?.timed ?? {}
    expect(totalMs / count).toBeGreaterThanOrEqual(45)
    expect(clientIn(facts)?.writers).toBe(1)
    expect(clientIn(facts, 'reader')).toMatchObject({ connections: 1, writers: 0 })
    expect(clientIn(facts, 'quorate')).toBeUndefined()
    expect(facts.activity?.lacks).toEqual([])
  })

  test('a long read has its statement without literals', async () => {
    const read = (await logIn(PRIMARY, 'reader')).query("SELECT 'secret', SLEEP(8)")
    const { ageMs, statement } = await polling()(PRIMARY, (each) => clientIn(each, 'reader')?.read)
    expect([ageMs >= 5_000, statement]).toEqual([true, 'SELECT ?, SLEEP(?)'])
    await read
  })

  test.for([
    ['a table', 'LOCK TABLES shop.items READ', 'UNLOCK TABLES'],
    ['a row', 'BEGIN; SELECT * FROM shop.items FOR UPDATE', 'ROLLBACK'],
  ] as const)('a write waits for %s', async ([locked, lock, unlock]) => {
    const holder = await asRoot(PRIMARY, lock)
    const writer = await logIn(PRIMARY, 'web')
    const write = writer.execute("/* cart */ UPDATE shop.items SET note = 'secret' WHERE id = ?", [1])
    // The server goes on with the write of a closed session, which would then wait for the next test's lock.
    onTestFinished(async () => void (await Promise.all([write, holder.query(unlock)])))
    // InnoDB renews its list of transactions only if nobody has read it for 0.1 s.
    const untilFacts = polling(() => holder.query('DO SLEEP(0.15)'))
    // A poll counts the lock waits before it lists the sessions, so the first that sees the write may not count it.
    await untilFacts(PRIMARY, slowWriteIn)
    const facts = await untilFacts(PRIMARY, (each) => slowWriteIn(each) && each)
    expect(clientIn(facts)).toMatchObject({ application: bed.application, writers: 1, active: { lock: 1 } })
    expect(slowWriteIn(facts)).toEqual({
      ageMs: expect.any(Number),
      wait: 'lock',
      statement: '/* ? */ UPDATE shop.items SET note = ? WHERE id = ?',
      table: 'shop.items',
      ...(locked === 'a table' && { isTableLock: true }),
      ...((locked === 'a row' || engine === 'MySQL') && { blocker: expect.objectContaining({ user: 'root' }) }),
    })
  })

  test('a write waits for the standbys', async () => {
    const untilFacts = polling()
    for (const at of bed.members.keys()) await untilFacts(at, () => true)
    const replicas = bed.members.slice(1).map(({ name }) => name)
    for (const name of replicas) bed.servers.pause(name)
    onTestFinished(() => replicas.forEach((name) => bed.servers.resume(name)))
    void (await logIn(PRIMARY, 'web')).query('UPDATE shop.items SET note = UUID()').catch(() => undefined)
    const facts = await untilFacts(PRIMARY, (each) => slowWriteIn(each) && each)
    expect(slowWriteIn(facts)?.wait).toBe('standby')
    expect(facts.activity?.standbyIds).toHaveLength(2)
  })

  test('a replica names the user whose writes it rejects, and not one whose queries are mistyped', async () => {
    const [lost, reader] = [await logIn(REPLICA, 'web'), await logIn(REPLICA, 'reader')]
    const isOver = afterReadings()
    const ofTypos = await polling(repeated(3, () => reader.query('SELEC 1')))(REPLICA, (each) => isOver() && each)
    expect(ofTypos.clients?.failedWrites).toBe(0)

    const untilFacts = polling(
      repeated(3, () => reader.query('SELECT 1').then(() => lost.execute('DELETE FROM shop.items WHERE id = ?', [2]))),
    )
    const facts = await untilFacts(REPLICA, (each) => clientIn(each)?.writers === 1 && each)
    expect(facts.clients?.failedWrites).toBeGreaterThan(0)
    expect(clientIn(facts, 'reader')?.writers).toBe(0)
  })

  test('sessions that a failing init_connect ends count as failed logins', async () => {
    const untilFacts = polling(repeated(3, async () => (await logIn(PRIMARY, 'web')).query('DO 1')))
    await untilFacts(PRIMARY, () => true)
    await asRoot(PRIMARY, "SET GLOBAL init_connect = 'SELECT * FROM shop.missing'")
    onTestFinished(() => asRoot(PRIMARY, "SET GLOBAL init_connect = ''").then(() => undefined))
    await untilFacts(PRIMARY, ({ clients }) =>
      Object.entries(clients?.errors ?? {}).some(
        ([code, count]) => code === 'init_connect' && count > 10 && clients?.kinds?.[code] === 'login',
      ),
    )
  })

  test('a replica that searches a table without a key shows what it applies', async () => {
    const digits = '(VALUES ROW(0), ROW(1), ROW(2), ROW(3), ROW(4), ROW(5), ROW(6), ROW(7), ROW(8), ROW(9))'
    const numbers =
      engine === 'MySQL'
        ? `ROW_NUMBER() OVER () FROM ${[...'abcde'].map((each) => `${digits} ${each}`).join()}`
        : 'seq FROM seq_1_to_100000'
    await asRoot(PRIMARY, `USE shop; CREATE TABLE events (n INT); INSERT INTO events SELECT ${numbers}`)
    // MySQL finds all rows of an event in one scan, so its events have to be many.
    const small = engine === 'MySQL' ? `ALTER TABLE shop.events ADD pad CHAR(255) DEFAULT '${'x'.repeat(255)}';` : ''
    await asRoot(PRIMARY, `${small} DELETE FROM shop.events WHERE n > 80000`)
    const applying = await polling()(
      REPLICA,
      ({ activity }) => /^DELETE/.test(activity?.applying?.statement ?? '') && activity?.applying,
    )
    expect(applying).toEqual(
      engine === 'MySQL'
        ? { statement: 'DELETE', table: 'shop.events' }
        : {
            statement: 'DELETE FROM shop.events WHERE n > ?',
            table: expect.stringMatching(/events$/),
            plan: 'find_row',
          },
    )
  })
})
