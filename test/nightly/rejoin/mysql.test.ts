import { expect, test } from 'vitest'
import { canRun, deploy, MEMBERS } from '../../bed'
import { REPAIRABLE } from '../../bed/engines/repairable'
import { expectWhole, performOnce, REPAIR_LAYOUT } from '../../bed/rejoin'
import { blockersOf, outputOf } from '../../integration/engines/support/operations'
import { describeRejoin } from './binary-logs'

describeRejoin(REPAIRABLE.mysql)

/** The second is MariaDB's. */
const REMOVE_DECODER = 'rm /run/bin/mysqlbinlog; ! found=$(command -v mysqlbinlog) || mount --bind /dev/null "$found"'

test.runIf(canRun(REPAIRABLE.mysql))(
  'without mysqlbinlog, lost writes are counted and their logs saved',
  async () => {
    await using site = await deploy(REPAIRABLE.mysql, REPAIR_LAYOUT)
    const { db, bed, quorate } = site
    const writer = await site.startWriter()
    const errant = (key: string): string => `INSERT INTO shop.written VALUES ('${key}')`
    await db.query('n3', `SET GLOBAL read_only = 0; ${errant('errant')}; FLUSH LOCAL BINARY LOGS; ${errant('stray')}`)
    for (const member of MEMBERS) await bed.host(member).run(REMOVE_DECODER)

    await bed.host('n2').kill(db.engine.service)
    expect((await performOnce(site, 'rejoin', db.endpoint('n2'))).summary).toContain('has not diverged')

    await bed.host('n3').kill(db.engine.service)
    const { plan } = await quorate.plan('rejoin', db.endpoint('n3'))
    expect(plan?.summary).toContain('2 transactions')
    expect(plan?.warnings.join()).toContain('mysqlbinlog')
    const { savedWrites } = await performOnce(site, 'rejoin', db.endpoint('n3'))
    expect(savedWrites?.state).toBe('saved')
    expect(await bed.host('n3').run(`cat ${savedWrites?.path}/log.0* | grep -aoE 'errant|stray'`)).toMatch(
      /errant\s+stray/,
    )
    await expectWhole(site, { writer, lost: [] })

    await bed.host('n1').kill(db.engine.service)
    await quorate.attachAfresh()
    const start = await quorate.plan('start', db.endpoint('n1'))
    expect(outputOf(start)).not.toContain('mysqlbinlog')
    expect(start.plan && blockersOf(start.plan)).toEqual([])
  },
  600_000,
)
