import { expect, test } from 'vitest'
import type { NodeObservation } from '#core/observation'
import { proxyOffers, type Watched } from './proxies'

/** `members` has what differs in each, by its polled address. */
function watched(id: string, members: Record<string, Partial<NodeObservation>>): Watched {
  const given = Object.keys(members)
  const observations = given.map((endpoint) => ({
    nodeId: endpoint,
    source: { endpoint },
    groups: [],
    ...members[endpoint],
  }))
  const answeredAt = Object.fromEntries(given.map((each) => [each, each]))
  return { id, name: id, given, answeredAt, observations: observations as NodeObservation[], entries: [] }
}

const RELAYED = { isRelayed: true } as const
const SERVER = { serverKey: 'db:3306', startedAtMs: 1_000 }

test.each([
  ['a proxy beside a member', { 'lb:1': RELAYED, 'db2:2': {} }, {}, ['new lb:1']],
  ['a forwarded port for each member', { 'nat:1': RELAYED, 'nat:2': RELAYED }, {}, []],
  ['a server that is attached already', { 'lb:1': SERVER }, { 'db:1': SERVER }, ['old lb:1']],
  ['a namesake of such a server', { 'lb:1': { ...SERVER, startedAtMs: 9_000 } }, { 'db:1': SERVER }, []],
  ['a server after its proxy', { 'db:1': SERVER }, { 'lb:2': { ...SERVER, ...RELAYED } }, []],
  ['servers that say nothing of themselves', { 'db:1': {} }, { 'other:1': {} }, []],
  ['a socket file', { '/run/db.sock': RELAYED }, {}, []],
])('%s', (_, members, earlier, expected) => {
  const offers = proxyOffers(watched('new', members), [watched('old', earlier)])
  expect(offers.map(({ clusterId, address }) => `${clusterId} ${address}`)).toEqual(expected)
})
