/** One issue for each cut: a partition, a link that is cut both ways, or a single direction. */
import { areApart, isQuiet } from './partition'
import { listed, sentence } from './sentence'
import { nameOf, type Survey, type Voice } from './survey'
import type { HealthIssue, TopologyLink } from './types'

/** The key names no side: which one is the smaller can change while the cut stays the same. */
export const PARTITION = 'link-failed:partition'

/** The sides of a partition, first the one with most voters; empty if there is no partition. */
export function sidesOf({ partition, voices }: Survey): Voice[][] {
  if (partition?.isCertain !== true) return []
  const votes = (side: readonly Voice[]): number => side.filter(({ voter }) => voter).length
  const sides = new Set(voices.map(({ id }) => partition.sideOf.get(id)).filter((side) => side !== undefined))
  return [...sides]
    .map((side) => voices.filter(({ id }) => side.has(id)))
    .sort((left, right) => votes(right) - votes(left))
}

export const cutOff = (survey: Survey): Voice[] => sidesOf(survey).slice(1).flat()

/** Both members answer the console, and `to` has not heard `from` lately. */
function missesWord({ byId, thresholds }: Survey, from: string, to: string): boolean {
  const linkOf = (id: string, peerId: string) => byId.get(id)?.observation?.links.find((link) => link.peerId === peerId)
  const heard = linkOf(to, from)
  const isMissed =
    linkOf(from, to)?.connected === false ||
    (typeof heard?.silentForMs === 'number' && isQuiet(heard, thresholds.staleAfterMs))
  return isMissed && [from, to].every((id) => byId.get(id)?.answering)
}

export const isCutBetween = (survey: Survey, one: string, other: string): boolean =>
  areApart(survey.partition, one, other) || missesWord(survey, other, one) || missesWord(survey, one, other)

/** A cut between the member and the leader explains that it disagrees or lags. */
export const isCutFromLeader = (survey: Survey, id: string): boolean =>
  isCutBetween(survey, id, survey.reign?.leaderId ?? id)

export function linkFailed({
  survey,
  links,
}: {
  readonly survey: Survey
  readonly links: readonly TopologyLink[]
}): HealthIssue[] {
  const common = {
    code: 'link-failed',
    severity: 'warning',
    clusterId: survey.moment.clusterId,
    advice: 'advice.check-network',
  } as const
  // A link to a member that is down itself is explained by that.
  const down = links.filter(
    ({ state, from, to }) =>
      state === 'down' &&
      [from, to].every((id) => survey.byId.get(id)?.answering) &&
      !areApart(survey.partition, from, to),
  )
  const cuts = new Map(
    down.map((link): [string, HealthIssue] => {
      const isBoth = missesWord(survey, link.to, link.from)
      const [from, to] = isBoth && link.to < link.from ? [link.to, link.from] : [link.from, link.to]
      const key = `link-failed:${from}${isBoth ? '<>' : '>'}${to}`
      return [
        key,
        {
          ...common,
          key,
          nodeId: from,
          peerId: to,
          nodeIds: [from, to],
          by: [from, to],
          cause: isBoth ? 'cause.network-cut-both' : 'cause.network-cut',
          sentence: sentence(isBoth ? 'issue.link-cut' : 'issue.link-failed', {
            from: nameOf(survey, from),
            to: nameOf(survey, to),
          }),
        },
      ]
    }),
  )
  const [main, ...others] = sidesOf(survey)
  if (main === undefined) return [...cuts.values()]
  const nodeIds = others.flat().map(({ id }) => id)
  return [
    {
      ...common,
      key: PARTITION,
      nodeIds,
      by: [...nodeIds, ...main.map(({ id }) => id)],
      cause: 'cause.network-cut-both',
      sentence: sentence(others.length === 1 ? 'issue.partition' : 'issue.partitions', {
        names: listed(others.flat()),
        count: nodeIds.length,
        others: listed(main),
        sides: others.length + 1,
      }),
    },
    ...cuts.values(),
  ]
}
