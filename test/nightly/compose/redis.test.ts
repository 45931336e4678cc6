import { describe, test } from 'vitest'
import type { Run } from '#contract/plans'
import { canRunDocker, sentinelStack, type Project } from '#test/bed/docker'
import { LONG, Story } from './story'

/** Edits the Compose file word for word as the finished run says. */
function applyEdits(project: Project, { results }: Run): void {
  for (const { en } of results) {
    const [, name, action, first = '', second = ''] =
      /^In the service (\S+) of \S+, (\w+) `(.*?)`(?: with `(.*?)`)?/.exec(en) ?? []
    if (name === undefined) continue
    const service = project.service(name)
    const command = service.command?.join(' ') ?? ''
    service.command = (action === 'add' ? `${command} ${first}` : command.replace(first, second)).trim().split(' ')
  }
}

describe.runIf(canRunDocker()).concurrent('Redis with Sentinel in Compose', LONG, () => {
  test.for(['latest', 'alpine'] as const)(
    'a partition and a kill on %s: the repair saves the lost writes, and its edits make it last',
    async (tag, context) => {
      const story = await Story.begin(context, `redis-${tag}`, 'desktop', sentinelStack({ published: 'first', tag }))
      const { project } = story
      const writer = await project.startWriter()
      const unreplicated = await story.divergeAndKill('redis1', writer)
      const rejoin = await story.follow('rejoin', { acceptLoss: true })
      await story.expectSaved(rejoin, 'redis1', unreplicated)
      applyEdits(project, rejoin)
      await story.recreateAll()
      await story.expectAllWrites(writer, unreplicated)
    },
  )

  test('a recreation and a crash loop, then a switchover', async (context) => {
    const story = await Story.begin(context, 'redis-loop', 'linux', sentinelStack())
    const writer = await story.project.startWriter()
    context.expect(await story.obstacles('add', { address: 'redis4' })).toMatch(/run in containers/)
    await story.recreate('redis2')
    await story.follow('start')
    await story.crashLoop('redis3', ['redis-server', '--maxmemory', 'lots'])
    await story.perform('switchover', { to: await story.idOf('redis2') })
    context.expect(await story.obstacles('restart', { member: await story.idOf('redis1') })).toMatch(/second primary/)
    await story.expectAllWrites(writer)
  })
})
