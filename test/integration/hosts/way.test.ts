/** The way to a host whose server wants more than a plain key, or allows less than usual. */
import { execFileSync, spawn } from 'node:child_process'
import { appendFileSync, existsSync, readFileSync, writeFileSync } from 'node:fs'
import path from 'node:path'
import { text } from 'node:stream/consumers'
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { value } from '../support/console'
import { run } from '../support/quorate'
import { certified, mayHaveHosts, openWay, printed, startSharedHosts, type SshHosts } from '../support/ssh-hosts'
import { until } from '../support/until'

describe.skipIf(!mayHaveHosts())('a host behind a jump host', () => {
  let hosts: SshHosts
  beforeAll(() =>
    startSharedHosts(2, 1, (started) => {
      hosts = started
    }),
  )

  /** The usual configuration with these changes, as a file. */
  function configWith(change: (text: string) => string): string {
    const file = path.join(hosts.folder, 'changed')
    writeFileSync(file, change(readFileSync(hosts.config, 'utf8')))
    return file
  }

  async function agentWith(key: string): Promise<string> {
    const socket = path.join(hosts.folder, 'agent')
    const agent = spawn('ssh-agent', ['-D', '-a', socket], { stdio: 'ignore' })
    onTestFinished(() => void agent.kill())
    await until('the agent to listen', 30_000, () => existsSync(socket))
    execFileSync('ssh-add', ['-q', key], { env: { ...process.env, SSH_AUTH_SOCK: socket }, stdio: 'ignore' })
    return socket
  }

  it('whose key exchange only ssh knows is reached by ssh, which is said and remembered', async () => {
    hosts.configure('host1', ['KexAlgorithms sntrup761x25519-sha512@openssh.com'])
    const { network, steps } = openWay(hosts.config)
    const connection = value(await network.connect('host1'))
    expect(connection.transport).toBe('ssh')
    expect(await printed(connection, 'hostname')).toBe('host1\n')
    expect(steps.map(({ text }) => text)).toContain(
      "Connecting with the system's ssh, because of the server's algorithms (Handshake failed: no matching key exchange algorithm).",
    )
    expect(steps.filter(({ code }) => code !== null)).toEqual([])
    steps.length = 0
    const closed = new Promise((resolve) => connection.onClose(resolve))
    connection.close()
    await closed
    value(await network.connect('host1'))
    expect(steps.filter(({ ok }) => !ok)).toEqual([])
    hosts.configure('host1', [])
  })

  it('that takes a certificate which only the agent has is reached by ssh, and nobody is asked for a password', async () => {
    const agent = await agentWith(path.join(hosts.folder, 'id_certified'))
    const config = configWith((all) =>
      all
        .replace(/ {2}IdentityFile .*\n/, '')
        .replace('IdentitiesOnly yes', 'IdentitiesOnly no')
        .replace('IdentityAgent none', `IdentityAgent ${agent}`),
    )
    const { network, steps } = openWay(config)
    expect(await printed(value(await network.connect('host1')), 'hostname')).toBe('host1\n')
    expect(steps.map(({ text }) => text).join('\n')).toContain('because of a certificate in the agent (id_certified)')
  })

  it('that asks for a second key is told which was right', async () => {
    const second = path.join(hosts.folder, 'id_second')
    execFileSync('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-f', second])
    appendFileSync(path.join(hosts.folder, 'authorized_keys'), readFileSync(`${second}.pub`))
    hosts.configure('host1', ['AuthenticationMethods publickey,publickey'])
    const first = path.join(hosts.folder, 'id_ed25519')
    const { network, steps } = openWay(
      configWith((all) => all.replace(/( {2}IdentityFile .*\n)/, `$1  IdentityFile ${second}\n`)),
    )
    value(await network.connect('host1'))
    expect(
      steps
        .filter(({ step }) => step === 'login')
        .map(({ text }) => text)
        .slice(-2),
    ).toEqual([
      `The server accepted key ${first}, and requires further authentication.`,
      expect.stringMatching(`with key ${second}\\.$`),
    ])
    const alone = openWay(hosts.config)
    expect(await alone.network.connect('host1')).toMatchObject({
      error: { code: 'login-rejected', message: expect.stringContaining('requires further authentication') as string },
    })
    hosts.configure('host1', [])
  })

  it('that has a second key proves it, and may show that one later', async () => {
    const second = path.join(hosts.folder, 'second_host_key')
    execFileSync('ssh-keygen', ['-q', '-t', 'ecdsa', '-N', '', '-f', second])
    const known = path.join(hosts.folder, 'known_hosts')
    const isKnown = (): boolean =>
      readFileSync(known, 'utf8').includes(`host1 ${readFileSync(`${second}.pub`, 'utf8').split(' ', 2).join(' ')}`)
    hosts.configure('host1', [`HostKey ${second}`])
    const config = configWith((all) => all.replace('UpdateHostKeys no', 'UpdateHostKeys yes'))
    value(await openWay(hosts.config).network.connect('host1'))
    expect(isKnown()).toBe(false)
    value(await openWay(config).network.connect('host1'))
    await until('the second key to be known', 30_000, isKnown)
    hosts.configure('host1', [`HostKey ${second}`, 'HostKeyAlgorithms ecdsa-sha2-nistp256'])
    const { network, steps } = openWay(hosts.config)
    value(await network.connect('host1'))
    expect(steps.map(({ text }) => text)).toContain(
      'curve25519-sha256 (not post-quantum), cipher aes256-gcm@openssh.com, host key ecdsa-sha2-nistp256',
    )
    hosts.configure('host1', [])
  })

  it('that forwards nothing and allows one session runs one program, and names the settings for more', async () => {
    hosts.configure('host1', ['AllowTcpForwarding no', 'MaxSessions 1'])
    for (const config of [hosts.config, certified(hosts)]) {
      const connection = value(await openWay(config).network.connect('host1'))
      const program = value(await connection.run('cat')).stream
      const settings = {
        error: {
          code: 'refused',
          hint: expect.stringContaining('AllowTcpForwarding, PermitOpen and MaxSessions') as string,
        },
      }
      expect(await connection.run('hostname')).toMatchObject(settings)
      expect(await connection.dial({ host: '127.0.0.1', port: hosts.port })).toMatchObject(settings)
      program.end('to and fro')
      expect(await text(program)).toBe('to and fro')
    }
    hosts.configure('host1', [])
  })

  it('gets no agent and no screen, whatever the configuration forwards', async () => {
    const generous = (all: string): string =>
      `ForwardAgent yes\nForwardX11 yes\nSendEnv LANG\n${all.replace('IdentityAgent none', `IdentityAgent ${path.join(hosts.folder, 'none')}`)}`
    for (const config of [configWith(generous), certified(hosts, generous)]) {
      const { network } = openWay(config)
      expect(await printed(value(await network.connect('host1')), 'echo "${SSH_AUTH_SOCK-none} ${DISPLAY-none}"')).toBe(
        'none none\n',
      )
    }
  })

  it('is told from a mistyped name; a key file that is missing is named', async () => {
    const missing = path.join(hosts.folder, 'id_mistyped')
    const refused = await run(
      'ssh-debug',
      'host1',
      '--ssh-config',
      configWith((all) => all.replace(/IdentityFile .*/, `IdentityFile ${missing}`)),
    )
    expect(refused).toMatchObject({ code: 5 })
    expect(refused.stdout).toMatch(/^jump1\n[^]*✗ login {9}jump1 rejected the login as/)
    expect(refused.stdout).toContain(`${missing} does not exist.`)
    const mistyped = await run('ssh-debug', 'hots1', '--ssh-config', hosts.config, '--json')
    expect(mistyped).toMatchObject({ code: 3 })
    expect(JSON.parse(mistyped.stdout)).toMatchObject({
      ok: false,
      hops: [
        {
          host: 'hots1',
          steps: [
            { step: 'name', ok: true },
            { step: 'connection', hint: expect.stringContaining('Your SSH configuration has no host hots1') as string },
          ],
        },
      ],
    })
  })

  it('is debugged hop by hop', async () => {
    const { code, stdout } = await run('ssh-debug', 'host1', '--ssh-config', hosts.config, '--json')
    expect(code).toBe(0)
    const { ok, transport, hops } = JSON.parse(stdout) as {
      ok: boolean
      transport: string
      hops: { host: string; steps: { step: string; ok: boolean }[] }[]
    }
    expect({ ok, transport }).toEqual({ ok: true, transport: 'ssh2' })
    const way = ['name', 'connection', 'greeting', 'host-key', 'key-exchange', 'login']
    expect(hops.map(({ host, steps }) => [host, ...steps.map(({ step }) => step)])).toEqual([
      ['jump1', ...way],
      ['host1', ...way, 'channel'],
    ])
  })
})
