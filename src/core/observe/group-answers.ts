/** The one sentence for all groups of a cluster, which calls them by their own noun. */
import type { GroupKind } from '../observation'
import { inOrder, sentenceOf, silenceInWords, splitBrain, whyRefused, worstIssue, type Findings } from './answers'
import { CONDITIONS } from './census'
import { ABOUT_WRITES } from './derive-group'
import type { Census, Verdict } from './group-table'
import { GROUP_KINDS, takesWrites } from './groups'
import { ineligibleInWords } from './promotion'
import { GROUPS_NAMED_MAX, groupsListed, inGroups, sentence, servingInWords } from './sentence'
import type { Survey } from './survey'
import type { GroupBrief, Sentence } from './types'

/** Issues that the counts of groups, or the words about silent members, tell already. */
const TOLD = [...ABOUT_WRITES, 'not-observed', 'node-failed', 'low-availability']

const goesOn = ({ writes }: Verdict): boolean => writes === 'accepted'

function tallyOf({ cohorts }: Census, kind: GroupKind) {
  const own = [...cohorts].filter(([, rows]) => rows[0]?.kind === kind)
  const among = (holds: (verdict: Verdict) => boolean) => {
    const found = own.filter(([verdict]) => holds(verdict))
    const count = found.reduce((sum, [, rows]) => sum + rows.length, 0)
    const first = found
      .slice(0, GROUPS_NAMED_MAX)
      .flatMap(([, rows]) => rows.slice(0, GROUPS_NAMED_MAX).map(({ groupId }) => groupId))
    return {
      count,
      groups: groupsListed(first, count),
      canLose: found.reduce((least, [{ margin }]) => Math.min(least, margin.canLose ?? 0), Infinity),
    }
  }
  return {
    among,
    going: among(goesOn).count,
    noun: { total: among(() => true).count, nounsKey: `group.nouns.${kind}` },
  }
}

type Tally = ReturnType<typeof tallyOf>

function conditionsInWords({ among, going, noun }: Tally): Sentence[] {
  const kindKey = noun.nounsKey.replace('nouns', 'noun')
  const told = (key: string, holds: (verdict: Verdict) => boolean): Sentence[] => {
    const { count, groups, canLose } = among(holds)
    if (count === 1 && noun.total === 1) return [sentence(`groups.one.${key}`, { kindKey, group: groups, canLose })]
    return count === 0
      ? []
      : [sentence(`groups.${key}`, { ...noun, count, ...(key === 'stopped' ? { groups } : { canLose }) })]
  }
  const isAtEdge = (verdict: Verdict): boolean => goesOn(verdict) && CONDITIONS.edge(verdict)
  const edge = among((verdict) => isAtEdge(verdict) && verdict.state === 'at-risk').count > 0 ? 'edge' : 'small'
  const worse = [
    ...told('stopped', CONDITIONS.stopped),
    ...told(edge, isAtEdge),
    ...told('reduced', (verdict) => goesOn(verdict) && CONDITIONS.reduced(verdict)),
    ...told('unknown', CONDITIONS.unknown),
    ...told('unobserved', (verdict) => goesOn(verdict) && verdict.margin.canLose === null),
  ]
  if (worse.length > 0) return worse
  const { canLose } = among(goesOn)
  return [
    going === 1
      ? sentence('groups.only', { kindKey, group: among(goesOn).groups, canLose })
      : sentence('groups.whole', { ...noun, canLose }),
  ]
}

/** Watchers always say what they can lose. The meta group speaks if it lacks a member, or is all there is. */
function servingIn({ cohorts }: Census, hasWriters: boolean): Sentence[] {
  return [...cohorts]
    .flatMap(([{ state, margin }, [row]]) =>
      row === undefined || takesWrites(row.kind) || (row.kind === 'meta' && state === 'quorate' && hasWriters)
        ? []
        : [servingInWords(row.kind, margin)],
    )
    .slice(0, 1)
}

function headline(tallies: readonly Tally[], worst: Findings): Sentence {
  if (worst.writes === 'accepted') return sentence('writes.go-on')
  const short = tallies.find(({ going, noun }) => going < noun.total)
  if (short !== undefined && tallies.some(({ going }) => going > 0))
    return sentence('groups.writes-for', { ...short.noun, going: short.going })
  if (worst.writes === 'partial') return sentence('writes.partial')
  if (worst.writes === 'unknown' && worst.state !== 'unknown' && worst.state !== 'starting')
    return sentence('writes.unknown')
  const { key, parameters } = sentenceOf(worst)
  return sentence(key, parameters)
}

/**
 * `worst` is the worst group that takes writes, with the issues of the whole cluster. `members` is the survey of all
 * members.
 */
export function sentenceOfAll(
  census: Census,
  worst: Findings,
  brief: Pick<GroupBrief, 'groupId' | 'kind' | 'writes' | 'ailment'>,
  members: Survey,
): Sentence {
  const tallies = GROUP_KINDS.filter(takesWrites)
    .map((kind) => tallyOf(census, kind))
    .filter(({ noun }) => noun.total > 0)
  const writers = tallies.reduce((sum, { noun }) => sum + noun.total, 0)
  const findings = { ...worst, issues: worst.issues.filter(({ code }) => !TOLD.includes(code)) }
  const silent = members.voices.filter(({ answering, voter }) => voter && !answering)
  const silence = (voices: typeof silent): Sentence[] =>
    silenceInWords({ survey: members, earlier: worst.earlier }, voices)
  if (!members.voices.some(({ answering }) => answering)) return sentenceOf(findings)
  const serving = servingIn(census, writers > 0)
  if (writers === 1)
    return inOrder(sentenceOf(findings), ...serving, ...silence(silent.filter(({ id }) => !worst.survey.byId.has(id))))
  const split = splitBrain(findings)
  if (split !== null) return inOrder(split, ...silence(silent))
  const refusal = findings.issues.find(({ stopsWrites }) => stopsWrites)
  if (refusal !== undefined && worst.writes === 'refused')
    return inOrder(sentence('writes.stopped'), ...whyRefused(findings), ...silence(silent))
  const issue = refusal ?? findings.issues.find(({ stopsSomeWrites }) => stopsSomeWrites) ?? worstIssue(findings)
  const isAiling =
    silent.length === 0 &&
    refusal === undefined &&
    brief.ailment !== null &&
    (worst.state !== 'quorate' || brief.writes === 'refused') &&
    takesWrites(brief.kind)
  const trouble = isAiling ? [inGroups(brief.kind, [brief.groupId], 1, brief.ailment)] : silence(silent)
  const news =
    issue !== undefined &&
    (trouble.length === 0 ||
      issue.stopsSomeWrites === true ||
      (issue.severity === 'critical' && !(isAiling && issue.groups?.worst[0] === brief.groupId)))
      ? [issue.sentence]
      : []
  // A fault that bars a promotion is the group's ailment, and is told with it.
  const barred =
    isAiling || worst.margin.canLose !== 0
      ? []
      : ineligibleInWords(worst.survey).map((each) => inGroups(brief.kind, [brief.groupId], 1, each))
  return inOrder(
    headline(tallies, findings),
    ...tallies.flatMap(conditionsInWords),
    ...serving,
    ...trouble,
    ...barred,
    ...news,
  )
}
