/** The state of a cluster, and what a failure would do to it. */
import * as v from 'valibot'
import { replicationLagText } from '#contract/lag-text'
import { IMPACT_NAMES_MAX } from '#contract/placement'
import { english } from '#core/base'
import { knownOr } from '#core/observation'
import {
  conditionOf,
  entryStateMessage,
  replicationLagOf,
  type ClusterDerivation,
  type LocalizedMessage,
} from '#core/observe'
import { IMPACT_OUTCOMES } from '#core/observe/loss'
import { formatMessages } from '#console/engines/messages'
import { publicReadiness } from '../../public-json/readiness'
import { incidentsBetween } from '../alerts/find-incident'
import { assessImpact, commandsOf } from '../impact-command'
import { abort } from '../outcome'
import { withConsoleFlags } from '../pasteable'
import { fieldLines } from '../state-fields'
import { incidentRow } from './incidents'
import { clusterField, clusterNamed, defineTool, isoTime, pastTime, textField } from './tool'

/** Those that do not respond come first. */
const membersOf = ({ topology, lag }: ClusterDerivation): object[] =>
  topology.nodes
    .toSorted((one, other) => Number(one.reachability === 'ok') - Number(other.reachability === 'ok'))
    .map(({ id, name, role, reachability, stale, isUnobserved, plannedStop, joining, location }) => {
      const behind = lag.find(({ nodeId }) => nodeId === id)
      return {
        name,
        role: knownOr(role, 'unknown'),
        reachability: stale || isUnobserved ? 'unobserved' : reachability,
        host: location?.host,
        stoppedBy: plannedStop?.by,
        joining,
        replicationLag: behind && english(knownOr(replicationLagText(replicationLagOf(behind)), 'unknown')),
        lag: behind && {
          entries: knownOr(behind.entries, null),
          bytes: knownOr(behind.bytes, null),
          seconds: knownOr(behind.seconds, null),
        },
      }
    })

const state = defineTool({
  name: 'describe_cluster',
  description:
    'What is the state of one cluster, now or at a past time? Whether writes succeed, which member is the leader in which epoch, how many failures it tolerates, its members with role and lag, its entry points, its problems and its incidents.',
  input: v.strictObject({
    cluster: clusterField,
    at: v.optional(textField('How long ago (15m), or when (2030-01-31T13:00Z). Default: now.')),
    group: v.optional(textField('Limit the result to this partition, shard, queue or stream.')),
  }),
  async answer(reader, { cluster, at, group: groupId = null }) {
    const { id: clusterId, name, engine, kind } = await clusterNamed(reader, cluster)
    const atMs = at === undefined ? null : pastTime(at)
    if (Number(atMs) > Date.now()) abort('invalid-input', 'That time is in the future.')
    const { derivation } = await (atMs === null && groupId === null
      ? reader.call('clusters.view', { clusterId })
      : reader.call('groups.view', { clusterId, atMs, groupId }))
    const { sentence, evidence, issues, groups, totals } = derivation
    const words = (message: LocalizedMessage): string => formatMessages([message], 'en', kind)
    const condition = conditionOf(derivation)
    return {
      cluster: name,
      engine,
      at: isoTime(derivation.atMs),
      state: condition,
      summary: words(sentence),
      evidence: evidence?.sentence && words(evidence.sentence),
      fields: fieldLines(kind, derivation, condition)[0],
      problems: issues.map((each) => ({ severity: each.severity, text: words(each.sentence) })),
      incidents: (await incidentsBetween(reader, clusterId, derivation.atMs, atMs)).map(incidentRow),
      members: membersOf(derivation),
      entryPoints: derivation.entryPoints?.map((each) => ({
        address: each.address,
        to: each.to,
        state: words(entryStateMessage(each, derivation)),
      })),
      ...(groups.length > 1 && {
        groupsTotal: totals?.total ?? groups.length,
        worstGroups: groups
          .filter(({ need }) => need !== 'well')
          .map((each) => ({ group: each.groupId, summary: words(each.sentence) })),
      }),
    }
  },
})

const readiness = defineTool({
  name: 'check_readiness',
  description:
    "Would the next failover or restart work? The last check's prediction, the risks in settings and backups with their fixes, and what could not be checked. These are predictions, not present faults.",
  input: v.strictObject({ cluster: clusterField }),
  async answer(reader, { cluster }) {
    const { id: clusterId, name } = await clusterNamed(reader, cluster)
    const found = publicReadiness(name, await reader.call('readiness.get', { clusterId, isFresh: false }))
    return {
      cluster: name,
      isReady: found.isReady,
      checkedAt: isoTime(found.checkedAtMs),
      failovers: found.failovers.map(({ text, successors }) => ({ text, successors })),
      findings: found.findings.map(({ severity, text, members, fix }) => ({ severity, text, members, fix })),
      acceptedFindings: found.accepted.length,
      unchecked: found.unchecked.map(({ text, members, grant }) => ({ text, members, grant })),
    }
  },
})

const impact = defineTool({
  name: 'impact_of_losing',
  description:
    'What would stop if these hosts, racks, zones or regions went down together now? The outcome for each affected cluster, worst first, with the commands that move its leaders beforehand.',
  input: v.strictObject({
    names: v.pipe(v.array(textField('A host, rack, zone or region.')), v.minLength(1), v.maxLength(IMPACT_NAMES_MAX)),
  }),
  async answer(reader, { names }) {
    const all = await assessImpact(reader, [...new Set(names)])
    const affected = all.filter(({ outcome, unplaced }) => outcome !== 'unaffected' || unplaced.length > 0)
    return {
      clusters: affected
        .sort((one, other) => IMPACT_OUTCOMES.indexOf(other.outcome) - IMPACT_OUTCOMES.indexOf(one.outcome))
        .map((each) => ({
          cluster: each.clusterName,
          outcome: each.outcome,
          text: each.text,
          beforehand: commandsOf(each).map((command) => ({ command: withConsoleFlags(command) })),
        })),
      unaffectedClusters: all.length - affected.length,
    }
  },
})

export const CLUSTER_TOOLS = [state, readiness, impact]
