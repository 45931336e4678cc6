/** Receivers against a real Alertmanager, a real SMTP server, TLS and a proxy. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { createServer as createHttpServer } from 'node:http'
import { createServer as createHttpsServer } from 'node:https'
import { connect, type AddressInfo, type Server } from 'node:net'
import path from 'node:path'
import { text } from 'node:stream/consumers'
import { SMTPServer } from 'smtp-server'
import { expect, onTestFinished, test, vi } from 'vitest'
import type { Service } from '#contract/receivers'
import { built } from './support/built'
import { localhostCertificate } from './support/certificate'
import { startConsole, value } from './support/console'
import { etcdInstalled, EtcdTestCluster } from './support/etcd-cluster'
import { temporaryFolder } from './support/folders'
import { freePorts } from './support/ports'
import { run } from './support/quorate'
import { until } from './support/until'
import { installed } from './engines/support/servers'

const TIMEOUT_MS = 60_000
const TLS = localhostCertificate()
const MAIL = { from: 'Quorate <quorate@example.com>', to: ['ops@example.com'] }

async function listen(server: Server): Promise<number> {
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => void server.close())
  return (server.address() as AddressInfo).port
}

async function startMailServer(options: ConstructorParameters<typeof SMTPServer>[0] = {}) {
  const [mails, logins] = [[] as string[], [] as boolean[]]
  const server = new SMTPServer({
    ...TLS,
    disableReverseLookup: true,
    onAuth: ({ password }, { secure }, done) => {
      logins.push(secure)
      if (password === 's3cret') done(null, { user: 'me' })
      else done(new Error('No.'))
    },
    onData: (stream, _session, done) =>
      void text(stream).then((mail) => {
        mails.push(mail.replaceAll('=\r\n', ''))
        done()
      }),
    ...options,
  }).on('error', () => undefined)
  return { mails, logins, port: await listen(server.server) }
}

async function startAlertmanager() {
  const [folder, [port]] = [temporaryFolder(), await freePorts(1)]
  writeFileSync(path.join(folder, 'alertmanager.yml'), 'route: { receiver: none }\nreceivers: [{ name: none }]\n')
  const alertmanager = spawn(
    'prometheus-alertmanager',
    [
      `--config.file=${folder}/alertmanager.yml`,
      `--storage.path=${folder}/alertmanager`,
      `--web.listen-address=127.0.0.1:${port}`,
      '--cluster.listen-address=',
    ],
    { stdio: 'ignore' },
  )
  onTestFinished(() => void alertmanager.kill('SIGKILL'))
  const active = (): Promise<{ labels: Record<string, string>; generatorURL: string }[]> =>
    fetch(`http://127.0.0.1:${port}/api/v2/alerts`).then(
      (response) => response.json() as Promise<never>,
      () => [],
    )
  return { port, active }
}

async function startServe(args: readonly string[]) {
  const child = spawn(process.execPath, [built.cliEntry, 'serve', ...args], { stdio: ['ignore', 'pipe', 'pipe'] })
  const exit = once(child, 'close')
  const kill = (): Promise<unknown> => {
    child.kill('SIGKILL')
    return exit
  }
  onTestFinished(async () => void (await kill()))
  let output = ''
  for (const stream of [child.stdout, child.stderr])
    stream.setEncoding('utf8').on('data', (part: string) => (output += part))
  const url = await until(
    'the address',
    TIMEOUT_MS,
    () => /Quorate is at (http:\S+)/.exec(output)?.[1],
    () => output,
  )
  return { url, kill }
}

/** Returns a function that adds a receiver and tests it. */
async function startTester(): Promise<(target: Service) => Promise<string>> {
  const secrets = {
    seal: (plain: string) => Promise.resolve(btoa(plain)),
    unseal: (sealed: string) => Promise.resolve(atob(sealed)),
  }
  const { client } = await startConsole(undefined, { secrets })
  return async (target) => {
    const { id } = value(await client.call('receivers.add', { clusterId: null, target }))
    const tested = await client.call('receivers.test', { receiverId: id })
    return tested.ok ? 'delivered' : tested.error.message
  }
}

test('a login reaches a mail server only over TLS that is trusted', async () => {
  const [tryOut, starting, secure, plain] = await Promise.all([
    startTester(),
    startMailServer(),
    startMailServer({ secure: true }),
    startMailServer({ disabledCommands: ['STARTTLS'], allowInsecureAuth: true }),
  ])
  const login = { kind: 'email', ...MAIL, user: 'me', secret: 's3cret' } as const
  const url = `smtp://localhost:${starting.port}`
  expect(await tryOut({ ...login, url })).toMatch(/certificate is not trusted/)
  expect(await tryOut({ ...login, ca: TLS.cert, url: `smtp://localhost:${plain.port}` })).toMatch(
    /does not offer STARTTLS/,
  )
  expect([starting.logins, plain.logins]).toEqual([[], []])
  expect(await tryOut({ ...login, ca: TLS.cert, url, secret: 'wrong' })).toMatch(/refused the login with status 535/)
  expect(await tryOut({ ...login, ca: TLS.cert, url })).toBe('delivered')
  expect(await tryOut({ ...login, ca: TLS.cert, url: `smtps://localhost:${secure.port}` })).toBe('delivered')
  expect([...starting.logins, ...secure.logins]).toEqual([true, true, true])
  expect(secure.mails).toEqual([expect.stringContaining('Subject: [Info] test: This is a test from Quorate.')])
})

test('HTTPS passes a proxy in a tunnel, and needs the private authority', async () => {
  const port = await listen(createHttpsServer(TLS, (_request, response) => response.end()))
  const tunnels: string[] = []
  const proxy = createHttpServer().on('connect', ({ url = '', headers }, client) => {
    if (headers['proxy-authorization'] === undefined) return void client.end('HTTP/1.1 403 Forbidden\r\n\r\n')
    tunnels.push(url)
    const server = connect(port, '127.0.0.1', () => client.write('HTTP/1.1 200 OK\r\n\r\n'))
    for (const socket of [client, server]) socket.on('error', () => undefined)
    client.pipe(server).pipe(client)
  })
  const [proxyPort, tryOut] = [await listen(proxy), await startTester()]
  onTestFinished(() => void vi.unstubAllEnvs())
  const target = { kind: 'slack', url: `https://localhost:${port}/hook`, ca: TLS.cert } as const
  vi.stubEnv('no_proxy', 'localhost')
  vi.stubEnv('https_proxy', `http://127.0.0.1:${proxyPort}`)
  expect(await tryOut({ kind: 'slack', url: target.url })).toMatch(/certificate is not trusted/)
  expect(await tryOut(target)).toBe('delivered')
  vi.stubEnv('no_proxy', 'other.test')
  expect(await tryOut(target)).toBe('The proxy responded with status 403.')
  vi.stubEnv('https_proxy', `http://me:pw@localhost:${proxyPort}`)
  expect(await tryOut(target)).toBe('delivered')
  expect(await tryOut({ ...target, url: `https://127.0.0.1:${port}/` })).toMatch(/certificate is not trusted/)
  expect(tunnels).toEqual([`localhost:${port}`, `127.0.0.1:${port}`])
})

test('a recipient that is deferred or refused is reported, with the reason of the mail server', async () => {
  const refusal = (text: string, responseCode: number): Error => Object.assign(new Error(text), { responseCode })
  const tryOut = await startTester()
  const { port } = await startMailServer({
    authOptional: true,
    onAuth: (_login, _session, done) => done(refusal('5.7.30 Basic authentication is not supported', 550)),
    onRcptTo: ({ address }, _session, done) => done(/^\d/.test(address) ? refusal('Not now', parseInt(address)) : null),
  })
  const target = { kind: 'email', ...MAIL, url: `smtp://localhost:${port}`, ca: TLS.cert } as const
  expect(await tryOut({ ...target, to: ['ok@example.com', '450@example.com', '550@example.com'] })).toMatch(
    /deferred .* for 450@example.com, and refused .* for 550@example.com.*Not now/,
  )
  expect(await tryOut({ ...target, user: 'me', secret: 's3cret' })).toContain('5.7.30 Basic authentication')
})

test.skipIf(!installed('prometheus-alertmanager', 'prometheus-alertmanager'))(
  'Alertmanager begins and ends an alert, whatever the clock of the console',
  async () => {
    const { port, active } = await startAlertmanager()
    for (const minutes of [-10, 2, 40 * 24 * 60]) {
      const { client, service } = await startConsole(undefined, { nowMs: () => Date.now() + minutes * 60_000 })
      const target = { kind: 'alertmanager', url: `http://127.0.0.1:${port}` } as const
      value(await client.call('receivers.add', { clusterId: null, target }))
      service.notices.raise('disk', 'critical', 'notice.history.disk-full', {}, false)
      await until('the alert', TIMEOUT_MS, async () => (await active()).length === 1)
      service.notices.withdraw('disk')
      await until('its end', TIMEOUT_MS, async () => (await active()).length === 0)
      await service.stop()
    }
  },
)

test.skipIf(!etcdInstalled() || !installed('prometheus-alertmanager', 'prometheus-alertmanager'))(
  'a member fails: Alertmanager has its alert, and people get two mails although the server is killed',
  async () => {
    const [folder, { port, active }] = [temporaryFolder(), await startAlertmanager()]
    const file = (name: string, content: string): string => {
      writeFileSync(path.join(folder, name), content)
      return path.join(folder, name)
    }
    const [etcd, { mails, port: mailPort }] = [
      await EtcdTestCluster.start({ isCalm: true }),
      await startMailServer({ authOptional: true }),
    ]
    onTestFinished(() => etcd.close())
    let beats = 0
    const beatPort = await listen(createHttpServer((_request, response) => response.end(String(++beats))))
    const config = file(
      'quorate.yaml',
      `clusters:
  - { name: store, address: "etcd://${etcd.endpoints.map((each) => each.replace(/^.*\/\//, '')).join(',')}" }
receivers:
  - { name: pager, kind: alertmanager, url: "http://127.0.0.1:${port}" }
  - { name: mail, kind: email, urlFile: ${file('mail.url', `smtp://127.0.0.1:${mailPort}`)}, from: q@example.com, to: ops@example.com }
heartbeat: { url: "http://127.0.0.1:${beatPort}/", every: 1s }
`,
    )
    const data = ['--data', path.join(folder, 'data')]
    const first = await startServe([...data, '--config', config])
    await until('two heartbeats', TIMEOUT_MS, () => beats >= 2)
    const { name = '' } = (await etcd.byRank()).at(-1) ?? {}
    await etcd.kill(name)
    const alert = await until('the alert', TIMEOUT_MS, async () =>
      (await active()).find(({ labels }) => labels['alertname'] === 'node-failed'),
    )
    expect(alert).toMatchObject({ labels: { cluster: 'store', member: name } })
    expect(alert.generatorURL).toContain(`${first.url}#/clusters/`)
    await until('the mail to be recorded', TIMEOUT_MS, async () => {
      const { stdout } = await run('alerts', 'receivers', ...data)
      return /email.*delivered/.test(stdout)
    })
    await first.kill()

    await startServe([...data, '--config', config])
    etcd.restart(name)
    await until('the end', TIMEOUT_MS, async () => mails.length >= 2 && (await active()).length === 0)
    expect(mails.map((mail) => /^Subject: \[(\w+)] store: /m.exec(mail)?.[1])).toEqual([
      expect.stringMatching(/Warning|Critical/),
      'Resolved',
    ])
    expect(mails[0]).toContain('/alerts?incident')
  },
)
