import { describe, expect, test } from 'vitest'
import { parseAssignment } from '#contract/plans'
import type { Objection } from '#console/operations/set/hook'
import { judge } from '#console/operations/set/judgement'
import { spelled } from '#console/operations/set/refusals'
import type { ClusterSnapshot } from '#console/operations/verb'
import { parseMemberStatus } from '../responses'
import type { Change, PatroniContext } from './control'
import { SET_HOOK } from './set'

const IDS = ['n1', 'n2']
const CLUSTER = {
  info: { id: 'orders', name: 'orders' },
  moment: {
    expected: IDS.map((id) => ({ id, name: id })),
    observations: [{ nodeId: 'n1', groups: [], extras: { scope: 'shop' } }],
  },
} as unknown as ClusterSnapshot

interface Installation {
  readonly config?: object
  readonly version?: string
  readonly tags?: object
  readonly leaderRole?: string
}

/** Reads and reviews the change on a primary and a standby. */
async function review({ config = {}, version = '4.1.0', tags, leaderRole = 'primary' }: Installation, text: string) {
  const sent: Change['body'][] = []
  const control = (id: string) => ({
    config: async () => JSON.stringify(config),
    async status() {
      const own = id === 'n1' ? { role: leaderRole, xlog: { location: 1 } } : { role: 'replica', xlog: {} }
      return parseMemberStatus(JSON.stringify({ patroni: { version, scope: 'shop' }, state: 'running', tags, ...own }))
    },
    send: async ({ body }: Change) => ({ status: 200, reason: String(sent.push(body)) }),
  })
  const context = { control } as unknown as PatroniContext
  const assignments = spelled(
    SET_HOOK,
    text.split(' ').flatMap((each) => parseAssignment(each) ?? []),
  )
  const changes = []
  const readings: Record<string, Awaited<ReturnType<typeof SET_HOOK.read>>> = {}
  for (const id of IDS) {
    const reading = await SET_HOOK.read(context, CLUSTER, id, assignments)
    if ('kind' in reading) return { objection: reading as Objection | undefined, sent }
    readings[id] = reading
    changes.push({ ...reading, memberId: id, name: id })
  }
  const [patch] = changes.flatMap((each) => SET_HOOK.write(CLUSTER, each))
  await patch?.send?.(context)
  await patch?.undo?.(context)
  return { objection: judge({ hook: SET_HOOK, cluster: CLUSTER, assignments }, readings).objection, sent }
}

describe('Patroni’s own settings', () => {
  test.each<[string, Installation, object, object]>([
    [
      'ttl=20 loop_wait=6 retry_timeout=7',
      { config: { ttl: 30 } },
      { ttl: 20, loop_wait: 6, retry_timeout: 7 },
      { ttl: 30, loop_wait: null, retry_timeout: null },
    ],
    [
      'synchronous_mode=ON',
      { config: { synchronous_mode: false } },
      { synchronous_mode: true },
      { synchronous_mode: false },
    ],
    ['patroni.synchronous_mode=quorum', {}, { synchronous_mode: 'quorum' }, { synchronous_mode: null }],
    [
      'master_start_timeout=60',
      { config: { master_start_timeout: 90 } },
      { primary_start_timeout: 60 },
      { primary_start_timeout: null },
    ],
    ['primary_start_timeout=60', { version: '2.1.7' }, { master_start_timeout: 60 }, { master_start_timeout: null }],
    [
      'maximum_lag_on_failover=1048576',
      { config: { maximum_lag_on_failover: 0 } },
      { maximum_lag_on_failover: 1_048_576 },
      { maximum_lag_on_failover: 0 },
    ],
  ])('%s is patched with its JSON type, and undone to the stored entry', async (text, installation, ...sent) =>
    expect(await review(installation, text)).toEqual({ objection: undefined, sent }),
  )

  test.each<[string, Installation, Objection['kind']]>([
    ['ttl=19 loop_wait=1 retry_timeout=3', {}, 'invalid'],
    ['retry_timeout=2', {}, 'invalid'],
    ['loop_wait=0', {}, 'invalid'],
    ['ttl=40s', {}, 'invalid'],
    ['maximum_lag_on_failover=1MB', {}, 'invalid'],
    ['failsafe_mode=maybe', {}, 'invalid'],
    ['failsafe_mode=true', { version: '2.1.7' }, 'invalid'],
    ['synchronous_mode=quorum', { version: '3.3.0' }, 'invalid'],
    ['synchronous_mode=true', { tags: { nosync: true } }, 'invalid'],
    ['synchronous_mode=true', { leaderRole: 'standby_leader' }, 'invalid'],
    ['synchronous_mode=off', { config: { synchronous_mode: 'on' } }, 'durability'],
    ['maximum_lag_on_failover=2000000', {}, 'durability'],
  ])('%s is refused with %j', async (text, installation, kind) =>
    expect((await review(installation, text)).objection?.kind).toBe(kind),
  )

  test.each(['ttl=20', 'loop_wait=15', 'retry_timeout=20', 'ttl=20 retry_timeout=9', 'ttl=20 loop_wait=18'])(
    '%s breaks loop_wait + 2 × retry_timeout ≤ ttl, and the advised values do not',
    async (text) => {
      const { objection } = await review({}, text)
      const [, advised = ''] = objection?.advice?.en.split('quorate plan orders set ') ?? []
      expect(advised).toContain(text.split(' ').at(-1))
      expect((await review({}, advised)).objection).toBeUndefined()
    },
  )

  test('the command to change one by hand has the typed value', () =>
    expect(SET_HOOK.byHand({ name: 'synchronous_mode', value: 'false' }, CLUSTER)).toEqual([
      'patronictl edit-config shop --force -s synchronous_mode=false',
    ]))
})
