/** Routes while the console is cut off or dead. */
import { describe, test } from 'vitest'
import { canRun, deploy, patroni, postgres, sentinel, SENTINEL_PORT, type Site } from '../../bed'
import type { Writer } from '../../integration/engines/support/operations-writer'
import { until } from '../../integration/support/until'

const PATIENCE_MS = 70_000

const untilLeft = (writer: Writer, member: string): Promise<string> =>
  until(`a write elsewhere than on ${member}`, PATIENCE_MS, () => {
    const last = writer.writes.at(-1)?.member
    return last !== member && last
  })

const summaryOf = async ({ quorate }: Site): Promise<string> => (await quorate.cli('status')).stdout

describe.concurrent('a route', () => {
  test.skipIf(!canRun(sentinel))('follows the sentinels while the console is with the minority', async ({ expect }) => {
    await using site = await deploy(sentinel)
    const { bed, db, quorate } = site
    const { routed } = await site.startWriters()
    await bed.drop(['n1', 'console'], ['n2', 'n3'])
    const successor = await untilLeft(routed, 'n1')
    const moved = routed.writes.length
    expect(await db.query('n1', 'role')).toMatch(/^master/)
    expect(await quorate.routedTo()).toEqual([successor])

    // Only the sentinel that names the abandoned primary is left to ask.
    await bed.drop('app', ['n2', 'n3'], { port: SENTINEL_PORT })
    await until('the loss to show', PATIENCE_MS, async () => (await quorate.route()).failover === 'authority-unheard')
    await bed.host('app').run(`kill -USR2 ${(await quorate.route()).proxy?.pid}`)
    const reloaded = routed.writes.length
    await until('further writes', PATIENCE_MS, () => routed.writes.length > reloaded + 100)
    expect(new Set(routed.writes.slice(moved).map(({ member }) => member))).toEqual(new Set([successor]))
  })

  for (const engine of [sentinel, patroni])
    test.skipIf(!canRun(engine))(`follows ${engine.name} without a console`, async ({ expect }) => {
      await using site = await deploy(engine)
      const writers = await site.startWriters()
      await site.quorate.host.kill('quorate')
      await site.bed.host('n1').kill()
      const successor = await untilLeft(writers.direct, 'n1')
      expect(await untilLeft(writers.routed, 'n1')).toBe(successor)
      const { routed, direct } = await writers.finish(successor)
      expect(routed.longestPauseMs).toBeLessThan(direct.longestPauseMs + 2_000)
    })

  test.skipIf(!canRun(postgres))('that is lost after the conditions pauses nothing', async ({ expect }) => {
    await using site = await deploy(postgres)
    const { bed, db, quorate } = site
    const writers = await site.startWriters()
    const plan = await quorate.readyPlan('switchover')
    const stepId = plan.steps.find(({ id }) => id.startsWith('routes.hold'))?.id ?? ''
    quorate.atStep({ phase: 'before', stepId }, () => bed.drop('console', 'app'))
    expect([(await quorate.apply(plan)).run.state, await db.primary()]).toEqual(['rolled-back', 'n1'])
    await writers.routed.untilWriting()
  })

  test.skipIf(!canRun(postgres))('is not left behind unnoticed by a switchover', async ({ expect }) => {
    await using site = await deploy(postgres)
    const { bed, db, quorate } = site
    const writers = await site.startWriters()
    const first = await quorate.readyPlan('switchover', '--to', db.endpoint('n2'))
    expect.soft(first.warnings.join()).not.toMatch(/must discover/)
    const { run } = await quorate.apply(first)
    await untilLeft(writers.routed, 'n1')
    // The writer's own pace and reconnection are no part of the pause.
    const { longestPauseMs } = (await writers.finish('n2')).routed
    expect.soft(run.pausedForMs).toBeGreaterThan(longestPauseMs - 300)
    expect.soft(run.pausedAtLeastMs ?? 0).toBeLessThanOrEqual(longestPauseMs)

    await bed.drop('console', 'app')
    await until('the proxy to be unknown', PATIENCE_MS, async () => (await quorate.route()).state === 'unknown')
    const back = ['switchover', '--to', db.endpoint('n1')]
    const { plan } = await quorate.cli('plan', 'db', ...back)
    expect(plan.conditions.filter(({ status }) => status !== 'met')).toMatchObject([{ code: 'routes-movable' }])
    expect.soft(await summaryOf(site)).toMatch(/(Writes go on|Idle).*The state of the route db-primary is unknown/)

    const waived = await quorate.apply(await quorate.readyPlan(...back, '--waive', 'routes-movable'))
    expect([waived.code, waived.run.state, waived.run.pausedForMs]).toEqual([8, 'failed', null])
    expect(await summaryOf(site)).toContain('The route db-primary still points to')
    expect(JSON.stringify(await quorate.alerts())).toContain('route-down')
    await bed.heal()
    await until('the route to follow', PATIENCE_MS, async () => (await quorate.routedTo()).join() === 'n1')
    await until('the summary to recover', PATIENCE_MS, async () => !(await summaryOf(site)).includes('db-primary'))
  })
})
