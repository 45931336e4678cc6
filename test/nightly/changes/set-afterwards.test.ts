/** A plan is judged by the cluster that it leaves: when it is made, when it is applied, and at each turn. */
import { describe, expect, it } from 'vitest'
import { withoutCommands } from '#contract/operation-settings'
import { canRun, deploy, postgres, type Site } from '../../bed'
import { apply, change, everywhere, LAYOUT, obstacles, planOf, shown } from './settings'

async function alter({ db }: Site, member: string, name: string, value: string, expected = value): Promise<void> {
  await db.query(member, `alter system set ${name} = '${value}'`)
  await db.query(member, 'select pg_reload_conf()')
  await db.until(member, `show ${name}`, new RegExp(`^${RegExp.escape(expected)}$`))
}

describe.runIf(canRun(postgres))('set on PostgreSQL, judged afterwards', () => {
  it('refuses what would stop writes, reverts what does, and restores a weaker level', async () => {
    await using site = await deploy(postgres, LAYOUT)
    const { db, quorate } = site
    await alter(site, 'n1', 'synchronous_standby_names', 'FIRST 1 (n2, n3)')
    await alter(site, 'n2', 'recovery_min_apply_delay', '1h')
    const writer = await site.startWriter()
    expect(await obstacles(site, 'synchronous_commit=remote_apply')).toMatch(/writes-go-on.*recovery_min_apply_delay/)
    await alter(site, 'n2', 'recovery_min_apply_delay', '0')

    // Replay stops after the last check.
    const hanging = await planOf(site, 'synchronous_commit=remote_apply')
    const last = hanging.steps.findLast(({ id }) => id.endsWith('alter-system'))
    quorate.atStep({ phase: 'before', stepId: last?.id ?? '' }, () => db.query('n2', 'select pg_wal_replay_pause()'))
    expect((await apply(site, hanging)).state).toBe('rolled-back')
    expect(await shown(site, 'synchronous_commit')).toEqual(everywhere('on'))
    await db.query('n1', 'create table after_the_revert ()')
    await db.query('n2', 'select pg_wal_replay_resume()')
    await writer.untilWriting()

    const stricter = await change(site, 'synchronous_commit=remote_apply')
    expect(stricter.plan.undo.en).toContain('set synchronous_commit=on')
    expect(await obstacles(site, 'synchronous_commit=local')).toMatch(/weaker/)
    await change(site, 'synchronous_commit=on')
    await writer.untilWriting()
    expect(await writer.finish()).toMatchObject({ lost: 0 })
  })

  it('after restarts, reverts the values that need none', async () => {
    await using site = await deploy(postgres, LAYOUT)
    const { db, quorate } = site
    const writer = await site.startWriter()
    const plan = await planOf(site, 'synchronous_commit=remote_apply', 'shared_buffers=32MB')
    quorate.atStep({ phase: 'after', stepId: plan.steps.at(-2)?.id ?? '' }, async () => {
      await db.query('n1', 'select pg_wal_replay_pause()')
      await alter(site, await db.primary(), 'synchronous_standby_names', 'n1')
    })
    expect((await apply(site, plan)).failure?.message.en).toMatch(/synchronous_commit were restored/)
    expect(await shown(site, 'synchronous_commit')).toEqual(everywhere('on'))
    expect(await shown(site, 'shared_buffers')).toEqual(everywhere('32MB'))
    await db.query(await db.primary(), 'create table after_the_revert ()')
    await db.query('n1', 'select pg_wal_replay_resume()')
    expect(await writer.finish()).toMatchObject({ lost: 0 })
  })

  it('reads the memory of a host that has no commands, and waives nothing by itself', async () => {
    await using site = await deploy(postgres, { ...LAYOUT, isDeclared: false })
    const clusterId = await site.quorate.clusterId()
    const conditionOf = async () => {
      const input = { settings: [{ name: 'work_mem', value: '1TB' }] }
      const reply = await site.quorate.call('operations.plan', { clusterId, verb: 'set', input, waive: [] })
      if ('refusal' in reply) throw new Error(reply.refusal.message.en)
      const { conditions, canApply } = reply.plan
      return { canApply, ...conditions.find(({ code }) => code === 'session-memory') }
    }
    const { services } = await site.quorate.call('operations.settings', { clusterId })
    for (const [nodeId, service] of Object.entries(services))
      await site.quorate.call('operations.setService', { clusterId, nodeId, service: withoutCommands(service) })
    expect(await conditionOf()).toMatchObject({ status: 'not-met', canApply: false })
    for (const nodeId of Object.keys(services))
      await site.quorate.call('operations.setService', { clusterId, nodeId, service: null })
    expect(await conditionOf()).toMatchObject({ status: 'unknown', isWaived: false, onlyWarns: true })
  })

  it('asks its limits again when the plan is applied, and before each turn', async () => {
    await using site = await deploy(postgres, LAYOUT)
    const { db, quorate } = site
    const holding = (count: number, work: () => Promise<unknown>): Promise<unknown> =>
      count === 0 ? work() : db.inSession('n1', {}, (query) => query('select 1').then(() => holding(count - 1, work)))
    const { id } = await planOf(site, 'max_connections=30')
    await holding(25, async () => {
      const reply = await quorate.call('operations.apply', { id })
      expect(reply).toMatchObject({ refusal: { message: { en: expect.stringMatching(/at least/) } } })
    })

    const plan = await planOf(site, 'synchronous_commit=remote_apply', 'autovacuum_naptime=24d')
    expect(plan.warnings.map(({ en }) => en).join()).toMatch(/autovacuum_naptime.*34560/)
    quorate.atStep({ phase: 'after', stepId: plan.steps[1]?.id ?? '' }, async () => {
      await alter(site, 'n2', 'recovery_min_apply_delay', '1h')
      await alter(site, 'n1', 'synchronous_standby_names', 'n2')
    })
    const run = await apply(site, plan)
    expect([run.state, run.failure?.message.en]).toEqual(['rolled-back', expect.stringMatching(/apply_delay/)])
    expect(await shown(site, 'synchronous_commit')).toEqual(everywhere('on'))
  })
})
