import { expect, test } from 'vitest'
import type { GroupObservation, PeerObservation } from '#core/observation'
import { leader, momentOf, peer, responding } from '#core/observe/cluster.fixture'
import type { Member } from '../../readiness'
import { foresee } from './foresee'

/** Patroni has made n2 synchronous, which is delayed. */
function waitsFor(level: string, ...ids: string[]) {
  const settings: Record<string, string> = {
    'patroni.synchronous_mode': 'true',
    synchronous_standby_names: 'n2',
    synchronous_commit: level,
  }
  const peers = ids.map((id): PeerObservation => ({
    ...peer(id, 0),
    flow: 'streaming',
    sync: id === 'n2' ? 'sync' : 'async',
  }))
  const standby = responding('n2')
  const delayed: GroupObservation = {
    ...standby.groups[0]!,
    ineligible: [{ memberId: 'n2', reason: 'delayed', setting: 'recovery_min_apply_delay' }],
  }
  const primary = { isLeader: true, get: (name: string) => settings[name] } as Member
  return foresee(leader('n1', { peers }).groups[0]!, primary, momentOf([{ ...standby, groups: [delayed] }])).waitsFor
}

test('commits do not wait for a synchronous standby that is retired', () =>
  expect(waitsFor('on', 'n3')).toBeUndefined())

test('commits wait for one that streams, but does not replay', () =>
  expect(waitsFor('remote_apply', 'n2', 'n3')).toEqual({ count: 1, among: [] }))
