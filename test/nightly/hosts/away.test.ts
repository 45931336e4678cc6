/** Commands without a console, while a host is out of reach and its member goes on. */
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import path from 'node:path'
import { expect, it } from 'vitest'
import { temporaryFolder } from '../../integration/support/folders'
import { run } from '../../integration/support/quorate'
import { mayHaveHosts, startHosts } from '../../integration/support/ssh-hosts'

const HOSTS = ['host1', 'host2', 'host3']
const saying = (text: string): string => expect.stringContaining(text) as string

it.skipIf(!mayHaveHosts())(
  'what may still run on a host that is away is said, and is cleared once the host is back',
  async () => {
    const hosts = startHosts(3, 0)
    const data = temporaryFolder()
    const quorate = (...argv: string[]) => run(...argv, '--data', data)
    const running = (): string[] =>
      HOSTS.filter((name) => hosts.processes(name).some((each) => each.endsWith('agent.js')))
    const config = readFileSync(hosts.config, 'utf8')
    const cut = (host: string): void => writeFileSync(hosts.config, `Host ${host}\n  Port 1\n${config}`)
    expect(await quorate('cluster', 'up', 'west', '--hosts', HOSTS.join(), '--ssh-config', hosts.config)).toMatchObject(
      { code: 0 },
    )

    // Members that run keep their keys though the authority's is lost. Two commands at once share a console.
    const authority = path.join(data, 'sandboxes', readdirSync(path.join(data, 'sandboxes')).join(), 'authority.pem')
    const key = readFileSync(authority)
    writeFileSync(authority, 'rubbish')
    expect(
      await Promise.all([quorate('cluster', 'start', 'west'), quorate('data', 'put', 'k', 'v', '--timeout', '60')]),
    ).toMatchObject([
      { code: 0, stderr: '' },
      { code: 0, stderr: '' },
    ])
    expect(readFileSync(authority, 'utf8')).toBe('rubbish')
    writeFileSync(authority, key)

    // Only a leader that the console reaches can be asked, and a busy machine may elect n3 again.
    await expect
      .poll(
        async () => {
          writeFileSync(hosts.config, config)
          await quorate('cluster', 'transfer', 'n1')
          cut('host3')
          return quorate('cluster', 'member', 'remove', 'n3')
        },
        { timeout: 150_000 },
      )
      .toMatchObject({ code: 0, stdout: saying('host3 was unreachable, so a former member may still be on that host') })
    expect(await quorate('cluster', 'stop', 'west')).toMatchObject({ code: 0 })
    expect(running()).toEqual(['host3'])

    // Another console starts it, which this one does not know.
    const other = ['--ssh-config', hosts.config, '--data', temporaryFolder()]
    await run('cluster', 'adopt', 'host1', ...other)
    expect(await run('cluster', 'start', 'west', ...other)).toMatchObject({ code: 0 })
    await expect.poll(() => quorate('data', 'get', 'k'), { timeout: 90_000 }).toMatchObject({ code: 0, stdout: 'v\n' })

    cut('host2')
    expect(await quorate('cluster', 'stop', 'west')).toMatchObject({
      code: 3,
      stderr: saying('Members on host2 may still be running.'),
    })
    expect(running()).toEqual(['host2', 'host3'])
    writeFileSync(hosts.config, config)
    expect((await quorate('cluster', 'status')).stdout).toMatch(/n2 +unknown/)
    expect(await quorate('cluster', 'remove', 'west', '--yes')).toMatchObject({ code: 0 })
    expect(running()).toEqual([])
    expect((await run('cluster', 'status', ...other.slice(2))).stdout).toContain(
      'Another console has removed this cluster',
    )
    expect(HOSTS.filter((name) => existsSync(path.join(hosts.home(name), '.quorate')))).toEqual([])
  },
)
