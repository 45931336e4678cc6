/** A server that runs a long script answers INFO with BUSY. It still answers HELLO, which needs no right. Pure. */
import * as v from 'valibot'
import type { GroupObservation } from '../../../../core/observation'
import type { Answer } from '../engine'
import { memberAt } from '../membership'
import { logWith, NOT_REPORTED, saidWith, type Timed } from '../said'
import { pairsOf, required } from './fields'
import { VERSION, type Asked } from './info'
import { DATA, isSentinel, memberOf } from './sentinel'

/** Null for a node of a cluster whose id and shard are not known yet. */
export function answerOfBusy(
  { known, endpoint }: Pick<Asked, 'known' | 'endpoint'>,
  { value, rttMs }: Timed<unknown>,
): Answer | null {
  const hello = pairsOf(
    v.parse(v.array(v.unknown(), 'a list is missing'), value).map((each) => (typeof each === 'string' ? each : '')),
  )
  const isNode = hello.get('mode') === 'cluster'
  const self = memberAt(known, endpoint) ?? memberOf(known, endpoint)
  const groupId = isNode ? self.notes?.['shard'] : DATA
  if (groupId === undefined) return null
  const leads = required(hello, 'role', /^(master|replica)$/) === 'master'
  const group: GroupObservation = {
    groupId,
    kind: isNode ? 'shard' : 'data',
    rule: 'primary',
    failover: isNode || known.some(isSentinel) ? 'automatic' : 'manual',
    fence: NOT_REPORTED,
    members: NOT_REPORTED,
    log: logWith({}),
    peers: [],
    ...(leads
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
    label: `${hello.get('server') === 'valkey' ? 'Valkey' : 'Redis'} ${required(hello, 'version', VERSION)}`,
    said: saidWith({
      rttMs,
      version: required(hello, 'version', VERSION),
      clientAddress: self.name,
      groups: [group],
      readings: leads ? [{ rule: 'redis.busy' }] : [],
    }),
  }
}
