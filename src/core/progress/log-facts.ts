/** The facts of a member whose log holds no heartbeats, so that its positions tell everything. */
import {
  knownOr,
  type GroupFacts,
  type GroupObservation,
  type NodeObservation,
  type ProgressFacts,
} from '../observation'
import { takesWrites } from './annotate'

function factsOfGroup(group: GroupObservation): GroupFacts {
  const { log, rule = 'majority', role } = group
  const [last, persisted, committed] = [log.last, log.persisted, log.committed].map(
    (each) => knownOr(each, null)?.value,
  )
  if (!takesWrites(group))
    return rule === 'majority' && role === 'follower' && persisted !== undefined
      ? { replicas: [{ received: { position: persisted } }] }
      : {}
  if (committed === undefined) return {}
  if (last === undefined || typeof rule === 'object') return { commits: committed }
  return { commits: committed, logEnd: committed, waiting: [{ on: 'commit', count: Number(last - committed) }] }
}

export function factsOfLog({ groups }: NodeObservation): ProgressFacts {
  const data = groups.filter(({ purpose }) => purpose === undefined)
  return data[0] !== undefined && data.length === 1
    ? factsOfGroup(data[0])
    : { groups: new Map(data.map((group) => [group.groupId, factsOfGroup(group)])) }
}
