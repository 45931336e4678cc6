/** A new primary that fails before any standby follows it, so that the next one forks from the timeline before. */
import { describe, test } from 'vitest'
import { canRun, deploy, patroni, PATIENCE_MS } from '../../bed'
import { PACE } from '../../bed/nemesis/pace'
import { pagesOf } from '../../bed/pages'
import { until } from '../../integration/support/until'

describe.skipIf(!canRun(patroni)).concurrent('a successor that fails in a switchover', { timeout: 300_000 }, () => {
  test.for([1, 15, 40])('after %d writes leaves no loss unmentioned', async (count, { expect }) => {
    await using site = await deploy(patroni, { hasPager: true })
    const { bed, db, quorate } = site
    const writer = await site.startWriter(undefined, PACE)
    const plan = await quorate.readyPlan('switchover', '--to', db.endpoint('n2'))
    await bed.reject(['n1', 'n3'], ['n2'], { port: patroni.port })
    const applied = quorate.apply(plan)
    const writesOnN2 = () => writer.writes.filter(({ member }) => member === 'n2').length
    await until('writes on n2', PATIENCE_MS, () => writesOnN2() >= count)
    await bed.host('n2').kill()
    expect(JSON.stringify((await applied).run?.failure)).toContain('Writes that n2 accepted may be missing.')
    await until('writes on another member', PATIENCE_MS, () => writer.writes.at(-1)?.member !== 'n2')
    await writer.stop()
    expect(writer.report(new Set(await db.keysOn(await db.primary()))).lost).toBe(writesOnN2())

    const findings = await until('a finding', PATIENCE_MS, async () => {
      const { incidents } = (await quorate.cli('incidents')).json
      const all = incidents.flatMap(({ lostWrites = [] }) => lostWrites)
      return all.length > 0 && all
    })
    // A shorter term may fall between two polls.
    const verdict = count < 40 ? expect.stringMatching(/^(lost|unknown)$/) : 'lost'
    expect(findings).toMatchObject([{ formerPrimaryId: 'n2', verdict }])
    if (findings[0].verdict === 'lost')
      await until('the page', PATIENCE_MS, () => pagesOf(bed, 0).some(({ rule }) => rule === 'data-lost'))
  })
})
