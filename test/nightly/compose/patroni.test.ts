import { describe, test } from 'vitest'
import { canRunDocker, patroniStack } from '#test/bed/docker'
import { LONG, Story } from './story'

describe.runIf(canRunDocker()).concurrent('Patroni with etcd in Compose', LONG, () => {
  test('a partition and a kill: the repair saves the lost writes, and survives new containers', async (context) => {
    // After a recreation, Patroni exits while another member answers at the address in its own key.
    const story = await Story.begin(context, 'patroni-kill', 'desktop', patroniStack({ restart: 'unless-stopped' }))
    const writer = await story.project.startWriter()
    const former = await story.project.primary()
    const unreplicated = await story.divergeAndKill(former, writer)
    const rejoin = await story.follow('rejoin')
    await story.expectSaved(rejoin, former, unreplicated)
    // Asynchronous standbys that stop before their leader may lose its last writes to an election.
    await story.expectAllWrites(writer, unreplicated)
    await story.recreateAll()
    await story.expectAllWrites(await story.project.startWriter())
    const held = await story.project.keysOn(await story.project.primary())
    context.expect(writer.report(new Set([...held, ...unreplicated])).lost).toBe(0)
  })

  test('a recreation and a crash loop, then a switchover', async (context) => {
    const story = await Story.begin(context, 'patroni-loop', 'linux', patroniStack({ published: 'all' }))
    const writer = await story.project.startWriter()
    const leader = await story.project.primary()
    const [first = '', second = ''] = story.project.stack.members.filter((member) => member !== leader)
    await story.recreate(first)
    await story.follow('start')
    await story.crashLoop(second, ['patroni', '--no-such-option'])
    await story.perform('switchover', { to: await story.idOf(first), maxPauseMs: 15_000 })
    await story.expectAllWrites(writer)
  })
})
