/** Turns the members of log files into the evidence on an unobserved period, which spans all of their lines. */
import { LOG_FILES_CLUSTER_ID } from '#contract/log-files'
import { UNDATED_MS } from '#contract/logs'
import type { Engine } from '../../engines'
import type { Course } from '../past/events'
import { witnessesOf, type PastEvidence } from '../past/evidence'
import type { CountOf } from '../past/turns'
import { coursesOf } from '../past/timeline'
import { periodOf, type FileMember, type LogFiles } from '.'

/** Members of one engine whose times can be compared. */
export interface LoggedGroup {
  readonly engine: Engine
  readonly members: readonly FileMember[]
  readonly past: PastEvidence
  readonly courses: readonly Course[]
}

async function groupOf(engine: Engine, members: readonly FileMember[]): Promise<LoggedGroup> {
  const periods = members.flatMap(({ counted }) => periodOf(counted) ?? [])
  const toMs = Math.max(UNDATED_MS, ...periods.map((each) => each.toMs))
  const past = {
    clusterId: LOG_FILES_CLUSTER_ID,
    engine: engine.id,
    table: (await engine.loadCauses?.())?.CAUSES,
    fromMs: Math.min(toMs, ...periods.map((each) => each.fromMs)) - 1,
    toMs,
    members: members.map(({ name, counted }) => ({
      nodeId: name,
      name,
      entries: counted.map(({ entry }) => entry),
      foldedIds: new Set(counted.flatMap(({ entry, count }) => (count === 1 ? [] : entry.id))),
    })),
  }
  return { engine, members, past, courses: coursesOf(witnessesOf(past)) }
}

/** A store may run on the hosts of its manager, and then have the same names. */
function setApart({ name: given, counted }: FileMember, engine: Engine, taken: readonly FileMember[]): FileMember {
  const name = taken.some((each) => each.name === given) ? `${given}-${engine.id}` : given
  return {
    name,
    counted: counted.map(({ entry, ...weight }) => ({
      entry: { ...entry, id: `${engine.id}-${entry.id}`, nodeId: name },
      ...weight,
    })),
  }
}

export async function groupsOf({ engine, sets, neighbours }: LogFiles) {
  const stores = neighbours.map((store) => ({
    ...store,
    members: store.members.map((each) => setApart(each, store.engine, sets.flat())),
  }))
  const counted = [...sets, ...stores.map(({ members }) => members)].flat().flatMap((each) => each.counted)
  const counts = new Map(counted.flatMap(({ entry, count }) => (count === 1 ? [] : [[entry.id, count] as const])))
  const countOf: CountOf = ({ id }) => counts.get(id) ?? 1
  return {
    own: await Promise.all(sets.map((members) => groupOf(engine, members))),
    stores: await Promise.all(stores.map((store) => groupOf(store.engine, store.members))),
    countOf,
  }
}
