/** Turns a capture into the evidence that operators may read. */
import type { Diagnosis, Evidence, SavedMember } from '#contract/diagnosis'
import { redactFields } from '#core/base'
import { engineOf } from '../../engines'
import { redactSavedEntry } from '../logs/redact'
import type { Capture, CapturedMember } from './capture'
import { entryOfCounter } from './counters'
import { quotationsIn, type Tables } from './diagnose'
import { byTime } from './finding'

export async function tablesFor({ members }: Capture): Promise<Tables> {
  const load = async (engine: string) => [engine, (await engineOf({ engine })?.loadCauses?.())?.CAUSES] as const
  return new Map(await Promise.all([...new Set(members.map(({ engine }) => engine))].map(load)))
}

/** An earlier release may have saved it, with less redaction. */
async function shownOf(member: CapturedMember, { formation }: Capture): Promise<SavedMember> {
  const { clusterId, nodeId, name, engine, hostStates } = member
  const format = (await engineOf({ engine })?.loadLogs?.())?.LOGS ?? {}
  const counted = (member.counters ?? []).map((each) => entryOfCounter(member, each))
  const rejection = [formation?.found?.line ?? []]
    .flat()
    .filter((line) => line.nodeId === nodeId && member.lines.every(({ id }) => id !== line.id))
  const lines = [...member.lines, ...rejection, ...counted].map((each) => redactSavedEntry(each, format))
  const sessions = redactFields(member.sessions, ['statement', 'application', 'waitsFor', 'holds'])
  return { clusterId, nodeId, name, lines, hostStates, sessions }
}

export async function evidenceOf(capture: Capture, { chain }: Diagnosis): Promise<Evidence> {
  const quoted = quotationsIn(capture, await tablesFor(capture))
  return {
    members: await Promise.all(capture.members.map((each) => shownOf(each, capture))),
    quotations: quoted.map(({ lineId, novelty, count, isLowerBound, lastAtMs, link }) => ({
      lineId,
      novelty,
      count,
      isLowerBound,
      lastAtMs,
      ...(link && { link }),
    })),
    unrecognisedIds: quoted
      .map(({ lineId }) => lineId)
      .filter((id) => !chain.some(({ kind, lineIds }) => kind !== 'start-failed' && lineIds.includes(id))),
  }
}

/** The members of a store are also in the evidence of its dependents. */
export function joinedEvidence(all: readonly Evidence[]): Evidence {
  const saved = all.flatMap(({ members }) => members)
  const members = [...Map.groupBy(saved, ({ clusterId, nodeId }) => `${clusterId} ${nodeId}`).values()].map((alike) =>
    alike.reduce((one, other) => ({
      ...other,
      lines: [...new Map([...one.lines, ...other.lines].map((line) => [line.id, line])).values()].sort(byTime),
    })),
  )
  return {
    members,
    quotations: all.flatMap(({ quotations = [] }) => quotations),
    unrecognisedIds: all.flatMap(({ unrecognisedIds }) => unrecognisedIds),
  }
}
