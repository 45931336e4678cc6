/** The bodies are shortened recordings of Consul 1.7.3 and Nomad 1.11.3. The transfer follows Consul 1.22's source. */
import { describe, expect, onTestFinished, test } from 'vitest'
import { present } from '#core/base'
import type { ClusterSnapshot, Context } from '#console/operations/verb'
import { engineOf } from '../../driver-table'
import { durationMs } from './api'
import { hostOf, mockServers, NAMES, TOKEN, type Responder } from './servers.fixture'

interface View {
  leader: string | null
  term: number
  voters: readonly string[]
  isClient?: true
  version?: string
  isFull?: true
  indexes?: Readonly<Record<string, string>>
}
const raftAddress = (name: string): string => `${hostOf(name)}:8300`

function selfOf(
  engine: string,
  name: string,
  { leader, term, voters, isClient, indexes, version = '1.7.3' }: View,
): object {
  const raft = {
    applied_index: '27',
    commit_index: '28',
    fsm_pending: '0',
    last_contact: leader === name ? '0' : '31.5ms',
    last_log_index: '29',
    last_snapshot_index: '0',
    latest_configuration: `[${voters.map((each) => `{Suffrage:Voter ID:id-${each} Address:${raftAddress(each)}}`).join(' ')}]`,
    state: leader === name ? 'Leader' : leader === null ? 'Candidate' : 'Follower',
    term: String(term),
    ...(leader === name && { applied_index: '29', commit_index: '29' }),
    ...indexes,
  }
  const stats = {
    ...(!isClient && { raft }),
    runtime: { goroutines: '91' },
    [engine]: { leader_addr: leader ? raftAddress(leader) : '' },
  }
  return engine === 'consul'
    ? {
        Config: { Datacenter: 'dc1', NodeName: name, NodeID: `id-${name}`, Version: version },
        Meta: { zone: `z-${name}` },
        Stats: stats,
      }
    : {
        config: { Region: 'global', Datacenter: `z-${name}`, Version: { Version: '1.11.3' } },
        member: { Name: `${name}.global`, Tags: { id: `id-${name}` } },
        stats,
      }
}

describe.each(['consul', 'nomad'])('%s', (engine) => {
  async function start(token?: string | null, given?: readonly string[]) {
    const views: Record<string, View> = Object.fromEntries(
      NAMES.map((name) => [name, { leader: 'n1', term: 4, voters: NAMES }]),
    )
    const change = (names: readonly string[], view: Partial<View>): void => {
      for (const name of names) Object.assign(views[name] ?? {}, view)
    }
    const respond: Responder = (name, path, sent, method) => {
      const view = views[name] ?? { leader: null, term: 0, voters: [] }
      if (view.isFull) return [429, 'Your IP is issuing too many concurrent connections, please rate limit your calls']
      if (path === 'status/peers?stale') return [200, view.voters.map(raftAddress)]
      if (path === 'status/leader?stale') return [200, view.leader === null ? '""' : `"${raftAddress(view.leader)}"`]
      if (method === 'POST' && path === 'internal/acl/authorize') return [200, [{ Allow: sent === 'operator' }]]
      const successor = /^operator\/raft\/transfer-leader\?id=id-(n\d)$/.exec(path)?.[1]
      if (method === 'POST' && sent === 'operator' && successor !== undefined) {
        change(NAMES, { leader: successor })
        return [200, { Success: true }]
      }
      if (sent !== TOKEN) return [403, sent === 'expired' ? 'ACL not found' : 'Permission denied']
      if (path === 'agent/self') return [200, selfOf(engine, name, view)]
      return [
        200,
        { Servers: view.voters.map((each) => ({ ID: `id-${each}`, Name: each, SerfStatus: 'alive', Healthy: true })) },
      ]
    }
    return { change, ...(await mockServers(engine, respond, onTestFinished, token, given)) }
  }

  test('one address finds all servers, each with its own values', async () => {
    const { text, codes, moment } = await (await start()).observe()
    expect([text, codes]).toEqual([
      expect.stringMatching(/n1 is the leader.*term 4.*3 of 3 voters agree; can lose 1/),
      [],
    ])
    expect(moment.observations[2]).toMatchObject({
      name: 'n3',
      location: { zone: 'z-n3' },
      groups: [{ role: 'follower', log: { last: { value: 29n }, committed: { value: 28n }, applied: { value: 27n } } }],
      metrics: { [`${engine}.last-contact`]: 31.5, [`${engine}.apply-backlog`]: 1 },
    })
  })

  test('a server of another cluster at a guessed address gets no token', async () => {
    const { change, observe, trusted } = await start()
    change(['n3'], { voters: ['n7'] })
    expect((await observe()).margin).toMatchObject({ voters: 3, agreeing: 2 })
    expect([...trusted].sort()).toEqual(['n1', 'n2'])
  })

  test('a leader that is cut off does not count, before it steps down or after it has raised its term', async () => {
    const { change, observe } = await start()
    await observe()
    change(['n2', 'n3'], { leader: 'n2', term: 6 })
    for (const view of [{}, { leader: null, term: 14 }]) {
      change(['n1'], view)
      expect(await observe()).toMatchObject({
        text: expect.stringMatching(/n2 is the leader.*term 6/),
        margin: { agreeing: 2, canLose: 0 },
      })
    }
  })

  test('a dropped server stays visible, and the margin follows the new voters', async () => {
    const { change, observe, kill } = await start()
    await observe()
    kill('n3')
    change(NAMES, { voters: ['n1', 'n2'] })
    const { margin, codes, text } = await observe()
    expect(margin).toMatchObject({ voters: 2, canLose: 0 })
    expect([codes, text]).toEqual([
      expect.arrayContaining(['node-failed']),
      expect.stringMatching(/losing one more stops writes.*n3 is no longer in the Raft/),
    ])
  })

  test.each([
    [null, /requires a token.*--token-file/],
    ['“quoted”', /non-ASCII character\. Copy only the token’s value/],
    ['expired', /does not accept the token/],
    ['powerless', /lacks the agent:read privilege.*policy = "read"/],
  ])('the token %s is explained', async (token, reason) => {
    expect((await (await start(token)).observe()).reasons).toMatch(reason)
  })

  test('a server without a leader is not believed that the token is invalid', async () => {
    const { change, observe } = await start('expired')
    change(NAMES, { leader: null })
    expect((await observe()).reasons).toMatch(/has no leader, so it cannot verify the token/)
  })

  test.each([{ last_log_index: '31' }, { fsm_pending: '2' }])(
    'entries that wait at the leader stop writes: %o',
    async (indexes) => {
      const { change, observe } = await start()
      await observe()
      change(['n1'], { indexes })
      expect((await observe(8)).writes).toBe('accepted')
      expect(await observe(12)).toMatchObject({ writes: 'refused', codes: ['writes-stalled'] })
    },
  )

  test('a follower that answers heartbeats and stores nothing does not count', async () => {
    const { change, observe } = await start()
    change(['n1', 'n2'], { indexes: { last_log_index: '40', commit_index: '40', applied_index: '40' } })
    await observe()
    expect(await observe(44)).toMatchObject({
      writes: 'accepted',
      margin: { canLose: 0 },
      codes: expect.arrayContaining(['member-stalled']),
    })
  })

  test.each([
    ['n1', 'partial'],
    ['n3', 'accepted'],
  ])('if %s turns new clients away at the first look, writes are %s', async (name, writes) => {
    const { change, observe } = await start(TOKEN, NAMES)
    change([name], { isFull: true })
    const seen = await observe()
    expect(seen).toMatchObject({ writes, codes: expect.arrayContaining(['connections-rejected']) })
    expect(seen.moment.expected).toHaveLength(3)
  })

  if (engine === 'consul')
    test('a switchover needs a recent version and operator:write', async () => {
      const { change, observe, endpointOf } = await start()
      const { OPERATIONS } = present(await engineOf({ engine })?.loadOperations?.(), 'it has verbs')
      const verb = present(OPERATIONS.verbs[0], 'the first is the switchover')
      const snapshot = () =>
        observe().then((seen) => ({ moment: seen.moment, derivation: seen }) as unknown as ClusterSnapshot)
      const contextOf = (password: string, mayChange: boolean) => {
        const logins = {
          auth: { user: '', password },
          monitoringAuth: { user: '', password: TOKEN },
          replication: null,
        }
        const control = (id: string) =>
          OPERATIONS.openControl(endpointOf(id.slice(-2)), { tls: null, tunnel: null, mayChange, ...logins })
        return { control, observe: snapshot } as unknown as Context<{ close(): void }>
      }
      expect(verb.whyNot?.(await snapshot())?.message.en).toMatch(/1\.15/)
      change(NAMES, { version: '1.22.0' })
      expect(verb.whyNot?.(await snapshot())).toBeNull()

      const plan = verb.plan(await snapshot(), { to: 'id-n3', waive: [] }, undefined)
      if ('code' in plan) throw new Error(plan.message.en)
      const privileges = plan.conditions.find(({ code }) => code === 'privileges')
      expect((await privileges?.check(contextOf(TOKEN, false)))?.message.en).toMatch(/operator = "write"/)
      expect(await privileges?.check(contextOf('operator', false))).toBeNull()
      await plan.steps[0]?.send?.(contextOf('operator', true))
      expect(await plan.steps[0]?.isDone?.(contextOf('operator', false))).toBe(true)
      expect((await observe()).text).toMatch(/n3 is the leader/)
    })

  test('a client agent is refused with the address of a server', async () => {
    const { change, observe } = await start()
    change(['n2'], { isClient: true })
    expect((await observe()).reasons).toMatch(/client, not a server.*such as 127\.0\.0\.21:/)
  })
})

test('durations', () => {
  expect(['1m2.5s', '500µs', 'never', '0', '3x'].map((text) => durationMs(text))).toEqual([62_500, 0.5, NaN, NaN, NaN])
})
