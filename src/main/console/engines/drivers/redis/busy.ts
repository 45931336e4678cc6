/**
 * A server that runs a long script replies to INFO with BUSY. It still replies to HELLO, which needs no permission.
 * Pure.
 */
import type { GroupObservation } from '#core/observation'
import type { MemberResponse } from '../../engine'
import { findMemberByAddress } from '../../polling/membership'
import { buildLogObservation, NOT_REPORTED, buildObservation, type Timed } from '../../polling/observation-builders'
import { parseList, parsePairs, requiredField } from './fields'
import { VERSION, type PollContext } from './info'
import { DATA_GROUP_ID, isSentinel, identifyMember } from './sentinel'

/** Returns null for a cluster node whose ID and shard are not known yet. */
export function buildBusyResponse(
  { known, endpoint }: Pick<PollContext, 'known' | 'endpoint'>,
  { value, rttMs }: Timed<unknown>,
): MemberResponse | null {
  const hello = parsePairs(parseList(value).map((each) => (typeof each === 'string' ? each : '')))
  const isClusterNode = hello.get('mode') === 'cluster'
  const self = findMemberByAddress(known, endpoint) ?? identifyMember(known, endpoint)
  const groupId = isClusterNode ? self.notes?.['shard'] : DATA_GROUP_ID
  if (groupId === undefined) return null
  const isPrimary = requiredField(hello, 'role', /^(master|replica)$/) === 'master'
  const group: GroupObservation = {
    groupId,
    kind: isClusterNode ? 'shard' : 'data',
    rule: 'primary',
    failover: isClusterNode || known.some(isSentinel) ? 'automatic' : 'manual',
    fence: NOT_REPORTED,
    members: NOT_REPORTED,
    log: buildLogObservation({}),
    peers: [],
    ...(isPrimary
      ? { role: 'primary', leaderId: self.id, writesRefused: 'redis.busy' }
      : {
          role: 'replica',
          leaderId: NOT_REPORTED,
          ineligible: [{ memberId: self.id, reason: 'replay-stopped', setting: 'BUSY' }],
        }),
  }
  return {
    clusterId: null,
    memberId: self.id,
    members: [{ ...self, addresses: [] }],
    label: `${hello.get('server') === 'valkey' ? 'Valkey' : 'Redis'} ${requiredField(hello, 'version', VERSION)}`,
    report: buildObservation({
      rttMs,
      version: requiredField(hello, 'version', VERSION),
      clientAddress: self.name,
      groups: [group],
      readings: isPrimary ? [{ rule: 'redis.busy' }] : [],
    }),
  }
}
