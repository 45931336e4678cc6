/** An incident's title, cause and step fit the cluster as it is now. */
import { describe, test } from 'vitest'
import type { Incident } from '#contract/incidents'
import { formatInEnglish } from '#console/engines/messages'
import { canRun, CLUSTER, deploy, mariadb, postgres, type Site } from '../../bed'
import { incidentsOf } from '../../bed/causes/steps'
import { describeIncidents } from '../../bed/causes/verdict'
import { PASSWORD } from '../../bed/engine'
import { REPAIRABLE } from '../../bed/engines/repairable'
import { outputOf } from '../../integration/engines/support/operations'
import { until } from '../../integration/support/until'

const { sentinel } = REPAIRABLE
const WAIT_MS = 60_000
const POLL = { timeout: WAIT_MS, interval: 1_000 }

const untilIncident = (site: Site, holds: (incident: Incident) => boolean): Promise<Incident> =>
  until(
    'the incident',
    WAIT_MS,
    async () => (await incidentsOf(site)).find(holds),
    async () => describeIncidents(await incidentsOf(site)),
  )

describe.concurrent('the present state', { timeout: 200_000 }, () => {
  test.runIf(canRun(mariadb))(
    'a dump that pauses a replica raises an alert only if the pause outlasts it',
    async ({ expect }) => {
      await using site = await deploy(mariadb, { hasRoute: false })
      const { bed, db, quorate } = site
      await db.query('n1', "INSERT INTO shop.bulk SELECT seq, REPEAT('x', 100000) FROM shop.seq_1_to_200")
      await db.until('n3', 'SELECT COUNT(*) FROM shop.bulk', /200/)
      await site.startWriter()
      const dump = `MYSQL_PWD=${PASSWORD} mariadb-dump -h n3 -u root --single-transaction --dump-slave=2 shop`
      await bed.host('app').run(`(${dump} | sleep 300) >/dev/null 2>&1 &`)
      const dumping = "FROM information_schema.PROCESSLIST WHERE INFO LIKE 'SELECT /%'"
      await db.until('n3', `SELECT COUNT(*) ${dumping}`, /1/)
      await db.query(
        'n1',
        Array.from({ length: 1_100 }, (_, at) => `INSERT INTO shop.bulk VALUES ('more${at}', '')`).join(';'),
      )
      await expect.poll(() => db.query('n3', `SELECT TIME > 35 ${dumping}`), POLL).toBe('1')
      const summary = outputOf(await quorate.cli('observe', CLUSTER))
      expect.soft(summary).toMatch(/dump\s+runs\s+\(session\s+\d+,\s+root@/)
      expect.soft(describeIncidents(await incidentsOf(site))).toBe('')

      await bed.host('app').kill('mariadb-dump')
      const { judgement } = await untilIncident(site, (each) => each.judgement.cause?.kind === 'mariadb.sql-stopped')
      expect(judgement.nextStep?.code).toBe('resume-replication')
    },
  )

  test.runIf(canRun(postgres))(
    'standbys that stay paused come before the restart of their primary',
    async ({ expect }) => {
      await using site = await deploy(postgres, { hasRoute: false })
      const { bed, db } = site
      await db.query('n1', 'ALTER SYSTEM SET max_connections = 300')
      await bed.host('n1').stop(postgres.service)
      await untilIncident(site, ({ cause }) => cause === 'refused')
      await bed.host('n1').start(postgres.service)
      const { judgement, isRecovering } = await untilIncident(
        site,
        (each) => each.judgement.cause?.kind === 'setting-too-low',
      )
      expect(formatInEnglish(judgement.title)).not.toContain('down')
      expect(formatInEnglish(judgement.nextStep.sentence)).toMatch(/^Raise the/)
      expect(isRecovering).toBeUndefined()
    },
  )

  test.runIf(canRun(sentinel))('a former primary that cannot log in is not recovering', async ({ expect }) => {
    const settings = (member: string) => (member === 'n1' ? ['masterauth ""'] : [])
    await using site = await deploy(sentinel, { hasRoute: false, settings })
    await site.bed.host('n1').stop(sentinel.service)
    await untilIncident(site, ({ lostWrites }) => lostWrites !== undefined)
    await site.bed.host('n1').start(sentinel.service)
    const { judgement, isRecovering, what } = await untilIncident(
      site,
      (each) => each.judgement.nextStep?.code === 'correct-login',
    )
    expect(judgement.toRepair).toMatchObject([{ state: 'not-replicating' }])
    expect(isRecovering).toBeUndefined()
    expect(formatInEnglish(judgement.nextStep.sentence)).toContain('masterauth')
    expect(what.map(formatInEnglish).join(' ')).not.toMatch(/lost writes (are|have)/)
  })
})
