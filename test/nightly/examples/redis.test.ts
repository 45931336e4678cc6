import { test } from 'vitest'
import { canRunDocker } from '#test/bed/docker'
import { Example, LONG, three } from './example'

const SERVICES = [...three('redis'), ...three('sentinel')]

test.runIf(canRunDocker())('examples/redis fails over, and keeps its roles in new containers', LONG, async () => {
  const example = await Example.prepare('redis')
  await example.compose('up --wait')
  await example.type('quorate cluster setup compose://redis-demo --env-passwords --yes --operations --canary')
  await example.untilHealthy(SERVICES)
  await example.expectPortsOnLoopback()
  await example.untilWriting()

  await example.compose('kill redis1')
  await example.untilFailoverFrom('redis1', 'rejoin')
  await example.untilWriting()

  await example.planAndApply('quorate plan redis-demo rejoin redis1:6379')
  await example.untilHealthy(SERVICES)

  await example.compose('up --wait --force-recreate')
  await example.untilHealthy(SERVICES)
  await example.untilWriting()
})
