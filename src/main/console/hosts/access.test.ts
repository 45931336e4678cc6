import { spawn } from 'node:child_process'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import path from 'node:path'
import { Duplex } from 'node:stream'
import { expect, it, onTestFinished, vi } from 'vitest'
import { hostedMembersOf } from '#contract/hosts'
import { fail, ok } from '#core/base'
import { MemberHosts } from './member-hosts'
import { UsedHosts } from './used-hosts'

it.each([
  ['majority', 'leader', true],
  ['primary', 'primary', true],
  ['last-view', 'primary', false],
])('under the rule %s, a %s is listed as a leader: %s', (rule, role, isLeader) => {
  const derivation = { rule, topology: { nodes: [{ id: 'a', role, reachability: 'ok' }] } }
  const members = [{ id: 'a', endpoint: 'h:1' }]
  const [member] = hostedMembersOf(
    derivation as never,
    members as never,
    () => ({ host: 'h' }),
    () => true,
  )
  expect(member?.isLeader).toBe(isLeader)
})

it('gives up on a host that hangs', async () => {
  const hosts = new MemberHosts({ network: () => ({ connect: () => new Promise(() => undefined) }) } as never)
  expect(await hosts.read({ host: 'db1' }, 'true', { timeoutMs: 1 })).toMatchObject({ error: { code: 'timeout' } })
})

it.skipIf(process.platform !== 'linux')("counts a member's host, but neither a jump host nor a placement", async () => {
  const run = async (script: string) => {
    const { stdin, stdout } = spawn('sh', ['-c', script])
    return ok({ stream: Duplex.from({ readable: stdout, writable: stdin }).on('error', () => undefined) })
  }
  const [connect, onMetrics] = [vi.fn(async (_name: string) => ok({ transport: 'ssh2', run })), vi.fn()]
  const used = new UsedHosts({
    nowMs: Date.now,
    onMetrics,
    network: () => ({ connect, isConnected: () => false }),
    clusters: () => [{ id: 'c', paused: false }],
    stateOf: () => null,
    targetOf: () => ({ via: 'bastion', sshConfig: '/dev/null' }),
    attached: {
      placed: () => [1, 2].map((n) => ({ id: `n${n}`, endpoint: `10.0.0.${n}:1`, host: `db${n}` })),
      hosted: () => [{ nodeId: 'n1', service: { host: 'db1', sshConfig: '/dev/null' } }],
      pathsOf: () => ['/dev/shm/no such $(folder)/*'],
      onHostResponse: () => undefined,
    },
  } as never)
  onTestFinished(() => used.close())
  used.watch(() => undefined)
  await vi.waitUntil(() => new Set(onMetrics.mock.calls.map(([name]) => name)).size === 2, 20_000)
  expect(connect.mock.calls.flat().sort()).toEqual(['bastion', 'db1'])
  expect(used.statusesFor('c')).toMatchObject([
    {
      name: 'db1',
      nodeIds: ['n1'],
      diskShare: null,
      memoryShare: expect.any(Number),
      volumes: [{ mount: '/dev/shm' }],
    },
    { name: 'bastion', diskShare: null, memoryShare: null, clock: null },
  ])
})

it('knows the route to a host with each connection attempt, also if its configuration was unreadable before', async () => {
  const folder = mkdtempSync(path.join(tmpdir(), 'quorate-hosts-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const sshConfig = path.join(folder, 'config')
  const routes: unknown[] = []
  const connect = async () => fail('timeout', 'No response.')
  const used: UsedHosts = new UsedHosts({
    nowMs: Date.now,
    onStep: () => routes.push(used.list()[0]?.via),
    network: () => ({ connect, isConnected: () => false }),
    clusters: () => [{ id: 'c', paused: false }],
    stateOf: () => null,
    targetOf: () => ({ via: 'db1', sshConfig }),
  } as never)
  onTestFinished(() => used.close())
  used.watch(() => undefined)
  await vi.waitUntil(() => routes.length > 0, 20_000)
  writeFileSync(sshConfig, 'Host db1\n  ProxyJump bastion\n')
  used.retryAll()
  await vi.waitUntil(() => routes.length > 1, 20_000)
  expect(routes.slice(0, 2)).toEqual([[], ['bastion']])
})
