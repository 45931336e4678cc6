/** Only the running server knows its data directory: the container's start script computes it, and writes it to a file. */
import { test } from 'vitest'
import { present } from '#core/base'
import { canRunDocker, patroniStack, type Stack } from '#test/bed/docker'
import { PGDATA } from '#test/bed/docker/images'
import { LONG, Story } from './story'

const DIRECTORY = `${PGDATA}/computed`
const START = `sed s,/data/pg,/data/computed, /etc/patroni.yml >/tmp/own.yml; exec patroni /tmp/own.yml`

function stack(): Stack {
  const usual = patroniStack()
  for (const member of usual.members) present(usual.services[member], 'it is a service').command = ['sh', '-c', START]
  return usual
}

test.runIf(canRunDocker())('a repair uses what the server reported to an earlier console', LONG, async (context) => {
  const { expect } = context
  const story = await Story.begin(context, 'patroni-facts', 'linux', stack())
  const { quorate, project } = story
  const { clusterId } = (await story.view()).moment
  const checklist = await quorate.call('setup.checklist', { clusterId })
  expect(checklist.filter(({ id }) => id === 'logs' || id === 'commands')).toMatchObject([
    { state: 'done' },
    { state: 'done' },
  ])

  const writer = await project.startWriter()
  const former = await project.primary()
  const member = await story.idOf(former)
  const unreplicated = await story.divergeAndKill(former, writer)
  await story.untilJudged(
    'a failover',
    Date.now(),
    ({ nextStep }) => nextStep?.action.kind === 'operation' && nextStep.action.verb === 'rejoin',
  )
  await quorate.host.stop('quorate')
  await quorate.start()
  const service = (...flags: string[]) => quorate.cli('cluster', 'service', clusterId, member, ...flags)
  expect((await service()).json).toMatchObject({
    services: [{ facts: { dataDir: [{ value: DIRECTORY, source: 'server' }] } }],
  })

  expect((await service('--unit', 'patroni')).json).toMatchObject({ error: { code: 'invalid-input' } })
  expect(await service('--data-dir', `${PGDATA}/other`)).toMatchObject({ code: 0 })
  await expect
    .poll(() => story.obstacles('rejoin', { member }), { timeout: 30_000, interval: 1_000 })
    .toMatch(new RegExp(`${PGDATA}/other .*${DIRECTORY} `))
  await quorate.call('operations.setService', {
    clusterId,
    nodeId: member,
    service: { host: `compose://patroni-facts/${former}` },
  })

  const rejoin = await story.follow('rejoin')
  await story.expectSaved(rejoin, former, unreplicated)
  await story.expectAllWrites(writer, unreplicated)
})
