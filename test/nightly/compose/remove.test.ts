import { describe, test } from 'vitest'
import { canRunDocker, postgresStack, sentinelStack } from '#test/bed/docker'
import { LONG, Story } from './story'

describe.runIf(canRunDocker()).concurrent('retiring a replica in Compose', LONG, () => {
  test('PostgreSQL: refused while the container would return, and done after that edit', async (context) => {
    const story = await Story.begin(context, 'pg-retire', 'linux', postgresStack({ restart: 'always' }))
    const [writer, member] = [await story.project.startWriter(), await story.idOf('pg3')]
    context.expect(await story.obstacles('remove', { member })).toMatch(/restart policy/)
    await story.docker.host.run('docker update --restart unless-stopped pg-retire-pg3-1')
    const { results } = await story.perform('remove', { member })
    delete story.project.stack.services['pg3']
    context.expect(JSON.stringify(results)).toContain('Remove the service pg3')
    await story.untilHealthy()
    context.expect((await story.view()).moment.expected).toHaveLength(2)
    context.expect(await writer.finish()).toMatchObject({ lost: 0 })
  })

  test('Redis: the sentinels forget it', async (context) => {
    const story = await Story.begin(context, 'redis-retire', 'linux', sentinelStack())
    const [writer, member] = [await story.project.startWriter(), await story.idOf('redis3')]
    await story.perform('remove', { member })
    delete story.project.stack.services['redis3']
    await story.untilHealthy()
    context.expect((await story.view()).moment.expected.map(({ id }) => id)).not.toContain(member)
    context.expect(await writer.finish()).toMatchObject({ lost: 0 })
  })
})
