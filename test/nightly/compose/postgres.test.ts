import { describe, test } from 'vitest'
import { canRunDocker, PGDATA, postgresStack } from '#test/bed/docker'
import { LONG, Story } from './story'

describe.runIf(canRunDocker()).concurrent('PostgreSQL in Compose', LONG, () => {
  test('a partition and a kill: the repair saves the lost writes, and survives new addresses', async (context) => {
    const story = await Story.begin(context, 'pg-kill', 'desktop', postgresStack({ restart: 'always' }))
    const { project } = story
    for (const standby of ['pg2', 'pg3']) {
      await project.query(standby, `alter system set wal_receiver_timeout = '10s'`)
      await project.query(standby, 'select pg_reload_conf()')
    }
    const writer = await project.startWriter()
    const unreplicated = await story.divergeAndKill('pg1', writer)
    // The incident advises a start, which would lose nothing. This operator fails over instead.
    await story.perform('failover', { acceptLoss: true })
    await story.docker.host.run(`docker cp pg-kill-pg1-1:${PGDATA}/standby.signal .`)
    const primary = await project.primary()
    const rejoin = await story.follow('rejoin')
    await story.expectSaved(rejoin, 'pg1', unreplicated)

    await project.compose('stop')
    for (const service of ['pg3', 'pg2', 'pg1']) await project.up(`--force-recreate ${service}`)
    await story.untilHealthy()
    for (const standby of project.stack.members.filter((member) => member !== primary))
      context.expect(await project.query(standby, 'show primary_conninfo')).toMatch(new RegExp(`host='?${primary}`))
    await story.expectAllWrites(writer, unreplicated)
  })

  test('planned work: a switchover, a restart, and the rebuild of an emptied volume', async (context) => {
    const story = await Story.begin(context, 'pg-planned', 'linux', postgresStack({ published: 'first' }))
    const { project, docker } = story
    const writer = await project.startWriter()
    const member = await story.idOf('pg1')
    await story.perform('switchover', { to: await story.idOf('pg2'), maxPauseMs: 30_000 })
    const { plan } = await story.perform('restart', { member: await story.idOf('pg3') })
    context.expect.soft(JSON.stringify(plan.warnings)).not.toContain('shared_buffers')
    await story.perform('stop', { member })
    await docker.host.run(
      `docker run --rm --network none --volumes-from pg-planned-pg1-1 shared find ${PGDATA} -mindepth 1 -delete`,
    )
    context.expect(await story.obstacles('start', { member })).toMatch(/incomplete|holds no database/)
    await story.perform('rejoin', { member })
    await story.recreateAll()
    await story.expectAllWrites(writer)
    context.expect(await project.primary()).toBe('pg2')
    const temporary = () => docker.host.run('docker ps -aqf label=dev.quorate.temporary')
    await context.expect.poll(temporary, { timeout: 60_000, interval: 1_000 }).toBe('')
  })

  test('settings: a change survives a recreation, and one on the command line is refused, as is add', async (context) => {
    const story = await Story.begin(context, 'pg-set', 'linux', postgresStack())
    const writer = await story.project.startWriter()
    const refusal = await story.obstacles('set', { settings: [{ name: 'shared_buffers', value: '16MB' }] })
    context.expect(refusal).toContain('command line')
    const addition = await story.plan('add', { address: 'pg4' })
    context.expect
      .soft('refusal' in addition && addition.refusal.advice?.en)
      .toMatch(/In the Compose file.*pg_basebackup -h pg1 .*compose up/)
    const settings = [
      { name: 'work_mem', value: '8MB' },
      { name: 'max_connections', value: '120' },
    ]
    await story.perform('set', { settings, maxPauseMs: 30_000 })
    await story.recreateAll()
    for (const member of story.project.stack.members)
      for (const { name, value } of settings)
        context.expect(await story.project.query(member, `show ${name}`)).toBe(value)
    await story.expectAllWrites(writer)
  })

  test('a standby that repeats its base backup does not return from a restart, and is not to be started', async (context) => {
    const stack = postgresStack()
    const [shell = '', flag = '', guarded = ''] = stack.services['pg3']?.command ?? []
    Object.assign(stack.services['pg3'] ?? {}, { command: [shell, flag, guarded.replace(/^(if .*|fi)\n/gm, '')] })
    const story = await Story.begin(context, 'pg-copy', 'linux', stack)
    const sinceMs = Date.now()
    await story.project.docker('restart', 'pg3')
    const { nextStep } = await story.untilJudged('no server', sinceMs, ({ cause }) => cause?.kind === 'no-server')
    context.expect(nextStep?.code).toBe('guard-copy')
    context.expect(nextStep?.sentence.parameters['command']).toBe(`if [ ! -s ${PGDATA}/PG_VERSION ]`)
  })

  test('on BusyBox: a recreation, a crash loop and a switchover, but no rebuild', async (context) => {
    const story = await Story.begin(context, 'pg-loop', 'desktop', postgresStack({ published: 'all', tag: 'alpine' }))
    const writer = await story.project.startWriter()
    await story.recreate('pg2')
    await story.follow('start')
    await story.crashLoop('pg3', ['postgres', '-c', 'shared_buffers=lots'])
    const member = await story.idOf('pg2')
    context.expect.soft(await story.obstacles('rejoin', { member, rebuild: true })).toContain('apk add')
    await story.perform('switchover', { to: member, maxPauseMs: 30_000 })
    await story.expectAllWrites(writer)
  })
})
