/** What Quorate leaves on a host, and what a login leaves on the console's machine. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import path from 'node:path'
import type { Duplex } from 'node:stream'
import { beforeAll, describe, expect, it } from 'vitest'
import { toJson } from '#core/base'
import { connectDaemon, readPrograms } from '#console/hosts/remote/connect-daemon'
import type { Connection } from '#main/ssh'
import { built } from '../support/built'
import { startConsole, value } from '../support/console'
import { mayHaveHosts, openWay, startSharedHosts, type SshHosts } from '../support/ssh-hosts'
import { configOf, makeKey, startTestServer } from '../support/ssh-server'
import { until } from '../support/until'

/** Holds back each upload until the host has asked for two. */
function uploadingInPairs(connection: Connection): Connection {
  const asked = new Set<Duplex>()
  return {
    ...connection,
    run: async (script) => {
      const ran = await connection.run(script)
      const { stream } = value(ran)
      const write = stream.write.bind(stream)
      stream.write = (data: Buffer | string) => {
        if (typeof data !== 'string' && !asked.has(stream)) stream.cork()
        if (typeof data !== 'string' && asked.add(stream).size === 2) for (const each of asked) each.uncork()
        return write(data)
      }
      return ran
    },
  }
}

describe.skipIf(!mayHaveHosts())('a host whose home folder runs no programs (noexec)', () => {
  let hosts: SshHosts
  beforeAll(() =>
    startSharedHosts(1, 0, (started) => {
      hosts = started
    }),
  )
  const inside = (script: string): string => hosts.inside('host1', script).trim()
  const enter = async (connection: Connection, told: unknown[] = []) =>
    connectDaemon(
      connection,
      await readPrograms(path.dirname(built.agentEntry), 'test'),
      (text) => void told.push(text),
    )
  const connect = async (): Promise<Connection> => value(await openWay(hosts.config).network.connect('host1'))

  it('gets one program and one keeper from two uploads at once, in one folder that only its user may enter', async () => {
    const elsewhere = inside('mount -t tmpfs -o noexec none ~ && mkdir -m 755 ~/.quorate && ls -A /tmp /run')
    const connection = uploadingInPairs(await connect())
    expect(await Promise.all([enter(connection), enter(connection)])).toMatchObject([{ ok: true }, { ok: true }])
    expect(inside('cd ~/.quorate/programs && ls -d */*')).toMatch(/^\w+\/agent\.js\n\w+\/keeper\.js$/)
    await until(
      'one keeper to be left',
      30_000,
      () => hosts.processes('host1').filter((each) => each.endsWith('keeper.js')).length === 1,
    )
    expect(inside('ls -A ~')).toBe('.quorate')
    expect(inside('find ~/.quorate -perm /6077')).toBe('')
    expect(inside('ls -A /tmp /run')).toBe(elsewhere)
  })

  it.each([
    ['noexec', 'no-node', 'noexec'],
    ['ro', 'read-only', 'writable'],
  ])('and has no Node is sent none, and the cure is told (%s)', async (option, code, cure) => {
    inside(
      `mount -t tmpfs -o ${option} none ~; for each in $(which -a node); do mount --bind /dev/null "$(readlink -f "$each")"; done`,
    )
    const told: unknown[] = []
    expect(await enter(await connect(), told)).toMatchObject({
      error: { code, hint: expect.stringContaining(cure) as string },
    })
    expect(told).toEqual([])
    expect(inside('ls -A ~')).toBe('')
  })
})

it('a passphrase and a password are in no file, log or message of the console', async () => {
  const secrets = { passphrase: 'canary of the key', password: 'canary of the user' }
  const { settings } = await startTestServer({
    login: (context) =>
      context.method === 'password' && context.password === secrets.password
        ? context.accept()
        : context.reject(['publickey', 'password']),
  })
  writeFileSync(settings.identityFiles[0] ?? '', makeKey(secrets.passphrase).private)
  const { client, service, logged } = await startConsole()
  const shown: unknown[] = [logged]
  client.open('hosts.watch', {}, (ways) => void shown.push(ways))
  client.open('hosts.questions', {}, (questions) => {
    shown.push(questions)
    // This system has no secret store, so even `keep` must write nothing.
    for (const { id, kind } of questions)
      void client.call('hosts.answer', {
        questionId: id,
        answer: kind === 'password' ? secrets.password : secrets.passphrase,
        keep: true,
      })
  })
  shown.push(
    await client.call('sandbox.create', {
      name: 'one',
      nodes: 1,
      hosts: [{ name: 'db1' }],
      sshConfig: configOf(settings),
    }),
  )
  await expect
    .poll(() => toJson(shown))
    .toMatch(/did not accept: key .*Logged in as ops with password.*did not open a channel/)
  await service.stop()
  const files = readdirSync(service.dataDirectory, { recursive: true, withFileTypes: true })
    .filter((each) => each.isFile())
    .map((each) => path.join(each.parentPath, each.name))
  expect(files.filter((file) => readFileSync(file).includes('canary'))).toEqual([])
  expect(toJson([shown, process.env])).not.toContain('canary of')
})
