/** What a console derives from recorded answers. */
import * as v from 'valibot'
import { sentencesOfRules } from '../../../../contract/engines'
import { silentObservation, type NodeObservation } from '../../../../core/observation'
import { DEFAULT_THRESHOLDS, derive, say, type Sentence } from '../../../../core/observe'
import { afterAnswer, expectedOf, knownIn, newMembership } from '../membership'
import { P1, P2, P3 } from './answers.fixture'
import { progressAfter, type Progress } from './liveness'
import { answerOf } from './observation'
import { statusSchema } from './questions'
import { RULES } from './rules'

export const NOW = 1_798_224_847_314
const inWords = (sentence: Sentence): string => say(sentence, sentencesOfRules(RULES, 'en'))
/** What answers at each endpoint. */
export type Servers = Readonly<Record<string, unknown>>
export const local = (
  ...answers: readonly (Readonly<Record<string, unknown>> & { readonly port: number })[]
): Servers => Object.fromEntries(answers.map((each) => [`127.0.0.1:${each.port}`, each]))
export const WELL = local(P1, P2, P3)

/** Asks the servers of each step three times, and tells what follows from the last step. */
export function seen(...steps: readonly Servers[]) {
  let membership = newMembership(Object.keys(steps[0] ?? {}))
  const progress = new Map<string, Progress>()
  let answers: ReturnType<typeof answerOf>[] = []
  for (const servers of steps.flatMap((step) => [step, step, step])) {
    answers = Object.entries(servers).map(([endpoint, told]) => {
      const status = v.parse(statusSchema, told)
      const after = progressAfter(progress.get(endpoint) ?? null, status)
      progress.set(endpoint, after)
      const answer = answerOf({ endpoint, status, known: knownIn(membership) }, after, {
        rttMs: 1,
        version: '15.20',
        usedBytes: 1n,
      })
      membership = afterAnswer(membership, { ...answer, endpoint }, true)
      return answer
    })
  }
  const expected = expectedOf(membership, true)
  const observations = expected.map(({ id, name, endpoint }): NodeObservation => {
    const about = { clusterId: 'c', nodeId: id, name, atMs: NOW, source: { endpoint, path: 'direct' } } as const
    const said = answers.find(({ memberId }) => memberId === id)?.said
    return said === undefined ? silentObservation(about, 'timeout', '') : { ...said, ...about }
  })
  const derivation = derive({ clusterId: 'c', atMs: NOW, expected, observations }, NOW, {
    ...DEFAULT_THRESHOLDS,
    engineRules: Object.fromEntries(RULES.map((rule) => [rule.code, rule])),
  })
  return {
    ...derivation,
    answers,
    names: expected.map(({ name }) => name),
    ids: expected.map(({ id }) => id),
    text: inWords(derivation.sentence),
    codes: derivation.issues.map(({ code }) => code),
    texts: derivation.issues.map(({ sentence }) => inWords(sentence)),
  }
}
