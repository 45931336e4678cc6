/** A cluster as its header and the overview show it: state, headline with evidence, remarks, then fields. */
import { computed } from 'vue'
import { fieldsOf, rosterFields, type Words } from '#contract/state-fields'
import { besideEvidence, conditionOf, lineOf, remarksOf } from '#core/observe'
import { tr, translate } from '../../ui/i18n'
import { useFormat } from '../format/format'
import { useMoments } from '../moments/moments'
import { useStable } from '../moments/useStable'
import { useRanking } from '../ranking/ranking'
import { useOwnMessageFormatter, useTerms } from './useTerms'

const withoutStop = (text: string): string => text.replace(/[.。]$/, '')

export function useClusterState(clusterId: () => string) {
  const [ranking, format, formatMessage] = [useRanking(), useFormat(), useOwnMessageFormatter(clusterId)]
  const [moments, terms] = [useMoments(), useTerms(clusterId)]
  const summary = computed(() => moments.summaryOf(clusterId()).value)
  /** Only an open cluster and a past moment have one. */
  const derivation = computed(() => moments.derivationOf(clusterId()).value)

  const state = useStable(() => {
    const status = ranking.statusOf(clusterId())
    const condition = ranking.shownConditionOf(clusterId())
    if (status === null)
      return {
        condition,
        headline: tr`Waiting for the first response from the cluster’s members.`,
        evidence: '',
        line: '',
        remarks: [],
      }
    const { key, parameters } = besideEvidence(status.sentence, summary.value?.evidenceKey)
    const whole = formatMessage({ key, parameters })
    const evidenceKey = status.writes === summary.value?.status.writes && summary.value.evidenceKey
    const evidence = evidenceKey && (derivation.value?.evidence?.sentence ?? { key: evidenceKey, parameters: {} })
    const line = lineOf(status.sentence)
    // These begin with the name of the state.
    const repeatsState = /^(state\.(unknown|stopped)|site\.)/.test(key)
    return {
      condition,
      headline: withoutStop(repeatsState ? whole.replace(/^\p{L}+(\. |。)(?=.)/u, '') : whole),
      evidence: evidence ? withoutStop(formatMessage(evidence)) : '',
      line: line ? withoutStop(formatMessage(line)) : '',
      remarks: remarksOf(status.sentence).map(formatMessage),
    }
  })

  /** Roles and fault tolerance are known before writes have been checked. */
  const membersCondition = computed(() => conditionOf(ranking.statusOf(clusterId())))
  const fields = useStable(() => {
    const words: Words = {
      role: terms.role,
      roles: terms.roles,
      terms: terms.own.value,
      format: format.value,
      formatMessage,
      translate,
    }
    const condition = membersCondition.value
    return derivation.value
      ? fieldsOf(derivation.value, condition, words)
      : rosterFields(summary.value?.roster, condition, words)
  })
  return { summary, state, membersCondition, fields, terms }
}
