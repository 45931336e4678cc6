/** A cluster that needs another, such as the store that holds its leader lock, has the weaker of the two margins. */
import type { DependencyStatus } from '../observation'
import { CONSOLE, sentence } from './sentence'
import type { Survey } from './survey'
import type { HealthIssue, Sentence } from './types'

/** An upper limit for the margin from outside the group; `canLose` is null if it is not known. */
export interface MarginLimit {
  readonly canLose: number | null
  readonly sentences: readonly Sentence[]
  /** The limit is lower than it was built to be. */
  readonly isAtRisk?: boolean
}

const dependencyIn = ({ voices }: Survey): DependencyStatus | undefined =>
  voices.flatMap(({ observation }) => observation ?? []).toSorted((one, other) => other.atMs - one.atMs)[0]?.dependency

const hasFailsafe = ({ voices }: Survey): boolean => voices.some(({ group }) => group?.hasFailsafe)

/** In failsafe mode the loss of the store stops no writes, and the next failure does. */
export function dependencyLimit(survey: Survey): MarginLimit | null {
  const dependency = dependencyIn(survey)
  if (dependency === undefined) return null
  const { name, writes } = dependency
  if (writes === 'refused') return { canLose: 0, sentences: [] }
  if (dependency.canLose === null)
    return { canLose: null, sentences: [sentence('margin.dependency.unknown', { name })] }
  const isFailsafe = hasFailsafe(survey)
  const canLose = Math.max(0, dependency.canLose) + Number(isFailsafe)
  return {
    canLose,
    isAtRisk: dependency.isAtRisk === true,
    sentences: [
      sentence(`margin.dependency.${isFailsafe ? 'failsafe' : canLose === 0 ? 'none' : 'more'}`, { name, canLose }),
    ],
  }
}

export function dependencyInWords(survey: Survey): Sentence[] {
  const dependency = dependencyIn(survey)
  return dependency === undefined ? [] : [sentence('layout.dependency', { name: dependency.name })]
}

export function dependencyDown({ survey }: { readonly survey: Survey }): HealthIssue[] {
  const dependency = dependencyIn(survey)
  if (dependency?.writes !== 'refused') return []
  const isFailsafe = hasFailsafe(survey)
  return [
    {
      key: 'dependency-down',
      code: 'dependency-down',
      severity: isFailsafe ? 'warning' : 'critical',
      clusterId: survey.moment.clusterId,
      by: [CONSOLE],
      sentence: sentence(`issue.dependency-down.${isFailsafe ? 'failsafe' : 'plain'}`, { name: dependency.name }),
      cause: 'cause.dependency-down',
      advice: 'advice.dependency-down',
    },
  ]
}
