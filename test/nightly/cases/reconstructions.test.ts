/** Routine work before a first attach, or while no console runs, must not be reconstructed as a failure. */
import { mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { test } from 'vitest'
import type { Incident } from '#contract/incidents'
import { canRun, MEMBERS, postgres, type Site } from '../../bed'
import { deployForCauses, prepare } from '../../bed/causes/prepare'
import { FOLDERS, STREAMING } from '../../bed/engines/postgres'
import { REPAIRABLE } from '../../bed/engines/repairable'

const RESULTS = 'test-results/reconstructions'
const COLLECTED_LOG = `${FOLDERS.pgdata}/log/postgresql.log`

/** Starts the console, and resolves to what it reconstructs. */
async function caughtUp({ quorate }: Site, name: string): Promise<Incident[]> {
  const clusterId = await quorate.clusterId()
  await quorate.call('incidents.catchUp', { clusterId })
  const all = await quorate.call('incidents.list', { clusterId, fromMs: 0, toMs: null, limit: 20 })
  mkdirSync(RESULTS, { recursive: true })
  writeFileSync(`${RESULTS}/${name}.json`, JSON.stringify(all))
  return all.filter((each) => each.reconstructed)
}

async function attachAnew({ quorate }: Site): Promise<void> {
  await quorate.host.stop('quorate')
  rmSync(quorate.dataDirectory, { recursive: true })
  await quorate.start()
}

async function cloneThird({ bed, db }: Site, source: string): Promise<void> {
  const host = bed.host('n3')
  await host.stop(postgres.service)
  await host.run(`rm -rf pg; ${FOLDERS.binDir}/pg_basebackup -h ${source} -U postgres -D pg -R -c fast
    echo "cluster_name = 'n3'" >>pg/postgresql.auto.conf; echo "primary_slot_name = ''" >>pg/postgresql.auto.conf
    chown -R postgres: pg`)
  await host.start(postgres.service)
  await db.until(source, STREAMING, /2/)
}

async function switchOver({ bed, db }: Site): Promise<void> {
  const host = bed.host('n1')
  await host.stop(postgres.service)
  await db.query('n2', 'select pg_promote()')
  await host.run(`touch pg/standby.signal
    echo "primary_conninfo = 'host=n2 user=postgres'" >>pg/postgresql.auto.conf`)
  await host.start(postgres.service)
  await db.until('n2', STREAMING, /1/)
}

test.runIf(canRun(postgres)).concurrent('a clone’s copy of a log shows no crash or failover', async ({ expect }) => {
  await using site = await deployForCauses(postgres, ['logging_collector = on', "log_filename = 'postgresql.log'"])
  const { bed, db } = site
  const members = MEMBERS.flatMap((host) =>
    db.namesOf(host).map((name) => [name, { service: { ...site.serviceOf(host), logFiles: [COLLECTED_LOG] } }]),
  )
  const clusters = [{ ...site.declaration(), members: Object.fromEntries(members) }]
  await cloneThird(site, 'n1')
  const config = { clusters, rules: { 'host-cpu': { enabled: false } } }
  await site.startConsoles(['console'], { hasRoute: false, config })
  expect.soft(await caughtUp(site, 'cloned')).toEqual([])

  await site.quorate.host.stop('quorate')
  await switchOver(site)
  await cloneThird(site, 'n2')
  for (const name of MEMBERS) writeFileSync(`${RESULTS}/${name}.log`, await bed.host(name).run(`cat ${COLLECTED_LOG}`))
  await attachAnew(site)
  expect.soft(await caughtUp(site, 'switched')).toEqual([])
  const brought = await site.quorate.cli(
    'diagnose',
    '--logs',
    ...MEMBERS.map((name) => `${process.cwd()}/${RESULTS}/${name}.log`),
  )
  expect.soft(JSON.stringify(brought.json)).not.toMatch(/(from|to) n3|n3 went down/)

  await bed.host('n2').run(`rm ${COLLECTED_LOG}`)
  await attachAnew(site)
  for (const { judgement } of await caughtUp(site, 'without-source'))
    expect.soft(JSON.stringify(judgement.title)).not.toContain('n3')
})

test.runIf(canRun(REPAIRABLE.etcd)).concurrent('a restart of all members is a restart', async ({ expect }) => {
  await using site = await prepare(REPAIRABLE.etcd)
  const { quorate, db } = site
  await caughtUp(site, 'fresh')
  await quorate.host.stop('quorate')
  const writer = await site.startWriter()
  await Promise.all(db.hosts.map((host) => host.stop('etcd')))
  await Promise.all(db.hosts.map((host) => host.start('etcd')))
  await writer.untilWriting()
  const { longestPauseMs } = await writer.finish()
  for (const host of db.hosts) writeFileSync(`${RESULTS}/etcd.${host.name}.log`, host.log('etcd'))
  const downtime = {
    atLeastMs: expect.toSatisfy((forMs: number) => forMs <= longestPauseMs),
    atMostMs: expect.toSatisfy((forMs: number) => forMs >= longestPauseMs),
  }
  const restart = { judgement: { title: { key: 'title.colon' }, cause: { kind: 'stopped' }, writes: { downtime } } }
  await quorate.start()
  expect.soft(await caughtUp(site, 'closed')).toMatchObject([restart])
  await attachAnew(site)
  const found = await caughtUp(site, 'unattached')
  expect.soft(found).toMatchObject([restart])
  expect.soft(JSON.stringify(found)).not.toMatch(/start-failed|title\.failover/)
})
