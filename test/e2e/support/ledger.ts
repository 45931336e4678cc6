/** A real PostgreSQL that is attached as `ledger`, and the faults that stories give it. */
import { writeFileSync } from 'node:fs'
import path from 'node:path'
import pg from 'pg'
import { serviceFlags, startHostCommands } from '../../integration/engines/support/host-commands'
import { PostgresCluster } from '../../integration/engines/support/postgres'
import { command } from './command'
import { expect, type Quorate } from './fixtures'
import { startSshHost } from './ssh-host'
import { openCluster, sentence, WRITABLE } from './story'

/** p1 leads and p2 follows asynchronously. Operations are allowed, and `hosted` has host access, on db1. */
export async function withLedger(
  quorate: Quorate,
  hosted: 'p1' | 'p2',
  story: (db: PostgresCluster) => Promise<void>,
): Promise<void> {
  const db = await PostgresCluster.start({ isSynchronous: false, standbys: 1 })
  const hosts = await startHostCommands(db.servers, 'SIGINT')
  // The user of these tests may have no login shell, which sshd needs.
  const ssh = await startSshHost('')
  try {
    const [sshConfig, password] = [path.join(ssh.home, 'config'), path.join(quorate.dataDirectory, 'password')]
    writeFileSync(sshConfig, `StrictHostKeyChecking accept-new\nInclude ${ssh.config}\n`)
    writeFileSync(password, 'trusted', { mode: 0o600 })
    const address = `postgres://${db.target().endpoints.join()}`
    const service = serviceFlags({ ...hosts.serviceOf(hosted), host: 'deploy@db1', sshConfig })
    const log = path.join(db.servers.directory, `${hosted}.log`)
    await command(quorate, 'cluster', 'attach', address, 'ledger', '--user', 'postgres', '--password-file', password)
    await command(quorate, 'cluster', 'mode', 'ledger', 'operate')
    await command(quorate, 'cluster', 'service', 'ledger', hosted, ...service, '--log-file', log)
    await openCluster(quorate.page, 'ledger')
    await expect(sentence(quorate.page)).toHaveText(WRITABLE)
    await story(db)
  } finally {
    await Promise.all([db.close(), hosts.close(), ssh.close()])
  }
}

/** Kills p1 with three commits that p2 lacks. */
export async function killWithUnsentCommits(db: PostgresCluster): Promise<void> {
  await db.set('p2', { primary_slot_name: 'missing' })
  await db.untilTrue('p1', `count(*) = 0 from pg_stat_replication where state = 'streaming'`)
  await db.sql('p1', ...['a', 'b', 'c'].map((note) => `insert into notes values ('${note}')`))
  await db.servers.kill('p1')
}

/** Three writes wait for a migration, which waits for an idle report. `writes` settles once they are through. */
export async function queueBehindLock(db: PostgresCluster): Promise<{ writes: Promise<unknown[]> }> {
  async function send(application: string, statement: string): Promise<unknown> {
    const client = new pg.Client(`postgres://app:app@${db.endpoint('p1')}/postgres?application_name=${application}`)
    await client.on('error', () => undefined).connect()
    return client.query(statement).catch(String)
  }
  await db.sql('p1', `create role app login password 'app'; alter table notes owner to app`)
  await send('daily-report', `begin; select * from notes where text = 'hunter2'`)
  void send('migration', 'alter table notes add more int')
  await db.untilTrue('p1', 'exists (select from pg_locks where not granted)')
  return { writes: Promise.all([1, 2, 3].map(() => send('shop-api', `insert into notes values ('hunter2')`))) }
}
