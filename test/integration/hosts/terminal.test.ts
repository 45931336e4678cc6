/** The command line asks the person at the terminal: `script` gives it one. */
import { execFileSync } from 'node:child_process'
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import type { AddressInfo } from 'node:net'
import path from 'node:path'
import ssh2 from 'ssh2'
import { expect, it, onTestFinished } from 'vitest'
import { temporaryFolder } from '../support/folders'
import { atTerminal, run } from '../support/quorate'
import { until } from '../support/until'

const [PASSPHRASE, FIRST, SECOND] = ['open sesame', 'first secret', '123456']

/** Lets in who has the key, and then answers two rounds of questions. */
async function startServer(): Promise<string> {
  const folder = temporaryFolder()
  for (const [file, passphrase] of [
    ['host', ''],
    ['user', PASSPHRASE],
  ] as const)
    execFileSync('ssh-keygen', ['-q', '-t', 'ed25519', '-N', passphrase, '-f', path.join(folder, file)])
  const server = new ssh2.Server({ hostKeys: [readFileSync(path.join(folder, 'host'))] }, (client) => {
    let hasKey = false
    client.on('error', () => undefined)
    client.on('authentication', (login) => {
      if (login.method === 'publickey') {
        hasKey ||= login.signature !== undefined
        return login.signature === undefined ? login.accept() : login.reject(['keyboard-interactive'], true)
      }
      if (login.method !== 'keyboard-interactive' || !hasKey) return login.reject(['publickey', 'keyboard-interactive'])
      login.prompt([{ prompt: 'Password:', echo: false }], ([password]) =>
        login.prompt([{ prompt: 'Code:', echo: true }], ([code]) =>
          password === FIRST && code === SECOND ? login.accept() : login.reject(),
        ),
      )
    })
    client.on('session', (accept) =>
      accept().on('exec', (start) => {
        const channel = start()
        channel.exit(0)
        channel.end()
      }),
    )
  })
  await new Promise<void>((resolve) => void server.listen(0, '127.0.0.1', resolve))
  onTestFinished(() => void server.close())
  const config = path.join(folder, 'config')
  writeFileSync(
    config,
    `Host db1\n  HostName 127.0.0.1\n  Port ${(server.address() as AddressInfo).port}\n  User ops\n  IdentityFile ${folder}/user\n  IdentitiesOnly yes\n  IdentityAgent none\n  UserKnownHostsFile ${folder}/known_hosts\n  GlobalKnownHostsFile /dev/null\n`,
  )
  return config
}

it.skipIf(process.platform !== 'linux' || !existsSync('/usr/bin/script'))(
  'it shows a new key, takes a passphrase and two rounds of questions, and repeats no secret',
  async () => {
    const config = await startServer()
    const { screen, type, ended } = atTerminal('ssh-debug', 'db1', '--ssh-config', config)
    const told = (text: string): Promise<true> =>
      until(`"${text}" on the screen`, 30_000, () => screen().includes(text))
    await told('yes/no/fingerprint) ')
    const fingerprint = /SHA256:\S{43}/.exec(screen())?.[0] ?? ''
    expect(
      execFileSync('ssh-keygen', ['-lf', path.join(path.dirname(config), 'host.pub')], { encoding: 'utf8' }),
    ).toContain(fingerprint)
    type(`${fingerprint}\r`)
    await told('Passphrase for')
    type(`${PASSPHRASE}\r`)
    await told('Password:')
    type(`${FIRST}\r`)
    await told('Code:')
    type(`${SECOND}\r`)
    expect(await ended).toBe(0)
    expect(screen()).toContain('Commands can be run on the host.')
    expect(screen()).toContain(SECOND)
    for (const secret of [PASSPHRASE, FIRST]) expect(screen()).not.toContain(secret)
  },
)

it.skipIf(process.platform !== 'linux' || !existsSync('/usr/bin/script'))(
  'Ctrl-C at a question ends the command, and without a terminal nobody is asked',
  async () => {
    const config = await startServer()
    const { screen, type, ended } = atTerminal(
      'cluster',
      'up',
      'one',
      '--nodes',
      '1',
      '--hosts',
      'db1',
      '--ssh-config',
      config,
      '--data',
      temporaryFolder(),
    )
    await until('the question', 30_000, () => screen().includes('yes/no/fingerprint) '))
    type('\u0003')
    expect(await ended).toBe(130)
    const refused = await run(
      'cluster',
      'up',
      'one',
      '--nodes',
      '1',
      '--hosts',
      'db1',
      '--ssh-config',
      config,
      '--data',
      temporaryFolder(),
      '--json',
    )
    expect(refused.code).toBe(5)
    expect(JSON.parse(refused.stdout)).toMatchObject({ version: 1, error: { code: 'host-unknown' } })
  },
)
