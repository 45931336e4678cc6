import { describe, test } from 'vitest'
import { canRun, deploy } from '../../bed'
import { REPAIRABLE } from '../../bed/engines/repairable'
import { expectSaved, expectWhole, loseWrites, performOnce, REPAIR_LAYOUT } from '../../bed/rejoin'
import { outputOf } from '../../integration/engines/support/operations'

const { sentinel } = REPAIRABLE

describe.runIf(canRun(sentinel)).concurrent('redis', () => {
  test('under Sentinel, a former primary is saved, and starts as a replica', async ({ expect }) => {
    await using site = await deploy(sentinel, REPAIR_LAYOUT)
    const [{ db, quorate }, n1] = [site, site.db.endpoint('n1')]
    // Only what a poll has seen can be counted. A plan polls.
    const heal = await site.bed.reject(['n2', 'n3'], 'n1', { port: sentinel.port })
    await db.query('n1', 'set seen 1')
    await quorate.call('operations.plan', {
      clusterId: await quorate.clusterId(),
      verb: 'rejoin',
      input: { member: n1 },
      waive: [],
    })
    const loss = await loseWrites(site)
    await heal()
    expect.soft(outputOf(await quorate.plan('start', n1))).toMatch(/second primary[^]*rejoin/)
    let atStart = ''
    quorate.atStep({ phase: 'after', stepId: 'start' }, async () => (atStart = await db.query('n1', 'role')))
    const { savedWrites } = await performOnce(site, 'rejoin', n1)
    expect(atStart).toMatch(/^slave/)
    expect.soft(savedWrites).toMatchObject({ unit: 'bytes', isLowerBound: true })
    await expectSaved(site, loss, savedWrites?.path, 'cat appendonlydir/*')

    expect((await performOnce(site, 'rejoin', n1, '--rebuild')).results.join()).toContain('rm -r')
    await site.bed.host('n1').stop(sentinel.service)
    await performOnce(site, 'start', n1)
    await expectWhole(site, loss)
  })

  test('a second primary that runs has its memory saved', async ({ expect }) => {
    await using site = await deploy(sentinel, { ...REPAIR_LAYOUT, settings: () => ['appendonly no'] })
    const { db } = site
    const writer = await site.startWriter()
    // The sentinels would be quicker.
    await db.query('n3', 'replicaof no one')
    await db.query('n3', 'acl setuser default -slaveof -replicaof')
    await db.query('n3', 'set only-here 1')
    const { savedWrites } = await performOnce(site, 'rejoin', db.endpoint('n3'))
    expect(await site.bed.host('n3').run(`cat ${savedWrites?.path}/dump.rdb`)).toContain('only-here')
    expect(savedWrites?.count).toBeGreaterThan(0)
    expect(await db.query('n3', 'exists only-here')).toBe('0')
    await expectWhole(site, { writer, lost: [] })
  })
})
