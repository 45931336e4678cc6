import { expect, test } from 'vitest'
import { parseCluster, parseMemberStatus } from '../responses'
import { cluster, clusterMember, primary, sender, standby } from '../responses.fixture'
import { whyNotPromotable } from './candidate'
import type { Topology } from './members'

interface Case {
  readonly leading?: object
  readonly own?: object
  readonly members?: readonly object[]
  readonly synchronousMode?: Topology['synchronousMode']
}

const LEADER = clusterMember('p2', 'leader')

const reasonFor = ({ leading, own, members, synchronousMode = 'off' }: Case): string | undefined =>
  whyNotPromotable(
    { leader: { id: 'p2', name: 'p2', timeline: '1' }, synchronousMode },
    { id: 'p1', name: 'p1' },
    {
      leading: parseMemberStatus(primary(leading)),
      own: parseMemberStatus(standby(own)),
      cluster: parseCluster(cluster(members && { members })),
    },
  )?.message.en

test.each<Case>([
  {},
  { synchronousMode: 'on', members: [LEADER, clusterMember('p1', 'sync_standby')] },
  { synchronousMode: 'strict', members: [LEADER, clusterMember('p1', 'quorum_standby')] },
])('accepts a standby that streams: %j', (given) => {
  expect(reasonFor(given)).toBeUndefined()
})

test.each<[string, Case]>([
  ['not streaming', { leading: { replication: [sender('p3')] } }],
  ['not streaming', { leading: { replication: [sender('p1', 'async', 'catchup')] } }],
  ['nofailover', { own: { tags: { nofailover: true } } }],
  ['failover_priority 0', { own: { tags: { failover_priority: 0 }, patroni: { version: '4.0.0', scope: 'shop' } } }],
  ['watchdog_failed', { own: { watchdog_failed: true } }],
  ['is not running as a standby', { own: { xlog: null, state: 'stopped' } }],
  ['is not running as a standby', { own: { xlog: { location: 1 }, role: 'master' } }],
  ['Replay is paused', { own: { xlog: { replayed_location: 10_485_760, paused: true } } }],
  ['the store does not list', { members: [LEADER] }],
  ['the store does not list', { members: [clusterMember('p1', 'replica'), clusterMember('p3', 'leader')] }],
  ['not a synchronous standby', { synchronousMode: 'on' }],
])('refuses a standby: %s', (reason, given) => {
  expect(reasonFor(given)).toContain(reason)
})
