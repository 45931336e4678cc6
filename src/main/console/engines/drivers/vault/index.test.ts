/** The bodies are shortened recordings of Vault 2.0.1. */
import { expect, onTestFinished, test, vi } from 'vitest'
import { hostOf, mockServers, NAMES, TOKEN, type Responder } from '../hashicorp/servers.fixture'
import { identify } from './identity'

interface View {
  leader: string | null
  isSealed?: boolean
  isConnected?: boolean
  clusterId?: string
  token?: string
  isUnreadable?: boolean
  isAuditFailing?: boolean
}

async function start(given?: readonly string[]) {
  const views: Record<string, View> = Object.fromEntries(NAMES.map((name) => [name, { leader: 'n1' }]))
  const respond: Responder = (name, path, sent) => {
    const {
      leader = null,
      isSealed = false,
      isConnected = true,
      clusterId = '957faaec',
      token = TOKEN,
    } = views[name] ?? {}
    const health = {
      initialized: true,
      sealed: isSealed,
      standby: leader !== name,
      version: '2.0.1',
      enterprise: false,
    }
    if (views[name]?.isUnreadable) return [502, '']
    if (isSealed) return [503, path === 'sys/health' ? health : { errors: ['Vault is sealed'] }]
    if (path === 'sys/health')
      return leader === name
        ? [200, { ...health, cluster_id: clusterId }]
        : [isConnected ? 429 : 474, { ...health, cluster_id: clusterId, ha_connection_healthy: isConnected }]
    if (path === 'sys/leader') {
      const urlAt = (port: number): string => (leader === null ? '' : `https://${hostOf(leader)}:${port}`)
      const indexes = { raft_committed_index: 60, raft_applied_index: leader === name ? 60 : 59 }
      return [
        200,
        // OpenBao omits `is_self` when it is false.
        {
          ...(leader === name && { is_self: true }),
          leader_address: urlAt(8200),
          leader_cluster_address: urlAt(8201),
          ...indexes,
        },
      ]
    }
    if (views[leader ?? '']?.isAuditFailing) return [500, { errors: ['internal error'] }]
    if (sent !== token || !path.endsWith('/state')) return [403, { errors: ['permission denied'] }]
    const servers = NAMES.map((id) => {
      const status = id === leader ? 'leader' : 'voter'
      return [
        id,
        { id, address: `${hostOf(id)}:8201`, last_contact: '4.638043305s', last_term: 3, healthy: true, status },
      ]
    })
    return [200, { data: { leader, servers: Object.fromEntries(servers) } }]
  }
  const change = (names: readonly string[], view: Partial<View>): void => {
    for (const name of names) Object.assign(views[name] ?? {}, view)
  }
  return { change, ...(await mockServers('vault', respond, onTestFinished, TOKEN, given)) }
}

test('a standby leads to all members, and its term stays unknown', async () => {
  const { text, codes, moment } = await (await start()).observe()
  expect([text, codes]).toEqual([
    expect.stringMatching(/n1 is the leader.*term 3.*3 of 3 voters agree; can lose 1/),
    [],
  ])
  expect(moment.observations[1]?.groups).toMatchObject([
    {
      role: 'follower',
      fence: { unknown: 'not-supported' },
      log: { committed: { value: 60n }, applied: { value: 59n } },
    },
  ])
})

test('a sealed member does not count, and with a dead one there is no quorum', async () => {
  const { change, observe, kill, trusted } = await start()
  change(['n3'], { isSealed: true })
  const { issues, margin, text, codes } = await observe()
  expect(text).toMatch(/^Writes go on\..* n3 is sealed/)
  expect(codes).not.toContain('members-disagree')
  expect(margin).toMatchObject({ voters: 3, answering: 3, agreeing: 2, canLose: 0 })
  expect(issues).toContainEqual(expect.objectContaining({ code: 'vault.sealed', nodeId: 'n3', severity: 'warning' }))
  expect(trusted).not.toContain('n3')

  kill('n1')
  change(['n2'], { isConnected: false })
  expect(await observe()).toMatchObject({ state: 'no-quorum', codes: expect.arrayContaining(['vault.sealed']) })
})

test.each([{ leader: null }, { isConnected: false, leader: 'n3' }])(
  'a member that is cut off does not count: %o',
  async (view) => {
    const { change, observe } = await start()
    await observe()
    change(['n2', 'n3'], { leader: 'n3' })
    change(['n1'], view)
    expect(await observe()).toMatchObject({
      text: expect.stringMatching(/n3 is the leader/),
      margin: { agreeing: 2, canLose: 0 },
    })
  },
)

test('after a stall of the active node, the standbys count until their next heartbeat is overdue', async () => {
  const { change, observe } = await start()
  await observe()
  const now = performance.now.bind(performance)
  let skippedMs = 0
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => now() + skippedMs)
  onTestFinished(() => clock.mockRestore())
  const agreeingAfterStall = async () => {
    change(['n1'], { isUnreadable: true })
    await observe()
    skippedMs += 7_000
    change(['n1'], { isUnreadable: false })
    change(['n2', 'n3'], { isConnected: false })
    await observe()
    return (await observe()).margin.agreeing
  }
  expect(await agreeingAfterStall()).toBe(3)
  change(['n2'], { isConnected: true })
  skippedMs += 7_000
  expect((await observe()).margin.agreeing).toBe(2)
  expect(await agreeingAfterStall()).toBeLessThan(2)
})

test('an expired token raises an alert, and hides no member', async () => {
  const { change, observe } = await start()
  await observe()
  change(NAMES, { token: 'another' })
  expect(await observe(24)).toMatchObject({ state: 'quorate', codes: ['vault.token-refused'] })
})

test('writes stop while the active node fails authenticated requests', async () => {
  const { change, observe } = await start()
  await observe()
  change(['n1'], { isAuditFailing: true })
  expect((await observe(4)).writes).toBe('accepted')
  expect(await observe(4)).toMatchObject({ writes: 'refused', codes: ['vault.requests-failing'] })
  change(NAMES, { leader: 'n2' })
  expect(await observe(4)).toMatchObject({ writes: 'accepted', codes: [] })
})

test.each([[NAMES], [['n1']], [['n2']]])('so does a first look at %s, which gets no member list', async (given) => {
  const { change, observe } = await start(given)
  change(['n1'], { isAuditFailing: true })
  expect(await observe()).toMatchObject({
    writes: 'refused',
    codes: ['vault.requests-failing'],
    text: expect.stringMatching(/^Writes have stopped.*internal error/),
  })
  change(['n1'], { isAuditFailing: false })
  expect((await observe()).text).toMatch(/^Writes go on.*3 of 3 voters/)
})

test.each([
  [false, 'accepted'],
  [true, 'unknown'],
])('the active node cannot be polled, and forwarding fails: %s', async (isAuditFailing, writes) => {
  vi.useFakeTimers({ toFake: ['performance'] })
  onTestFinished(() => void vi.useRealTimers())
  const { change, observe } = await start()
  await observe()
  change(['n1'], { isUnreadable: true, isAuditFailing })
  vi.advanceTimersByTime(15_000)
  expect((await observe(16)).writes).toBe(writes)
})

test('a given address that has never responded is no further voter', async () => {
  const { kill, observe } = await start(NAMES)
  kill('n1')
  expect((await observe()).margin).toMatchObject({ voters: 3, answering: 2 })
})

test('another cluster at a guessed address gets no token', async () => {
  const { change, observe, trusted } = await start()
  change(['n3'], { clusterId: 'other' })
  expect((await observe()).margin.agreeing).toBe(2)
  expect(trusted).not.toContain('n3')
})

test.each([
  [{ isSealed: true }, /is sealed.*vault operator unseal/],
  [{ leader: null }, /cannot reach an active node/],
  [{ token: 'another' }, /lacks read on sys\/storage\/raft\/autopilot\/state/],
])('the only address is explained: %o', async (view, reason) => {
  const { change, observe } = await start()
  change(['n2'], view)
  expect((await observe()).reasons).toMatch(reason)
})

test('standbys on one host are told apart by their api_addr or cluster port, and never guessed', () => {
  const member = (id: string, raft: string, api = '') => ({
    id,
    name: id,
    voter: true,
    addresses: [],
    notes: { raft, api },
  })
  const members = [
    member('a', '127.0.0.1:8201'),
    member('b', '127.0.0.1:7000', '127.0.0.1:9000'),
    member('c', '127.0.0.1:7005'),
  ]
  const found = [8200, 9000, 9100].map((port) => identify(`localhost:${port}`, members, [], null)?.id)
  expect(found).toEqual(['a', 'b', undefined])
})
