import net from 'node:net'
import tls from 'node:tls'
import { expect, onTestFinished, test, vi } from 'vitest'
import { freePorts } from '#test/integration/support/ports'
import { encodeWelcome, framed, PROTOCOL_VERSION } from '../../core/wire'
import { dialMember, HANDSHAKE_LIMITS } from '../handshake'
import type { Credentials } from '#trust/credentials'
import { anAuthority, credentialsOf } from '#trust/credentials.fixture'
import { TCP_LIMITS } from './limits'
import { TcpTransport } from './transport'
import type { TcpMember, TcpOptions } from './types'

interface Node {
  readonly transport: TcpTransport
  readonly received: string[]
  readonly warnings: string[]
  readonly fromClients: string[]
}

async function node(nodeId: string, members: readonly TcpMember[], overrides: Partial<TcpOptions> = {}): Promise<Node> {
  const received: string[] = []
  const warnings: string[] = []
  const fromClients: string[] = []
  const self = members.find((member) => member.nodeId === nodeId)
  const transport = new TcpTransport({
    credentials: credentialsOf('peer', nodeId),
    protocol: 'raft',
    requiresClientProtocol: false,
    listen: { host: '127.0.0.1', port: self?.port ?? 0 },
    members,
    nowMs: () => performance.now(),
    random: Math.random,
    log: {
      info: () => {
        /* ignored */
      },
      warn: (text) => warnings.push(text),
      error: (text) => warnings.push(text),
    },
    onFrame: (from, frame) => received.push(`${from}:${Buffer.from(frame).toString()}`),
    onClient: (connection) => ({
      onFrame: (frame) => {
        fromClients.push(Buffer.from(frame).toString())
        connection.send(Buffer.from(`re ${Buffer.from(frame).toString()}`))
      },
      onClose: () => {
        fromClients.push('closed')
      },
    }),
    ...overrides,
  })
  const started = await transport.start()
  expect(started.ok).toBe(true)
  onTestFinished(
    () =>
      new Promise<void>((resolve) => {
        transport.close(resolve)
      }),
  )
  return { transport, received, warnings, fromClients }
}

async function members(count: number): Promise<TcpMember[]> {
  return (await freePorts(count)).map((port, i) => ({ nodeId: `n${i + 1}`, host: '127.0.0.1', port }))
}

const connected = (each: Node, peerId: string): Promise<void> =>
  vi.waitFor(() => {
    expect(each.transport.statistics().find((link) => link.peerId === peerId)).toMatchObject({
      connected: true,
      rttMs: expect.any(Number) as number,
    })
  })

interface TestConnection {
  readonly socket: net.Socket
  readonly frames: string[]
}

/** Dials with these credentials. Resolves with the established connection, or the reason for the failure. */
function dial(
  member: TcpMember | undefined,
  credentials: Credentials,
  protocol = 'raft',
): Promise<TestConnection | string> {
  const frames: string[] = []
  return new Promise((resolve) => {
    const dialled = dialMember({
      credentials,
      protocol,
      member: member ?? { nodeId: 'n1', host: '127.0.0.1', port: 1 },
      timeoutMs: 20_000,
      frameBytesMax: 1024,
      onWelcome: (socket) => {
        resolve({ socket, frames })
      },
      onFrame: (frame) => {
        frames.push(Buffer.from(frame).toString())
      },
      onEnd: (reason) => {
        resolve(reason)
      },
    })
    onTestFinished(() => {
      dialled.end('the test is over')
    })
  })
}

async function connectClient(member: TcpMember | undefined): Promise<TestConnection> {
  const result = await dial(member, credentialsOf('client', 'clients'))
  if (typeof result === 'string') throw new Error(result)
  return result
}

test('frames reach the peer in order, and the round trip is measured', async () => {
  const all = await members(2)
  const [one, two] = [await node('n1', all), await node('n2', all)]
  await connected(one, 'n2')
  for (let i = 0; i < 100; i += 1) one.transport.send('n2', Buffer.from(String(i)))
  await vi.waitFor(() => {
    expect(two.received).toHaveLength(100)
  })
  expect(two.received).toEqual(Array.from({ length: 100 }, (_, i) => `n1:${i}`))
  expect(one.transport.statistics()[0]?.bytesPerSecond).toBeGreaterThan(0)
  await expect.poll(() => one.transport.statistics()[0]?.silentForMs).toBeLessThan(1_000)
})

test('a restarted peer is redialled', async () => {
  const all = await members(2)
  const one = await node('n1', all)
  const two = await node('n2', all)
  await connected(one, 'n2')
  await new Promise<void>((resolve) => {
    two.transport.close(resolve)
  })
  await vi.waitFor(() => {
    expect(one.transport.statistics()[0]).toMatchObject({ connected: false, rttMs: null })
  })
  one.transport.send('n2', Buffer.from('into the void'))
  const again = await node('n2', all)
  await connected(one, 'n2')
  one.transport.send('n2', Buffer.from('hello'))
  await vi.waitFor(() => {
    expect(again.received).toEqual(['n1:hello'])
  })
})

test('a peer is gone when its port is closed, not before it has started or when a connection breaks', async () => {
  const all = await members(2)
  const gone: string[] = []
  const one = await node('n1', all, { onGone: (peerId) => gone.push(peerId) })
  const two = await node('n2', all)
  await connected(one, 'n2')
  two.transport.setMembers([])
  await vi.waitFor(() => {
    expect(one.warnings).not.toEqual([])
  }, 30_000)
  expect(gone).toEqual([])
  await new Promise<void>((resolve) => {
    two.transport.close(resolve)
  })
  await vi.waitFor(() => {
    expect(gone).toContain('n2')
  }, 30_000)
})

test('a connection of another node, protocol or kind is refused with the reason', async () => {
  const all = await members(2)
  await node('n1', all)
  const [one] = all
  const peer = credentialsOf('peer', 'n2')
  expect(await dial(one, credentialsOf('peer', 'n7'))).toContain('does not know this node as a member')
  expect(await dial(one, peer, 'paxos')).toContain('its group runs raft')
  expect(await dial(one, credentialsOf('client', 'clients'), 'pbft')).toContain('its group runs raft')
  expect(await dial(one && { ...one, nodeId: 'n3' }, peer)).toContain('it is node n1')
  expect(await dial(one, peer)).toMatchObject({ frames: [] })
  expect(await dial(one, credentialsOf('client', 'clients'), '')).toMatchObject({ frames: [] })
})

test('a certificate is valid for one name and one kind of holder', async () => {
  const all = await members(3)
  const one = await node('n1', all)
  const [n2, client] = [credentialsOf('peer', 'n2'), credentialsOf('client', 'clients')]
  for (const forged of [
    { ...n2, name: 'n3' },
    { ...client, kind: 'peer' as const, name: 'n2' },
    { ...n2, kind: 'client' as const },
    { ...n2, name: 'n3', salt: client.salt },
  ]) {
    expect(await dial(all[0], forged)).toContain('made for another name')
  }
  expect(one.transport.statistics().every(({ silentForMs }) => silentForMs === null)).toBe(true)
})

test('a certificate of another cluster is rejected without affecting peers, on the port and on the local socket', async () => {
  const all = await members(2)
  const [one, two] = [await node('n1', all), await node('n2', all)]
  await connected(one, 'n2')
  const other = anAuthority()
  const stranger = credentialsOf('peer', 'n2', { authority: other })
  const elsewhere = { ...stranger, clusterId: 'no local socket has this name' }
  for (const credentials of [stranger, elsewhere])
    expect(await dial(all[0], credentials)).toContain('no member of this cluster')
  await vi.waitFor(() => {
    expect(one.transport.authFailures).toBe(2)
  })
  two.transport.send('n1', Buffer.from('still here'))
  await vi.waitFor(() => {
    expect(one.received).toEqual(['n2:still here'])
  })
})

test('a member of another machine is reached over TLS', async () => {
  const all = await members(2)
  // No local socket has the name of this address.
  const far = all.map((member) => ({ ...member, host: '127.0.0.1' }))
  vi.stubEnv('TMPDIR', '/nowhere')
  onTestFinished(() => {
    vi.unstubAllEnvs()
  })
  const [one, two] = [await node('n1', far), await node('n2', far)]
  await connected(one, 'n2')
  one.transport.send('n2', Buffer.alloc(3 * 1024 * 1024, 'x'))
  await vi.waitFor(() => {
    expect(two.received[0]?.length).toBe(3 * 1024 * 1024 + 3)
  })
})

const REPLIES = 10_000
test('a stopping node delivers its last replies to a TLS client', async () => {
  vi.stubEnv('TMPDIR', '/nowhere')
  onTestFinished(() => {
    vi.unstubAllEnvs()
  })
  const all = await members(1)
  const one = await node('n1', all, {
    onClient: (connection) => ({
      onFrame: () => {
        // More than the socket buffer holds.
        for (let i = 0; i < REPLIES; i += 1) connection.send(Buffer.alloc(1_000))
        one.transport.close(() => {
          /* not awaited */
        })
      },
      onClose: () => {
        /* expected */
      },
    }),
  })
  const client = await connectClient(all[0])
  client.socket.write(framed([Buffer.from('a')]))
  await vi.waitFor(() => {
    expect(client.frames).toHaveLength(REPLIES)
  })
})

test('a PBFT client must declare the protocol', async () => {
  const all = await members(1)
  await node('n1', all, { protocol: 'pbft', requiresClientProtocol: true })
  const client = credentialsOf('client', 'clients')
  expect(await dial(all[0], client, '')).toContain('its group runs pbft')
  expect(await dial(all[0], client, 'pbft')).toMatchObject({ frames: [] })
})

test('members can be added and removed at run time', async () => {
  const all = await members(3)
  const [first, second] = [all.slice(0, 2), all]
  const [one, two] = [await node('n1', first), await node('n2', first)]
  await connected(one, 'n2')
  const three = await node('n3', second)
  for (const each of [one, two]) each.transport.setMembers(second)
  await connected(one, 'n3')
  await connected(three, 'n1')
  one.transport.send('n3', Buffer.from('welcome'))
  await vi.waitFor(() => {
    expect(three.received).toEqual(['n1:welcome'])
  })
  one.transport.setMembers(all.filter(({ nodeId }) => nodeId !== 'n2'))
  expect(one.transport.statistics().map(({ peerId }) => peerId)).toEqual(['n3'])
  expect(await dial(all[0], credentialsOf('peer', 'n2'))).toContain('does not know this node as a member')
})

test('a member that moved is dialled at its new address, and its link rules still apply', async () => {
  const all = await members(2)
  const one = await node('n1', all)
  one.transport.setRules([{ to: 'n2', cut: false, latencyMs: 60, jitterMs: 0, loss: 0, bytesPerSecondMax: null }])
  const [port = 0] = await freePorts(1)
  const moved = all.map((member, i) => (i === 1 ? { ...member, port } : member))
  await node('n2', moved)
  one.transport.setMembers(moved)
  await connected(one, 'n2')
  expect(one.transport.statistics()[0]?.rttMs).toBeGreaterThanOrEqual(55)
})

test('a dialler that reaches another cluster warns once', async () => {
  const all = await members(2)
  await node('n2', all, { credentials: credentialsOf('peer', 'n2', { authority: anAuthority() }) })
  const one = await node('n1', all)
  await vi.waitFor(() => {
    expect(one.warnings).toHaveLength(1)
  })
  expect(one.warnings[0]).toContain('no member of this cluster')
})

test('unauthenticated garbage and oversized client frames close the connection, not the node', async () => {
  const all = await members(2)
  const one = await node('n1', all)
  const port = all[0]?.port ?? 0
  for (const bytes of ['GET / HTTP/1.1\r\n\r\n', '\0\0\0\0', '\x03\0\0\0abc']) {
    const socket = net.connect({ host: '127.0.0.1', port })
    socket
      .on('error', () => {
        /* close follows */
      })
      .resume()
    socket.write(bytes)
    await new Promise((resolve) => {
      socket.once('close', resolve)
    })
  }
  const client = await connectClient(all[0])
  const prefix = Buffer.alloc(4)
  prefix.writeUInt32LE(TCP_LIMITS.clientFrameBytesMax + 1)
  client.socket.write(prefix)
  await vi.waitFor(() => {
    expect(one.fromClients).toEqual(['closed'])
  })
})

test('unauthenticated connections time out, and the oldest is closed when there are too many', async () => {
  const all = await members(1)
  const one = await node('n1', all)
  const port = all[0]?.port ?? 0
  const closedAfterMs: number[] = []
  for (let i = 0; i <= HANDSHAKE_LIMITS.unauthenticatedMax; i += 1) {
    const begunMs = performance.now()
    const socket = net
      .connect({ host: '127.0.0.1', port })
      .on('error', () => {
        /* close follows */
      })
      .resume()
    socket.once('close', () => {
      closedAfterMs[i] = performance.now() - begunMs
    })
    await new Promise((resolve) => {
      socket.once('connect', resolve)
    })
  }
  await vi.waitFor(() => {
    expect(closedAfterMs[0]).toBeDefined()
  })
  const client = await connectClient(all[0])
  client.socket.write(framed([Buffer.from('let in')]))
  await vi.waitFor(() => {
    expect(one.fromClients).toEqual(['let in'])
  })
  await vi.waitFor(() => {
    expect(closedAfterMs.filter((ms) => ms > 0)).toHaveLength(HANDSHAKE_LIMITS.unauthenticatedMax + 1)
  }, HANDSHAKE_LIMITS.proofTimeoutMs + 6_000)
  expect(client.socket.destroyed).toBe(false)
})

test('clients use the same listener and get their replies', async () => {
  const all = await members(1)
  const one = await node('n1', all)
  const client = await connectClient(all[0])
  client.socket.write(framed([Buffer.from('a')]))
  client.socket.write(framed([Buffer.from('b')]))
  await vi.waitFor(() => {
    expect(client.frames).toEqual(['re a', 're b'])
  })
  expect(one.fromClients).toEqual(['a', 'b'])
})

test('a cut shows as not connected at both ends, and heals', async () => {
  const all = await members(2)
  const [one, two] = [await node('n1', all), await node('n2', all)]
  await connected(one, 'n2')
  await connected(two, 'n1')
  one.transport.setRules([{ to: 'n2', cut: true, latencyMs: 0, jitterMs: 0, loss: 0, bytesPerSecondMax: null }])
  one.transport.send('n2', Buffer.from('lost'))
  await vi.waitFor(() => {
    for (const each of [one, two])
      expect(each.transport.statistics()[0]).toMatchObject({ connected: false, rttMs: null })
  })
  one.transport.setRules([])
  await connected(one, 'n2')
  await connected(two, 'n1')
  expect(two.received).toEqual([])
})

test('a port in use is reported', async () => {
  const all = await members(1)
  await node('n1', all)
  const second = new TcpTransport({
    credentials: credentialsOf('peer', 'n1'),
    protocol: 'raft',
    requiresClientProtocol: false,
    listen: { host: '127.0.0.1', port: all[0]?.port ?? 0 },
    members: all,
    nowMs: () => 0,
    random: () => 0,
    log: {
      info: () => {
        /* quiet */
      },
      warn: () => {
        /* quiet */
      },
      error: () => {
        /* quiet */
      },
    },
    onFrame: () => {
      /* none */
    },
    onClient: () => ({
      onFrame: () => {
        /* none */
      },
      onClose: () => {
        /* none */
      },
    }),
  })
  expect(await second.start()).toMatchObject({ ok: false, error: { code: 'port-in-use' } })
})

test('groups share a link, and each frame arrives with the number of its group', async () => {
  const all = await members(2)
  const received: string[] = []
  const [one] = await Promise.all([
    node('n1', all),
    node('n2', all, { onFrame: (_from, frame, group) => received.push(`${group}:${Buffer.from(frame).toString()}`) }),
  ])
  await connected(one, 'n2')
  for (const group of [0, 1, 300]) one.transport.forGroup(group).send('n2', Buffer.from('hello'))
  await vi.waitFor(() => {
    expect(received).toEqual(['0:hello', '1:hello', '300:hello'])
  })
})

test('NODE_TLS_REJECT_UNAUTHORIZED=0 lets no impostor pass for a member', async () => {
  const [member] = await members(1)
  const { context, clusterId, salt } = credentialsOf('peer', 'n1', { authority: anAuthority() })
  const welcome = framed([
    encodeWelcome({ version: PROTOCOL_VERSION, refusal: null, clusterId, nodeId: 'n1', protocol: 'raft', salt }),
  ])
  const impostor = net.createServer((raw) => {
    const socket = new tls.TLSSocket(raw, { isServer: true, secureContext: context })
    socket.on('error', () => undefined).once('data', () => socket.write(welcome))
  })
  await new Promise<void>((resolve) => impostor.listen(member?.port, '127.0.0.1', resolve))
  vi.stubEnv('NODE_TLS_REJECT_UNAUTHORIZED', '0')
  onTestFinished(() => {
    vi.unstubAllEnvs()
    impostor.close()
  })
  const result = await dial(member, credentialsOf('client', 'clients'))
  expect(typeof result === 'string' ? result : 'welcome').toContain('no member of this cluster')
})

test('an optional frame reaches its group', async () => {
  const all = await members(2)
  const received: unknown[] = []
  const one = await node('n1', all)
  await node('n2', all, { onFrame: (from, frame, group) => received.push([from, group, ...frame]) })
  await connected(one, 'n2')
  one.transport.sendOptional('n2', 127, Uint8Array.of(2))
  await expect.poll(() => received).toEqual([['n1', 127, 2]])
})
