import { execFileSync } from 'node:child_process'
import { hash } from 'node:crypto'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import path from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { ok } from '#core/base'
import { aliasesOf, publishedAddressOf, resolve } from './addresses'
import { containerOf } from './container.fixture'
import { defaultEndpoint, parseEndpoint } from './endpoint'
import { hasRouteTo } from './machine'
import { createUnframer } from './process'
import { lackedProgramIn, withProgramsChecked } from './programs'

test('the daemon is chosen by DOCKER_HOST, then by the context', async () => {
  const DOCKER_CONFIG = mkdtempSync(path.join(tmpdir(), 'quorate-contexts-'))
  onTestFinished(() => rmSync(DOCKER_CONFIG, { recursive: true }))
  const chosen = (variables = {}) => defaultEndpoint({ DOCKER_CONFIG, ...variables }, 'linux')
  expect(await chosen()).toEqual(ok('unix:///var/run/docker.sock'))
  const context = path.join(DOCKER_CONFIG, 'contexts', 'meta', hash('sha256', 'vm'))
  mkdirSync(context, { recursive: true })
  writeFileSync(path.join(context, 'meta.json'), '{"Endpoints":{"docker":{"Host":"ssh://me@vm:2222"}}}')
  writeFileSync(path.join(DOCKER_CONFIG, 'config.json'), '{"currentContext":"vm"}')
  expect(await chosen()).toEqual(ok('ssh://me@vm:2222'))
  expect(await chosen({ DOCKER_CONTEXT: 'gone' })).toMatchObject({ ok: false })
  const secure = await chosen({ DOCKER_HOST: 'tcp://vm', DOCKER_TLS_VERIFY: '1' })
  expect(secure.ok && parseEndpoint(secure.value)).toEqual(
    ok({ kind: 'tcp', host: 'vm', port: 2376, certs: DOCKER_CONFIG }),
  )
})

test('a route to a wider network, as of a VPN, does not lead to containers', () => {
  const route = (subnet: string, mask: string): string => `br0\t${subnet}\t00000000\t0001\t0\t0\t0\t${mask}\t0\t0\t0`
  expect(hasRouteTo(route('000012AC', '0000FFFF'), '172.18.0.2', 16)).toBe(true)
  expect(hasRouteTo(route('000010AC', '0000F0FF'), '172.18.0.2', 16)).toBe(false)
})

test('frames may be split anywhere', () => {
  const bytes = Buffer.from('\x01\0\0\0\0\0\0\x02ab\x02\0\0\0\0\0\0\0\x02\0\0\0\0\0\0\x01c')
  for (let at = 0; at <= bytes.length; at++)
    expect([bytes.subarray(0, at), bytes.subarray(at)].map(createUnframer()).join('')).toBe('abc')
})

test('an address belongs to the container that has it now', () => {
  const networks = [
    { name: 'net', IPAddress: '172.18.0.2', IPPrefixLen: 16, GlobalIPv6Address: '', Gateway: '', Aliases: [] },
  ]
  const heir = containerOf('b', { networks, published: [{ port: 9092, host: '0.0.0.0', hostPort: 29092 }] })
  const listing = {
    containers: [containerOf('a', { status: 'exited' }), heir],
    lastRunning: new Map([['a', containerOf('a', { networks })]]),
    network: { names: ['10.0.0.5'], routes: '' },
  }
  expect(aliasesOf(listing, { name: 'a', port: 1 })).not.toContain('172.18.0.2:1')
  expect(aliasesOf(listing, { name: 'b', port: 1 })).toContain('172.18.0.2:1')
  for (const host of ['localhost', 'host.docker.internal', '10.0.0.5'])
    expect(resolve(listing, { host, port: 29092 })).toEqual({ name: 'b', port: 9092 })
  expect(resolve(listing, { host: '10.0.0.6', port: 29092 })).toBeNull()
})

test.each([
  ['0.0.0.0', null, 'localhost:5442'],
  ['127.0.0.1', null, 'localhost:5442'],
  ['10.0.0.5', null, '10.0.0.5:5442'],
  ['', 'vm', 'vm:5442'],
  ['127.0.0.1', 'vm', undefined],
])('a port that is published on "%s" of the machine %s is offered as %s', (host, machine, expected) => {
  const container = containerOf('a', { published: [{ port: 5432, host, hostPort: 5442 }] })
  expect(publishedAddressOf(container, 5432, machine)).toBe(expected)
  expect(publishedAddressOf(container, 8008, machine)).toBeUndefined()
})

test.skipIf(process.platform === 'win32')('a script does not begin without a program that it calls', () => {
  const run = (script: string, PATH = '/none'): string =>
    execFileSync('/bin/sh', { input: withProgramsChecked(script), env: { PATH }, encoding: 'utf8' })
  const script = 'echo begun; echo a | tr a b'
  expect(run(script, process.env.PATH)).toBe('begun\nb\n')
  expect(lackedProgramIn(run(script))).toBe('tr')
  expect(run('echo no tr here')).toBe('no tr here\n')
})
