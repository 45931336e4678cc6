/** What a console derives from recorded responses. */
import * as v from 'valibot'
import { messagesOfRules } from '#contract/engines'
import { unreachableObservation, type NodeObservation } from '#core/observation'
import { DEFAULT_THRESHOLDS, derive, renderMessage, type LocalizedMessage } from '#core/observe'
import { ProgressTracker } from '#core/progress'
import { applyMembershipReport, expectedMembersOf, knownMembersOf, newMembership } from '../../polling/membership'
import { P1, P2, P3 } from './responses.fixture'
import type { Diagnosis } from './diagnosis'
import { updatePollHistory, type PollHistory } from './liveness'
import { buildMemberResponse } from './observation'
import { statusSchema } from './queries'
import { RULES } from './rules'

export const NOW = 1_798_224_847_314
const inWords = (sentence: LocalizedMessage): string => renderMessage(sentence, messagesOfRules(RULES, 'en'))
/** The response of each endpoint, which may carry a `diagnosis`. */
export type Servers = Readonly<Record<string, unknown>>
export const onLoopback = (
  ...responses: readonly (Readonly<Record<string, unknown>> & { readonly port: number })[]
): Servers => Object.fromEntries(responses.map((each) => [`127.0.0.1:${each.port}`, each]))
export const HEALTHY = onLoopback(P1, P2, P3)

/** Polls the servers of each step three times, and returns what is derived from the last step. */
export function deriveFrom(...steps: readonly Servers[]) {
  let membership = newMembership(Object.keys(steps[0] ?? {}))
  const progress = new Map<string, PollHistory>()
  const tracker = new ProgressTracker()
  let responses: ReturnType<typeof buildMemberResponse>[] = []
  for (const servers of steps.flatMap((step) => [step, step, step])) {
    responses = Object.entries(servers).map(([endpoint, told]) => {
      const status = v.parse(statusSchema, told)
      const { diagnosis = {} } = told as { readonly diagnosis?: Diagnosis }
      const after = updatePollHistory(progress.get(endpoint) ?? null, status, diagnosis)
      progress.set(endpoint, after)
      const answer = buildMemberResponse({ endpoint, status, diagnosis, known: knownMembersOf(membership) }, after, {
        rttMs: 1,
        version: '15.20',
        usedBytes: 1n,
      })
      membership = applyMembershipReport(membership, { ...answer, endpoint }, true)
      const about = {
        clusterId: 'c',
        nodeId: answer.memberId,
        name: '',
        atMs: status.nowMs,
        source: { endpoint, path: 'direct' },
      } as const
      return { ...answer, report: tracker.judge({ ...answer.report, ...about }, answer.progress) }
    })
  }
  const expected = expectedMembersOf(membership, true)
  const observations = expected.map(({ id, name, endpoint }): NodeObservation => {
    const about = { clusterId: 'c', nodeId: id, name, atMs: NOW, source: { endpoint, path: 'direct' } } as const
    const said = responses.find(({ memberId }) => memberId === id)?.report
    return said === undefined ? unreachableObservation(about, 'timeout', '') : { ...said, ...about }
  })
  const derivation = derive({ clusterId: 'c', atMs: NOW, expected, observations }, NOW, {
    ...DEFAULT_THRESHOLDS,
    engineRules: Object.fromEntries(RULES.map((rule) => [rule.code, rule])),
  })
  return {
    ...derivation,
    answers: responses,
    names: expected.map(({ name }) => name),
    ids: expected.map(({ id }) => id),
    text: inWords(derivation.sentence),
    codes: derivation.issues.map(({ code }) => code),
    texts: derivation.issues.map(({ sentence }) => inWords(sentence)),
  }
}
