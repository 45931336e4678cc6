/**
 * The command line with Node for Windows, under Wine. Engines and the SSH server run on Linux, at the same loopback.
 */
import { execFileSync, spawn, spawnSync } from 'node:child_process'
import { generateKeyPairSync } from 'node:crypto'
import { once } from 'node:events'
import { closeSync, mkdirSync, openSync, readFileSync, writeFileSync } from 'node:fs'
import { userInfo } from 'node:os'
import path from 'node:path'
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest'
import { fetchNode, NODE_BUILDS } from '#scripts/setup/node-builds.mjs'
import { MockApiServer, podOf } from '#main/kubernetes/mock.fixture'
import { startSshHost } from '../../e2e/support/ssh-host'
import { startRedis } from '../../integration/engines/support/lone-redis'
import { Servers } from '../../integration/engines/support/servers'
import { built } from '../../integration/support/built'
import { EtcdTestCluster } from '../../integration/support/etcd-cluster'

const PATIENT = { timeout: 90_000 }
const servers = new Servers('wine')
const prefix = servers.folder('prefix')
const node = await fetchNode(NODE_BUILDS.wine)
const env = {
  PATH: process.env['PATH'],
  HOME: servers.folder('home'),
  WINEPREFIX: prefix,
  WINEDEBUG: '-all',
  WINEDLLOVERRIDES: 'mscoree=;mshtml=',
  WINEPATH: `C:\\My Tools;Z:${path.dirname(node).replaceAll('/', '\\')}`,
}
const onC = (file: string): string => path.join(prefix, 'drive_c', file)
let [redis, runs] = ['', 0]

function put(file: string, ...lines: string[]): void {
  mkdirSync(path.dirname(onC(file)), { recursive: true })
  writeFileSync(onC(file), `${lines.join('\r\n')}\r\n`)
}

/** Output goes to a file, since Node for Windows cannot write to a pipe of Linux. */
function start(...args: string[]) {
  const file = path.join(servers.directory, `${runs++}.log`)
  const log = openSync(file, 'a')
  const child = spawn('wine', [node, `Z:${built.cliEntry}`, ...args], {
    env,
    cwd: onC(''),
    stdio: ['ignore', log, log],
  })
  closeSync(log)
  const output = (): string => readFileSync(file, 'utf8')
  return { child, output, ended: once(child, 'exit').then(() => `exit ${child.exitCode}\n${output()}`) }
}

async function quorate(...args: string[]): Promise<string> {
  const output = await start(...args).ended
  expect(output).toMatch(/^exit 0/)
  return output
}

beforeAll(async () => {
  execFileSync('wineserver', ['-p60'], { env, stdio: 'ignore' })
  execFileSync('wine', ['winecfg', '-v', 'win10'], { env, stdio: 'ignore' })
  redis = await startRedis(servers, 'redis')
})
afterAll(async () => {
  // Ends the processes of this prefix only.
  spawnSync('wineserver', ['-k'], { env })
  await servers.close()
})

it('runs the sandbox, alerts through a .cmd receiver, and locks its data until it is killed', async () => {
  const data = ['--data', 'C:\\My Data']
  const serve = start('serve', ...data)
  await expect.poll(serve.output, PATIENT).toContain('http://')
  await expect.poll(() => start('status', ...data).ended, PATIENT).toMatch(/Writes go on|Idle/)
  put('My Tools/page.cmd', '@node "%~dp0page.cjs" %*')
  put(
    'My Tools/page.cjs',
    `const fs = require('fs')`,
    `fs.appendFileSync('C:/paged', JSON.stringify(process.argv.slice(2)) + fs.readFileSync(0))`,
  )
  put('paged')
  const words = ['two words', 'a&b', '']
  await quorate('alerts', 'receivers', 'add', ...data, '--', 'page', ...words)
  await quorate('cluster', 'fault', 'kill', 'Local cluster', 'n1', ...data)
  await expect.poll(() => readFileSync(onC('paged'), 'utf8'), PATIENT).toContain('node-failed')
  expect(readFileSync(onC('paged'), 'utf8')).toContain(JSON.stringify(words))

  // A stopped holder has no heartbeat.
  serve.child.kill('SIGSTOP')
  await expect.poll(start('serve', ...data).output, PATIENT).toContain('in use by quorate serve')
  serve.child.kill('SIGKILL')
  const next = start('serve', ...data)
  await expect.poll(next.output, PATIENT).toContain('http://')
  next.child.kill('SIGKILL')
})

it("observes through SSH, by the user's and the system's configuration, and through a ProxyCommand", async () => {
  const [host, etcd] = await Promise.all([startSshHost('unused'), EtcdTestCluster.start({ members: 1 })])
  onTestFinished(async () => void (await Promise.all([host.close(), etcd.close()])))
  const ssh = `users/${userInfo().username}/.ssh`
  const { privateKey } = generateKeyPairSync('rsa', { modulusLength: 3072 })
  put(`${ssh}/id_rsa`, String(privateKey.export({ type: 'pkcs1', format: 'pem' })))
  put('ProgramData/ssh/ssh_config', 'User deploy', 'HostName 127.0.0.1')
  put(`${ssh}/config`, 'Include hosts/*')
  put(
    `${ssh}/hosts/all`,
    'Host bastion',
    `Port ${host.port}`,
    'Match originalhost proxied exec "exit 0"',
    `Port ${host.port}`,
    'ProxyCommand node C:/relay.cjs %p',
  )
  put(
    'relay.cjs',
    `require('fs').writeFileSync('C:/relayed', 'yes')`,
    `process.stdin.pipe(require('net').connect(process.argv[2], '127.0.0.1')).pipe(process.stdout)`,
  )
  const flags = ['--accept-new', '--allow-commands']
  for (const address of [`redis://${redis}`, `etcd://${etcd.endpoints.join()}`])
    expect(await quorate('observe', address, '--via', 'bastion', ...flags)).toMatch(/Writes go on|Idle/)
  await quorate('observe', `redis://${redis}`, '--via', 'proxied', ...flags)
  expect(readFileSync(onC('relayed'), 'utf8')).toBe('yes')
})

it.each(['token', 'token.cmd'])('observes through port-forward, with the exec plug-in %s', async (command) => {
  const api = await MockApiServer.start()
  onTestFinished(() => api.close())
  const port = Number(redis.split(':')[1])
  api.put('pods', podOf('cache-0', { ip: '127.0.0.1', image: 'redis', ports: [port] }))
  put('My Tools/token.cmd', `@echo {"status":{"token":"${api.token}"}}`)
  const file = api.kubeconfig({ user: { exec: { apiVersion: 'client.authentication.k8s.io/v1', command } } })
  await quorate(
    'observe',
    `redis://cache-0:${port}`,
    '--via',
    'k8s://test/db',
    '--kubeconfig',
    `Z:${file}`,
    '--allow-commands',
  )
  expect(api.requests.join()).toContain('portforward')
})
