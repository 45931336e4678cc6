import path from 'node:path'
import { describe, test } from 'vitest'
import { canRun, deploy } from '../../bed'
import { REPAIRABLE } from '../../bed/engines/repairable'
import { expectWhole, performOnce, REPAIR_LAYOUT } from '../../bed/rejoin'
import { blockersOf, outputOf } from '../../integration/engines/support/operations'
import { programsOf } from '../../integration/engines/support/versions'
import { addRows, PAUSE_MS_MAX, testConfinement, untilCopying } from './copies'

const { mysql } = REPAIRABLE

/** A keyring is configured beside the programs, so the host gets a view of them that is its own. */
const addKeyring = (prefix: string): string => `mkdir upper work
mount -t overlay -o lowerdir=${prefix},upperdir=/run/data/upper,workdir=/run/data/work none ${prefix}
echo '{ "components": "file://component_keyring_file" }' >${prefix}/bin/mysqld.my
echo '{ "path": "/run/data/keyring", "read_only": false }' >${prefix}/lib/plugin/component_keyring_file.cnf`

describe.runIf(canRun(mysql)).concurrent('mysql', () => {
  test('a clone refuses encryption, stalls no write, and leaves the member what was its own', async ({ expect }) => {
    await using site = await deploy(mysql, REPAIR_LAYOUT)
    const [{ db, quorate }, leader] = [site, site.bed.host('n1')]
    const rebuild = ['rejoin', db.endpoint('n3'), '--rebuild']
    await leader.stop(mysql.service)
    await leader.run(addKeyring(path.dirname(programsOf('mysql-server') ?? '')))
    await leader.start(mysql.service)
    await db.until('n1', 'SET GLOBAL read_only = 0; SELECT 1', /1/)
    await db.until('n3', 'SHOW REPLICA STATUS', /^Waiting for source/)
    await db.query('n1', "SET sql_log_bin = 0; CREATE TABLE shop.sealed (id INT) ENCRYPTION = 'Y'")
    const refused = await quorate.plan(...rebuild)
    expect.soft(refused.plan ? blockersOf(refused.plan) : outputOf(refused)).toEqual(['copy-complete: not-met'])
    await db.query('n1', 'SET sql_log_bin = 0; DROP TABLE shop.sealed')

    await addRows(site, 10)
    await db.query(
      'n3',
      'SET PERSIST max_connections = 77; STOP REPLICA; CHANGE REPLICATION SOURCE TO SOURCE_DELAY = 3600; START REPLICA',
    )
    await site.bed.host('n3').run('mount --bind db db')
    const writer = await site.startWriter()
    const despiteDelay = [...rebuild, '--waive', 'keeps-intent']
    const applying = quorate.apply(await quorate.readyPlan(...despiteDelay, '--max-rate', '3M'))
    await untilCopying(site, applying, 'quorate-clone/ibdata1')
    await db.query('n1', 'ALTER TABLE shop.written ADD note INT INVISIBLE, ALGORITHM = COPY')
    const { code, run } = await applying
    // The clone may have given way. The member's delay is then that which the console has last heard.
    if (code !== 0) {
      expect(run?.failure?.message).toMatch(/gave way|Writes on .* stalled/)
      await performOnce(site, ...despiteDelay)
    }
    expect.soft(await db.query('n3', 'SELECT @@max_connections')).toBe('77')
    expect.soft(await db.query('n3', 'SHOW REPLICA STATUS')).toContain('\t3600\t')
    await db.query('n3', 'STOP REPLICA; CHANGE REPLICATION SOURCE TO SOURCE_DELAY = 0; START REPLICA')
    await expectWhole(site, { writer, lost: [] })
    expect(writer.report(new Set()).longestPauseMs).toBeLessThan(PAUSE_MS_MAX)
  }, 600_000)

  testConfinement(mysql)
})
