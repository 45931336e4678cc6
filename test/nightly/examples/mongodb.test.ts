import { test } from 'vitest'
import { mongoshFolder } from '#scripts/setup/mongosh.mjs'
import { canRunDocker } from '#test/bed/docker'
import { Example, LONG, three } from './example'

const SERVICES = three('mongo')

test.runIf(canRunDocker() && mongoshFolder() !== null)('examples/mongodb fails over', LONG, async () => {
  const example = await Example.prepare('mongodb')
  await example.compose('up --wait')
  await example.untilWriting()
  await example.type('quorate cluster setup compose://mongodb-demo --yes --operations --canary')
  await example.untilHealthy(SERVICES)
  await example.expectPortsOnLoopback()

  const primary = await example.leader()
  await example.compose(`kill ${primary}`)
  await example.untilFailoverFrom(primary, 'start')
  await example.untilWriting()

  await example.planAndApply(`quorate plan mongodb-demo start ${primary}:27017`)
  await example.untilHealthy(SERVICES)
})
