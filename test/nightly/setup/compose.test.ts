import { expect, test } from 'vitest'
import { canRunDocker, DockerBed, postgresStack } from '../../bed/docker'
import { LONG } from './support'

test.skipIf(!canRunDocker())(
  'a Compose project is set up without a host, once its passwords may be used',
  LONG,
  async () => {
    await using docker = await DockerBed.start('desktop')
    await docker.up('shop', postgresStack())
    const quorate = await docker.startConsole()
    const setUp = (...flags: string[]) => quorate.cli('cluster', 'setup', 'compose://shop', '--yes', ...flags)

    expect(await setUp()).toMatchObject({ code: 5, stdout: expect.stringContaining('--env-passwords') })
    expect(await quorate.call('clusters.list', {})).toEqual([])

    const { code, json, stdout } = await setUp('--env-passwords', '--operations', '--canary')
    expect(code, stdout).toBe(0)
    expect(json).toMatchObject({
      checklist: ['members', 'logs', 'commands', 'operations', 'canary'].map((id) => ({ id, state: 'done' })),
    })
  },
)
