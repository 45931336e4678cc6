import { describe, test } from 'vitest'
import { canRunDocker, mongodbStack } from '#test/bed/docker'
import { LONG, Story } from './story'

describe.runIf(canRunDocker()).concurrent('MongoDB in Compose', LONG, () => {
  test('a kill: the advised start survives new containers', async (context) => {
    const story = await Story.begin(context, 'mongo-kill', 'desktop', mongodbStack({ published: 'first' }))
    const writer = await story.project.startWriter()
    await story.kill(await story.project.primary())
    // An election between the plan and its apply would void the plan.
    await story.project.primary()
    await story.follow('start')
    await story.recreateAll()
    await story.expectAllWrites(writer)
  })

  test('a recreation and a crash loop, then a restart of the primary', async (context) => {
    const story = await Story.begin(context, 'mongo-loop', 'linux', mongodbStack())
    const writer = await story.project.startWriter()
    const primary = await story.project.primary()
    const [first = '', second = ''] = story.project.stack.members.filter((member) => member !== primary)
    await story.recreate(first)
    await story.follow('start')
    await story.crashLoop(second, ['mongod', '--oplogSize', 'lots'])
    await story.perform('restart', { member: await story.idOf(primary) })
    await story.expectAllWrites(writer)
  })
})
