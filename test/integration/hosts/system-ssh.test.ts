/** Hosts that only the system's own `ssh` can reach: real servers behind a jump host. */
import { execFileSync } from 'node:child_process'
import { copyFileSync, existsSync, readdirSync, readFileSync } from 'node:fs'
import path from 'node:path'
import { text } from 'node:stream/consumers'
import { describe, expect, it } from 'vitest'
import type { Prompter } from '#main/ssh'
import { ALL_VARIANTS } from '../../variants'
import { clientOf, untilState, value } from '../support/console'
import { temporaryFolder } from '../support/folders'
import { run } from '../support/quorate'
import { startServe } from '../support/serve-process'
import { certified, mayHaveHosts, openWay, printed, startHosts } from '../support/ssh-hosts'
import { until } from '../support/until'

/** Programs of this machine that were started with this configuration. */
const running = (config: string): readonly string[] =>
  readdirSync('/proc')
    .filter((name) => /^\d+$/.test(name))
    .flatMap((pid) => {
      try {
        const command = readFileSync(`/proc/${pid}/cmdline`, 'utf8').replaceAll('\0', ' ')
        return /\bssh\b/.test(command) && command.includes(config) ? [command] : []
      } catch {
        return []
      }
    })

describe.skipIf(!mayHaveHosts())("the system's ssh", () => {
  it('logs in with a certificate, runs commands and dials; nothing of it stays behind', async () => {
    const hosts = startHosts(1, 1)
    const config = certified(hosts)
    const { network } = openWay(config)
    const connection = value(await network.connect('host1'))
    expect(connection.transport).toBe('ssh')
    expect(await printed(connection, 'hostname; cat <<"END"\nthree  \'words\' \\n\nEND')).toBe(
      "host1\nthree  'words' \\n\n",
    )
    expect((await printed(connection, 'head -c 5000000 /dev/zero')).length).toBe(5_000_000)
    const echo = value(await connection.run('echo complaint >&2; cat')).stream
    echo.end('to and fro')
    expect(await text(echo)).toBe('to and fro')

    const [, address = '', port = ''] =
      /Host host1\n.*HostName (\S+)\n.*Port (\d+)/.exec(readFileSync(config, 'utf8')) ?? []
    const server = value(await connection.dial({ host: address, port: Number(port) }))
    expect(String(await new Promise((resolve) => server.once('data', resolve)))).toMatch(/^SSH-2.0/)
    server.destroy()
    expect(await connection.dial({ host: '127.0.0.1', port: 9 })).toMatchObject({
      ok: false,
      error: { code: 'not-reached' },
    })

    const listener = value(
      await connection.run(
        `exec node -e 'require("net").createServer((s) => s.end("a file")).listen("/run/test", () => console.log("ready"))'`,
      ),
    ).stream
    await new Promise((resolve) => listener.once('data', resolve))
    expect(await text(value(await connection.dial({ path: '/run/test' })))).toBe('a file')
    listener.destroy()

    const closed = new Promise((resolve) => connection.onClose(resolve))
    hosts.act('stop', 'host1')
    expect(await closed).toMatchObject({ code: 'connection-lost' })
    await until('every ssh to end', 30_000, () => running(config).length === 0)
  })

  it('runs no command of the configuration before somebody has agreed to it', async () => {
    const hosts = startHosts(1, 1)
    const trace = path.join(hosts.folder, 'was-run')
    const config = certified(hosts, (all) =>
      all.replace(
        'ProxyJump jump1',
        `ProxyCommand sh -c 'touch ${trace}; exec ssh -F ${hosts.config} -W [%h]:%p jump1'`,
      ),
    )
    const refused = await run('ssh-debug', 'host1', '--ssh-config', config, '--accept-new')
    expect(refused.stdout).toContain(`ProxyCommand sh -c 'touch ${trace};`)
    expect(refused.stdout).toContain('--allow-commands')
    expect(existsSync(trace)).toBe(false)
    const allowed = await run('ssh-debug', 'host1', '--ssh-config', config, '--allow-commands', '--json')
    expect(JSON.parse(allowed.stdout)).toMatchObject({ ok: true, transport: 'ssh' })
    expect(existsSync(trace)).toBe(true)
  })

  it('asks for a new key and a passphrase as Quorate does, and takes no changed key, whatever the configuration says', async () => {
    const hosts = startHosts(1, 1)
    const key = path.join(hosts.folder, 'locked')
    for (const end of ['', '-cert.pub']) copyFileSync(path.join(hosts.folder, `id_certified${end}`), `${key}${end}`)
    execFileSync('ssh-keygen', ['-q', '-p', '-P', '', '-N', 'open sesame', '-f', key])
    const known = path.join(hosts.folder, 'known')
    const config = certified(hosts, (all) =>
      all
        .replaceAll('id_certified', 'locked')
        .replace(/UserKnownHostsFile .*/, `UserKnownHostsFile ${known}`)
        .replace('StrictHostKeyChecking yes', 'StrictHostKeyChecking ask'),
    )
    expect(await openWay(config).network.connect('host1')).toMatchObject({ ok: false, error: { code: 'host-unknown' } })

    const asked: string[] = []
    const passphrases = Array<string>(2).fill(`passphrase ${key}`)
    const newKey: Prompter['newKey'] = ({ host, type, fingerprint, file }) => {
      asked.push(`${host} ${type} ${fingerprint.length} ${file}`)
      return Promise.resolve(true)
    }
    const wrong = openWay(config, { newKey, secret: () => Promise.resolve('open barley') })
    expect(await wrong.network.connect('host1')).toMatchObject({ ok: false, error: { code: 'login-rejected' } })
    const right = openWay(config, {
      newKey,
      secret: ({ kind, text: about, isRepeated }) => {
        asked.push(`${kind} ${about}`)
        return Promise.resolve(isRepeated ? 'open sesame' : 'open barley')
      },
    })
    expect(await printed(value(await right.network.connect('host1')), 'hostname')).toBe('host1\n')
    expect(asked).toEqual([
      `jump1 ssh-ed25519 50 ${known}`,
      ...passphrases,
      `host1 ssh-ed25519 50 ${known}`,
      ...passphrases,
    ])

    for (const [name, way] of [
      ['jump1', 'ProxyJump jump1'],
      ['host1', ''],
    ] as const) {
      hosts.act('new-key', name)
      const careless = certified(hosts, (all) =>
        all.replace('StrictHostKeyChecking yes', 'StrictHostKeyChecking no').replace('ProxyJump jump1', way),
      )
      const changed = await openWay(careless, {}, true).network.connect('host1')
      expect(changed).toMatchObject({ ok: false, error: { code: 'host-key-changed' } })
      expect(!changed.ok && changed.error.message).toContain(`${name} has changed`)
    }
  })

  it.runIf(ALL_VARIANTS)('carries a whole cluster, and ends with a console that is killed', async () => {
    const hosts = startHosts(1, 1)
    const config = certified(hosts)
    const data = temporaryFolder()
    expect(
      await run('cluster', 'up', 'one', '--nodes', '1', '--hosts', 'host1', '--ssh-config', config, '--data', data),
    ).toMatchObject({ code: 0, stderr: '' })
    const serve = await startServe(['--data', data])
    const client = clientOf(serve.url)
    const [info] = value(await client.call('clusters.list', {}))
    await untilState(client, info?.id ?? '', 'quorate')
    expect(running(config)).not.toEqual([])
    serve.process.kill('SIGKILL')
    await serve.exit
    await until('every ssh to end', 30_000, () => running(config).length === 0)
  })
})
