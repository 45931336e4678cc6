import type { TestContext } from 'vitest'
import { PASSWORD } from '#test/bed'
import { sqlStack } from '#test/bed/docker'
import { Story } from './story'

/** A failover that loses writes, the rebuild of the former primary, a switchover back to it, and new containers. */
export async function failOverAndBack(context: TestContext, image: 'mariadb' | 'mysql', tool: RegExp): Promise<void> {
  const story = await Story.begin(context, image, 'linux', sqlStack(image))
  const { project, quorate } = story
  const { clusterId, expected } = (await story.view()).moment
  context.expect.soft(expected.map(({ name }) => name)).toEqual(['db1:3306', 'db2:3306', 'db3:3306'])
  await quorate.call('operations.setLogins', { clusterId, replication: { user: 'copier', password: PASSWORD } })
  const writer = await project.startWriter()
  const member = await story.idOf('db1')
  const unreplicated = await story.divergeAndKill('db1', writer)
  await story.untilJudged('an advised operation', Date.now(), ({ nextStep }) => nextStep?.action.kind === 'operation')
  await story.perform('failover', { acceptLoss: true })

  await context.expect
    .poll(() => story.obstacles('rejoin', { member }), { timeout: 40_000 })
    .toMatch(/--\w*read_only=ON/)
  const { command = [] } = project.service('db1')
  command.push('--read_only=ON')
  await project.up('--no-start --no-deps db1')
  const rejoin = await story.follow('rejoin')
  context.expect.soft(rejoin.plan.summary.en).toMatch(tool)
  await story.expectSaved(rejoin, 'db1', unreplicated)

  await story.perform('switchover', { to: member, maxPauseMs: 30_000 })
  await story.perform('restart', { member: await story.idOf('db3') })
  command.pop()
  await story.recreateAll()
  await story.expectAllWrites(writer, unreplicated)
}
