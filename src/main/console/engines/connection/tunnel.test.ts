import { afterEach, expect, it, vi } from 'vitest'
import type { SshRouteFailure } from '#contract/ssh-connection'
import type { ConnectionConfig, Engine, MemberClient } from '../engine'
import type { Tunnel, Tunnels } from '../ports'
import { connectMember } from './tunnel'
import { timeoutError } from './errors'

afterEach(() => void vi.useRealTimers())

it('a member behind a tunnel has timed out only if the route worked throughout its request', async () => {
  vi.useFakeTimers()
  const lost: SshRouteFailure = { host: 'jump1', code: 'not-reached', message: 'jump1 is not responding over SSH.' }
  let route: SshRouteFailure | null = null
  const tunnel = { via: 'db1', failure: null, findBrokenHop: async () => route } as unknown as Tunnel
  const poll: MemberClient['poll'] = (timeoutMs) =>
    new Promise(
      (resolve) =>
        void setTimeout(resolve, timeoutMs, { ok: false, connectionError: timeoutError('a:1', 'status', timeoutMs) }),
    )
  const engine = { driver: async () => ({ connect: () => ({ poll }) }) } as unknown as Engine
  const member = connectMember(
    engine,
    'a:1',
    { tls: null } as ConnectionConfig,
    { open: () => tunnel } as unknown as Tunnels,
  )
  const seen: unknown[] = []
  for (route of [null, lost, null, null]) {
    const asked = member.poll(1_500, [])
    await vi.advanceTimersByTimeAsync(1_500)
    const outcome = await asked
    seen.push(outcome.ok || [outcome.connectionError.reachability, outcome.connectionError.unreachedHost])
  }
  expect(seen).toEqual([
    ['timeout', undefined],
    ['tunnel-down', 'jump1'],
    ['tunnel-down', 'jump1'],
    ['timeout', undefined],
  ])
})
