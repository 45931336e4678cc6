/** One server with a real Sentinel, whose names are read by dig, HAProxy, Prometheus and Consul. */
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import path from 'node:path'
import * as v from 'valibot'
import { expect, onTestFinished, test } from 'vitest'
import { present } from '#core/base'
import { parseConfig } from '#main/config'
import { DISCOVERY_ROUTES } from '#main/serve/api/discovery'
import { responseSchemaOf } from '#main/serve/api/openapi'
import { matchPath } from '#main/serve/api/input'
import { runHere } from '../support/command-here'
import { freePorts } from '../support/ports'
import { quorate } from '../support/quorate'
import { until } from '../support/until'
import { isInstalled } from './support/hashicorp'
import { prometheusInstalled, startPrometheus } from './support/prometheus'
import { RedisSentinel } from './support/redis-sentinel'
import { MONITOR, portOf, redisInstalled } from './support/redis-servers'
import { installed, PATIENCE_MS, Servers } from './support/servers'
import { programsOf } from './support/versions'

/** `freePorts` holds the UDP ports of 127.0.0.1. */
const HOST = '127.0.0.2'
const CONSUL_TOKEN = '5e5a3e00-0000-4000-8000-000000000001'
const PATIENT = { timeout: PATIENCE_MS, interval: 50 }

async function startConsul(servers: Servers) {
  const [http = 0, server, serf_lan] = await freePorts(3)
  const config = {
    bind_addr: HOST,
    client_addr: HOST,
    disable_update_check: true,
    connect: { enabled: false },
    ports: { http, server, serf_lan, serf_wan: -1, dns: -1, grpc: -1 },
    acl: { enabled: true, default_policy: 'deny', tokens: { master: CONSUL_TOKEN } },
  }
  const program = path.join(programsOf('consul') ?? '', 'consul')
  servers.start('consul', [
    program,
    'agent',
    '-dev',
    '-config-file',
    servers.file('consul.json', JSON.stringify(config)),
  ])
  const url = `http://${HOST}:${http}`
  const request = (route: string, body?: object): Promise<Response> =>
    fetch(`${url}/v1/${route}`, {
      headers: { 'X-Consul-Token': CONSUL_TOKEN },
      ...(body && { method: 'PUT', body: JSON.stringify(body) }),
    })
  await until('Consul to be ready', PATIENCE_MS, () =>
    request('acl/token/self').then(
      ({ ok }) => ok,
      () => false,
    ),
  )
  const addressesOf = async (route: string): Promise<string[]> =>
    ((await (await request(`health/service/${route}`)).json()) as { Service: { Address: string; Port: number } }[]).map(
      ({ Service }) => `${Service.Address}:${Service.Port}`,
    )
  return { url, request, addressesOf }
}

async function startWeb() {
  const web = { status: 200, address: '' }
  const server = createServer((_request, response) => response.writeHead(web.status).end())
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => server.close().closeAllConnections())
  return Object.assign(web, { address: `127.0.0.1:${(server.address() as AddressInfo).port}` })
}

const hasAll =
  redisInstalled() &&
  prometheusInstalled() &&
  isInstalled('consul') &&
  installed('bind9-dnsutils haproxy', 'dig', 'haproxy')

test.skipIf(!hasAll)('every consumer follows a failover and a failing instance', async () => {
  const servers = new Servers('discovery')
  onTestFinished(() => servers.close())
  const [redis, consul, web, [port, dnsPort, checkPort, proxyPort]] = await Promise.all([
    RedisSentinel.start(),
    startConsul(servers),
    startWeb(),
    freePorts(4),
  ])
  onTestFinished(() => redis.close())
  const data = servers.folder('data')
  const cli = (...argv: string[]) => runHere(...argv, '--data', data)
  servers.file('redis.password', MONITOR.password)
  const file = servers.file(
    'quorate.yaml',
    `clusters: [{ name: Shop cache, address: "redis://${redis.sentinels[0]}", user: ${MONITOR.user}, passwordFile: redis.password }]
discovery: { checks: ${checkPort} }
services: [{ name: static, instances: [{ address: "127.0.0.1:1", check: none }] }]`,
  )
  const server = quorate([
    'serve',
    '--config',
    file,
    '--data',
    data,
    '--port',
    `${port}`,
    '--dns-port',
    `${HOST}:${dnsPort}`,
  ])
  onTestFinished(async () => void (server.child.kill() && (await server.ended)))
  await expect.poll(() => server.told.stdout + server.told.stderr, PATIENT).toContain('Quorate is at')
  const token = (await cli('token', 'create', 'ann', '--role', 'admin')).stdout.trim()
  const limited = (await cli('token', 'create', 'lea', '--role', 'admin', '--cluster', 'Shop cache')).stdout.trim()

  async function api(method: string, route: string, body?: object, bearer = token) {
    const response = await fetch(`http://127.0.0.1:${port}/api/v1${route}`, {
      method,
      headers: { Authorization: `Bearer ${bearer}` },
      ...(body && { body: JSON.stringify(body) }),
    })
    const json: unknown = await response.json()
    const declared = DISCOVERY_ROUTES.find(
      (each) => each.method === method && matchPath(each.path, route.split('?')[0] ?? '') !== null,
    )
    if (response.ok) expect(v.safeParse(responseSchemaOf(present(declared, route)), json).issues).toBeUndefined()
    return { status: response.status, json }
  }
  const dig = (...argv: string[]) => servers.run(['dig', '-r', `@${HOST}`, '-p', `${dnsPort}`, ...argv])

  const check = ['--check', `http://${web.address}/health`, '--interval', '100ms', '--timeout', '1min']
  expect((await cli('service', 'register', 'web', web.address, ...check, '--tag', 'v2')).stdout).toContain('passing')
  const prometheus = await startPrometheus(`scrape_configs:
  - job_name: found
    http_sd_configs:
      - url: http://127.0.0.1:${port}/api/v1/discovery/prometheus?name=web
        refresh_interval: 1s
        authorization: { type: Bearer, credentials: ${token} }
    relabel_configs: [{ source_labels: [__meta_quorate_tags], target_label: tags }]`)
  onTestFinished(prometheus.close)
  const backends = redis.data.map((address) => `  server ${address} ${address} check inter 100ms fall 1 rise 1`)
  const proxyConfig = `listen primary
  bind 127.0.0.1:${proxyPort}
  timeout connect 10s
  timeout client 10s
  timeout server 10s
  option httpchk
  http-check connect addr 127.0.0.1 port ${checkPort}
  http-check send meth GET uri-lf /check/shop-cache/primary/%[srv_name]
${backends.join('\n')}\n`
  servers.start('haproxy', ['haproxy', '-db', '-f', servers.file('haproxy.cfg', proxyConfig)])

  // A node that somebody else registered is refused, and so is a missing token.
  await consul.request('catalog/register', {
    Node: 'theirs',
    Address: HOST,
    Service: { Service: 'web', Address: HOST, Port: 1 },
  })
  const publish = [
    'discovery',
    '--consul',
    consul.url,
    '--consul-token-file',
    servers.file('consul.token', CONSUL_TOKEN),
  ]
  expect((await cli(...publish, '--consul-node', 'theirs')).stderr).toContain('did not register')
  expect((await cli('discovery', '--consul', consul.url)).stderr).toContain('node:write')
  expect(await cli(...publish)).toMatchObject({ code: 0 })
  await consul.request('catalog/register', {
    Node: 'quorate',
    SkipNodeUpdate: true,
    Service: { ID: 'foreign', Service: 'static', Address: HOST, Port: 2 },
  })

  async function expectPrimary(address: string): Promise<void> {
    await expect
      .poll(() => dig('+short', 'PRIMARY.shop-cache.Quorate', 'SRV'), PATIENT)
      .toBe(`1 1 ${portOf(address)} 7f000001.addr.quorate.`)
    expect(await cli('resolve', 'shop cache')).toMatchObject({ code: 0, stdout: `${address}\n` })
    await expect.poll(() => consul.addressesOf('shop-cache?tag=primary'), PATIENT).toEqual([address])
    const proxied = () => redis.field(`127.0.0.1:${proxyPort}`, 'tcp_port').catch(() => '')
    await expect
      .poll(async () => [await proxied(), await proxied(), await proxied()], PATIENT)
      .toEqual(Array(3).fill(portOf(address)))
  }
  const first = await redis.primary()
  await expectPrimary(first)
  await expect
    .poll(() => api('GET', '/clusters/Shop%20cache/resolve?role=replica&maxLag=1MB'), PATIENT)
    .toMatchObject({ json: { addresses: { length: 2 } } })
  expect(await dig('+short', '+tcp', 'shop-cache.quorate')).toBe('127.0.0.1')
  expect(await dig('+short', 'primary.shop-cache.quorate', 'TXT')).toContain('The sentinels report')
  expect(await dig('example.test')).toContain('REFUSED')
  const beforeFailover = new Date().toISOString()

  await redis.breakOne()
  await expectPrimary(
    await until('a failover', PATIENCE_MS, async () => (await redis.primary()) !== first && redis.primary()),
  )
  expect((await cli('resolve', 'shop-cache', '--at', beforeFailover)).stdout).toBe(`${first}\n`)
  expect((await cli('events')).stdout).toContain('primary.shop-cache.quorate now points to')

  await expect.poll(() => prometheus.query(`up{instance="${web.address}",tags=",v2,"}`), PATIENT).toEqual([1])
  expect(await consul.addressesOf('web?tag=v2')).toEqual([web.address])
  web.status = 500
  await expect.poll(() => dig('+short', 'v2.web.quorate'), PATIENT).toBe('')
  expect(await cli('resolve', 'web', '--explain')).toMatchObject({
    code: 1,
    stdout: expect.stringContaining('HTTP status 500') as string,
  })
  await expect.poll(() => consul.addressesOf('web'), PATIENT).toEqual([`${HOST}:1`])

  // So many instances that dig must retry over TCP.
  for (let host = 1; host <= 20; host++)
    expect((await api('POST', '/services', { name: 'many', address: `127.0.1.${host}:1`, check: 'none' })).status).toBe(
      201,
    )
  expect(await dig('+noedns', 'many.quorate', 'SRV')).toMatch(/Truncated, retrying in TCP[^]*ANSWER: 20,/)
  const worker = { address: '127.0.0.1:2' }
  const requests: [string, string, object?][] = [
    ['POST', '/services', { name: 'worker', ttl: '1h', ...worker }],
    ['POST', '/services/worker/heartbeat', worker],
    ['GET', '/services/worker/resolve'],
    ['GET', '/services'],
    ['DELETE', '/services/many'],
    ['GET', '/discovery'],
    ['POST', '/discovery', { consul: null }],
  ]
  for (const [method, route, body] of requests) {
    expect((await api(method, route, body, 'none')).status, route).toBe(401)
    expect((await api(method, route, body, limited)).status, route).toBeOneOf([403, 404])
    expect((await api(method, route, body)).status, route).toBeOneOf([200, 201])
  }
  expect(JSON.stringify((await api('GET', '/discovery/prometheus', undefined, limited)).json)).toMatch(
    /^(?!.*worker).*Shop cache/,
  )
  expect((await api('POST', '/services', { name: 'a"\n server evil', ...worker })).status).toBe(400)
  expect((await api('DELETE', '/services/static')).json).toMatchObject({ error: { code: 'declared' } })
  // Turning it off has removed Quorate's entries, and no others.
  expect([await consul.addressesOf('shop-cache'), await consul.addressesOf('static')]).toEqual([[], [`${HOST}:2`]])

  const exported = parseConfig((await cli('config', 'export')).stdout, file, {})
  expect(exported.ok && exported.value.services?.map(({ name }) => name)).toEqual(['static', 'web', 'worker'])
  const audit = readFileSync(path.join(data, 'audit.log'), 'utf8')
  expect([
    audit.includes('services.register'),
    audit.includes('discovery.configure'),
    audit.includes(CONSUL_TOKEN),
  ]).toEqual([true, true, false])
})
