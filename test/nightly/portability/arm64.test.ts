/** The command line on Linux arm64, under QEMU. */
import { existsSync } from 'node:fs'
import path from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { fetchNode, NODE_BUILDS } from '#scripts/setup/node-builds.mjs'
import { startRedis } from '../../integration/engines/support/lone-redis'
import { PATIENCE_MS, Servers } from '../../integration/engines/support/servers'
import { built } from '../../integration/support/built'

it('attaches a Redis, and opens its history in SQLite', async () => {
  const servers = new Servers('arm64')
  onTestFinished(() => servers.close())
  const [endpoint, data] = [await startRedis(servers, 'redis'), servers.folder('data')]
  const node = ['-L', '/usr/aarch64-linux-gnu', await fetchNode(NODE_BUILDS['linux-arm64'])]
  const quorate = (...words: string[]) =>
    ['qemu-aarch64-static', ...node, built.cliEntry, ...words, '--data', data] as const
  servers.start('serve', quorate('serve', '--no-sandbox-cluster'))
  await expect.poll(() => servers.logOf('serve'), { timeout: PATIENCE_MS }).toContain('http://')
  expect(await servers.run(quorate('cluster', 'attach', `redis://${endpoint}`, 'cache'))).toContain('cache')
  expect(existsSync(path.join(data, 'history.db'))).toBe(true)
})
