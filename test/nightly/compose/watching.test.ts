/** The ways to a project's members, and what Docker tells about them. */
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { rootCauseOf } from '#contract/diagnosis'
import { present } from '#core/base'
import type { BedConsole } from '#test/bed/console'
import { PATIENCE_MS } from '#test/bed/database'
import { canRunDocker, DockerBed, patroniStack, postgresStack } from '#test/bed/docker/index'

const PATIENTLY = { timeout: PATIENCE_MS, interval: 500 }

describe.skipIf(!canRunDocker())('watching containers', () => {
  let docker: DockerBed
  let quorate: BedConsole
  beforeAll(async () => {
    docker = await DockerBed.start('desktop')
    quorate = await docker.startConsole()
  }, 600_000)
  afterAll(() => docker.close())

  async function attach(...words: string[]) {
    const { json, stderr } = await quorate.cli('cluster', 'attach', ...words)
    expect(json, stderr).toMatchObject({ clusters: [{}], failed: [] })
    const clusterId = present((json['clusters'] as { id: string }[])[0], 'it is attached').id
    const members = async (): Promise<string[]> => {
      const { observations } = (await quorate.call('clusters.view', { clusterId })).moment
      return observations.map(({ source, reachability }) => `${source.endpoint} ${reachability}`).sort()
    }
    const causes = async () => {
      const incidents = await quorate.call('incidents.list', { clusterId, fromMs: 0, toMs: null, limit: 10 })
      return incidents.map(({ diagnosis }) => rootCauseOf(diagnosis)?.sentence.key)
    }
    return {
      untilUp: (...endpoints: string[]) =>
        expect.poll(members, PATIENTLY).toEqual(endpoints.map((each) => `${each} ok`)),
      async linesInFiles(member: string) {
        const { entries } = await quorate.call('logs.read', { clusterId, member, sinceMs: 0 })
        return entries.flatMap(({ source, message }) => (source === 'file' ? message : []))
      },
      untilCause: (key: string) => expect.poll(causes, PATIENTLY).toContain(`diagnosis.${key}`),
    }
  }

  test('images without a shell are reached through a relay, but only with consent', async () => {
    const members = ['etcd1', 'etcd2', 'etcd3']
    const entries = Object.entries(patroniStack().services).filter(([name]) => members.includes(name))
    for (const [, service] of entries) {
      service.command?.splice(0, 1, '/usr/local/bin/etcd')
      service.environment = { ...service.environment, PATH: '/nowhere' }
    }
    const project = await docker.up('bare', {
      services: Object.fromEntries(entries),
      members,
      untilReady: () => Promise.resolve(),
    })
    expect((await quorate.cli('cluster', 'attach', 'compose://bare')).stdout).toContain('127.0.0.1::2379')
    await expect.poll(() => project.docker('logs', 'etcd1'), PATIENTLY).toContain('serving client traffic')
    const { stdout } = await quorate.cli('observe', 'compose://bare', '--relay', 'redis', '--timeout', '10s')
    expect(JSON.parse(stdout), stdout).toMatchObject({ summary: { state: 'quorate' } })
    await expect.poll(() => docker.host.run('docker ps -aq -f label=dev.quorate.temporary'), PATIENTLY).toBe('')
    await project.compose('kill')
  })

  test('a project on an SSH host is followed through scaling and a new image', async () => {
    const stack = postgresStack()
    present(stack.services['pg3'], 'the stack has it').volumes = []
    stack.services['pg1']?.command?.push('-c', 'logging_collector=on')
    const project = await docker.up('shop', stack)
    const cluster = await attach('compose://shop', '--via', 'docker', '--env-passwords')
    await cluster.untilUp('pg1:5432', 'pg2:5432', 'pg3:5432')
    project.service('pg3')['scale'] = 2
    await project.up()
    await cluster.untilUp('pg1:5432', 'pg2:5432', 'pg3:5432', 'shop-pg3-2:5432')
    // Only an outage that lasts is an incident.
    project.service('pg2').image = 'postgres:next'
    project.service('pg2').command = ['bash', '-c', 'sleep 10; exec docker-entrypoint.sh postgres']
    await project.up()
    await cluster.untilCause('recreated.image')
    await project.docker('kill', 'pg3')
    const { stdout } = await quorate.cli('diagnose', 'compose://shop', '--env-passwords')
    expect(stdout).toContain('PostgreSQL on pg3 was killed (SIGKILL)')

    const ready = 'database system is ready to accept connections'
    expect.soft(await cluster.linesInFiles('pg1:5432')).toContain(ready)
    await project.docker('kill', 'pg1')
    expect.soft(await cluster.linesInFiles('pg1:5432')).toContain(ready)
    await project.compose('rm --force pg1')
    await project.docker('rm', 'pg3')
    const orphans = await quorate.cli('observe', 'container://shop-pg2-1', '--env-passwords')
    expect.soft(orphans.stdout).toContain('shop-pg3-2:5432')
    await project.compose('kill')
  })

  test('a container without a project fails its health check', async () => {
    const check = '--health-cmd "test ! -e /tmp/ill" --health-interval 2s --health-retries 1'
    await docker.host.run(
      `docker network create lone; docker run -d --name cache --network lone ${check} redis redis-server --protected-mode no`,
    )
    await expect.poll(() => docker.host.run('docker logs cache'), PATIENTLY).toContain('Ready to accept')
    const cluster = await attach('container://cache')
    await cluster.untilUp('cache:6379')
    await docker.host.run('docker exec cache touch /tmp/ill')
    await expect.poll(() => docker.host.run('docker ps -f name=cache'), PATIENTLY).toContain('unhealthy')
    await docker.host.run('docker stop cache')
    await cluster.untilCause('unhealthy')
  })
})
