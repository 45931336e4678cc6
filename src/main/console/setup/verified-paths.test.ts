import { spawnSync } from 'node:child_process'
import { expect, test } from 'vitest'
import { ok } from '#core/base'
import { absentPaths } from './verified-paths'

const read = async (_host: unknown, script: string) =>
  ok({ exitCode: 0, output: spawnSync('sh', ['-c', script], { encoding: 'utf8' }).stdout })

test.runIf(process.platform === 'linux').each([
  [{ binDir: '/usr/bin' }, 0],
  [{ binDir: '/nonexistent/bin' }, 1],
  [{ binDir: '/nonexistent', configFile: '/nonexistent.conf' }, 2],
  [{ binDir: '/nonexistent', container: 'db' }, 0],
])('of the settings %j, %i name nothing on the host', async (paths, count) => {
  expect(await absentPaths({ read }, { host: 'db1', ...paths })).toHaveLength(count)
})
