import { test } from 'vitest'
import { canRunDocker, etcdStack } from '#test/bed/docker'
import { LONG, Story } from './story'

test.runIf(canRunDocker())(
  'etcd: an emptied volume is rebuilt from a snapshot, then planned work',
  LONG,
  async (context) => {
    const stack = etcdStack()
    // The leader must connect to the new member to send a snapshot.
    for (const { command } of Object.values(stack.services))
      command?.push('--snapshot-count=5', '--snapshot-catchup-entries=5')
    const story = await Story.begin(context, 'etcd', 'desktop', stack)
    const { project, docker } = story
    const writer = await project.startWriter()
    const former = await project.primary()
    const member = await story.idOf(former)
    await story.kill(former)
    await docker.host.run(
      `docker run --rm --network none --volumes-from etcd-${former}-1 shared rm -r /etcd-data/member`,
    )
    context.expect(await story.obstacles('start', { member })).toMatch(/lost its data/)
    await context.expect.poll(() => writer.writes.length, { timeout: 60_000 }).toBeGreaterThan(120)
    await story.perform('rejoin', { member })
    context.expect.soft(await project.compose('logs')).toContain('sent database snapshot')
    await story.untilHealthy()
    await story.perform('switchover', { to: await story.idOf(former) })
    await story.perform('restart', { member: await story.idOf(former) })
    await story.recreateAll()
    await story.expectAllWrites(writer)
  },
)
