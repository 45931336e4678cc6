import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { inRoot } from '#scripts/setup/places.mjs'
import { canRunDocker } from '#test/bed/docker'
import { tokensOf } from '#test/docs/markdown'
import { Example, LONG, three } from './example'

const SERVICES = [...three('pg'), ...three('etcd')]

test.runIf(canRunDocker())('the commands of the guide break and repair examples/patroni', LONG, async () => {
  const [start = [], kill = [], diagnose = [], [plan = ''] = [], remove = []] = tokensOf(
    readFileSync(inRoot('docs/guide/compose.md'), 'utf8'),
  ).flatMap((token) => (token.type === 'code' ? [(token.text as string).split('\n')] : []))
  const example = await Example.prepare('patroni')
  const typeAll = async (lines: readonly string[]): Promise<void> => {
    for (const line of lines) await example.type(line)
  }

  await typeAll(start)
  await example.untilHealthy(SERVICES)
  await example.expectPortsOnLoopback()
  await example.untilWriting()

  await typeAll(kill)
  await example.untilFailoverFrom('pg1', 'rejoin')
  await example.untilWriting()
  await typeAll(diagnose)

  await example.planAndApply(plan)
  await example.untilHealthy(SERVICES)

  await example.planAndApply('quorate plan patroni-demo-patroni switchover --to pg1')
  await example.untilWriting()

  const containers = async (): Promise<string[]> => (await example.type('docker ps --all --quiet')).trim().split('\n')
  await expect.poll(containers, { timeout: 60_000, interval: 2_000 }).toHaveLength(SERVICES.length + 1)
  await typeAll(remove)
  expect(await example.type('docker ps --all --quiet; docker volume ls --quiet')).toBe('')
})
