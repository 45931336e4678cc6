/** Members that say what no file, socket or terminal can take. */
import * as v from 'valibot'
import { expect, onTestFinished, test } from 'vitest'
import type { MemberResponse, Engine } from '../engine'
import { MEMBERS_MAX } from '../limits'
import type { KnownMember } from './membership'
import { ObservedCluster } from './observed-cluster'
import { recordSchema } from '../attach/stored-record'
import { buildObservation } from './observation-builders'
import { createSessionDriver } from './session'

const LONG = 'x'.repeat(3_000)
const member = (id: string, more: Partial<KnownMember> = {}): KnownMember => ({
  id,
  name: id,
  addresses: [],
  voter: true,
  ...more,
})

async function after(...answers: Partial<MemberResponse>[]) {
  let told: Partial<MemberResponse> = {}
  const engine: Engine = {
    id: 'toy',
    name: 'Toy',
    tls: { scheme: 'toys' },
    defaultPort: 1,
    fields: [],
    rules: [],
    greeting: { send: '', pattern: /toy/ },
    driver: async () =>
      createSessionDriver(engine, () => ({
        read: async () => ({
          clusterId: 'one',
          memberId: 'a',
          members: [member('a')],
          report: buildObservation({ rttMs: 1, groups: [], version: '1' }),
          ...told,
        }),
      })),
  }
  const target = { endpoints: ['a:1'], tls: null, auth: null }
  const cluster = new ObservedCluster({
    clusterId: 'c',
    engine,
    target,
    tls: null,
    tunnels: null,
    withheld: null,
    nowMs: () => 0,
    timeoutMs: 60_000,
  })
  onTestFinished(() => cluster.close())
  for (told of answers) await cluster.observeAll()
  expect(
    v.is(recordSchema, { target, password: { kind: 'none' }, key: { kind: 'none' }, membership: cluster.membership }),
  ).toBe(true)
  return cluster
}

test('long names, notes and addresses, and ports that cannot be, leave a record that the next start reads', async () => {
  const addresses = [`${LONG}:1`, 'b:99999', 'b:0', 'b\u001b:1', 'b:2']
  const { membership } = await after({
    members: [
      member('a', { name: `a\n${LONG}`, notes: { note: LONG } }),
      member('b', { addresses }),
      member(LONG),
      member(''),
    ],
  })
  expect(membership.members).toMatchObject([
    { name: expect.stringMatching(/^a x+$/) as string },
    { addresses: ['b:2'] },
  ])
})

test.for([{ clusterId: LONG }, { memberId: LONG }, { memberId: '' }])(
  'an id that cannot be kept is a bad answer (%#)',
  async (answer) => {
    expect((await after(answer)).moment().observations).toMatchObject([
      { reason: expect.stringContaining('its id is empty or too long') as string },
    ])
  },
)

test('members may be called like what every object has', async () => {
  const ids = ['a', 'constructor', '__proto__']
  expect((await after({ members: ids.map((id) => member(id)) })).membership.members.map(({ id }) => id)).toEqual(ids)
})

test('a member that names other members in each round does not fill the list', async () => {
  const rounds = Array.from({ length: 50 }, (_, round) => ({
    members: [member('a'), member(`b${round}`), member(`c${round}`)],
  }))
  expect((await after(...rounds)).membership.members).toHaveLength(MEMBERS_MAX)
})
