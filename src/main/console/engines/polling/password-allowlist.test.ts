import { expect, onTestFinished, test } from 'vitest'
import type { MemberResponse, Engine } from '../engine'
import { ObservedCluster } from './observed-cluster'
import type { TlsMaterial } from '../connection/tls'
import { buildObservation } from './observation-builders'
import { createSessionDriver } from './session'
import { DriverError, authFailedError } from '../connection/errors'

const member = (id: string) => ({ id, name: id, addresses: [`${id}:1`], voter: true })

/**
 * The given member names three others, and vouches for one. The one that lets everybody in vouches for a further one.
 */
async function looked(tls: TlsMaterial | null) {
  const gotPassword = new Set<string>()
  const answers: Record<string, Partial<MemberResponse>> = {
    given: { members: ['given', 'copy', 'open', 'locked'].map(member), allowedEndpoints: ['copy:1'] },
    open: { members: ['open', 'friend'].map(member), allowedEndpoints: ['open:1', 'friend:1'] },
  }
  const engine: Engine = {
    id: 'toy',
    name: 'Toy',
    tls: { scheme: 'toys' },
    defaultPort: 1,
    fields: [],
    rules: [],
    greeting: { send: '', pattern: /toy/ },
    forgetsMembers: true,
    hasUntrustedMembers: true,
    driver: async () =>
      createSessionDriver(engine, ({ endpoint, host, access: { auth } }) => ({
        read: async () => {
          if (auth !== null) gotPassword.add(host)
          else if (host !== 'open') throw new DriverError(authFailedError(endpoint, null))
          return {
            clusterId: 'one',
            memberId: host,
            members: [member(host)],
            report: buildObservation({ rttMs: 1, groups: [], version: '1' }),
            ...answers[host],
          }
        },
      })),
  }
  const target = { endpoints: ['given:1'], tls: null, auth: { user: 'me', password: 'sesame' } }
  const cluster = new ObservedCluster({
    clusterId: 'c',
    engine,
    target,
    tls,
    tunnels: null,
    withheld: null,
    nowMs: () => 0,
    timeoutMs: 60_000,
  })
  onTestFinished(() => cluster.close())
  await cluster.discover()
  return {
    gotPassword: [...gotPassword].sort(),
    said: Object.fromEntries(cluster.moment().observations.map(({ nodeId, reason }) => [nodeId, reason ?? 'ok'])),
  }
}

test('a host that is known only by hearsay is asked without the password, and vouches for nobody', async () => {
  const { gotPassword, said } = await looked(null)
  expect(gotPassword).toEqual(['copy', 'given'])
  expect(said).toMatchObject({
    copy: 'ok',
    open: 'ok',
    locked: expect.stringContaining('If this server is a member, add its address') as string,
  })
})

test("a certificate proves a member only if the cluster's own authority is checked", async () => {
  const tls = { ca: 'the authority', certificate: null, key: null, serverName: null }
  expect((await looked(tls)).gotPassword).toHaveLength(5)
  for (const weak of [
    { ...tls, ca: null },
    { ...tls, verify: 'none' as const },
  ])
    expect((await looked(weak)).gotPassword).toEqual(['copy', 'given'])
})
