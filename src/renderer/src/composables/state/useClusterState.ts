/** A cluster as its header and the overview show it: state, headline with evidence, remarks, then fields. */
import { useI18n } from 'vue-i18n'
import {
  conditionOf,
  isOrderedEpoch,
  isWritableKind,
  leaderOf,
  remarksOf,
  type ClusterDerivation,
  type TopologyNode,
} from '../../../../core/observe'
import { faultTextOf } from '../drawing/drawing'
import { formatEpoch } from '../epoch/epoch'
import { useFormat } from '../format/format'
import { useMessageFormatter } from '../message/useMessageFormatter'
import { useDerivation } from '../moments/moments'
import { useStable } from '../moments/useStable'
import { useRanking } from '../ranking/ranking'
import { isLeaderless, memberConditionOf, watcherIdsOf } from './member'
import { useTerms } from './useTerms'

export interface Field {
  readonly id: string
  readonly label: string
  readonly value: string
  readonly note?: string
  /** Shown after the value, in amber. */
  readonly trouble?: string
}

const NAME_CHARACTERS_MAX = 12
const withoutStop = (text: string): string => text.replace(/[.。]$/, '')

export function useClusterState(clusterId: () => string) {
  const { t } = useI18n({ useScope: 'global' })
  const [ranking, format, formatMessage] = [useRanking(), useFormat(), useMessageFormatter()]
  const [derivation, terms] = [useDerivation(clusterId), useTerms(clusterId)]

  const state = useStable(() => {
    const status = ranking.statusOf(clusterId())
    const condition = conditionOf(status)
    if (status === null) return { condition, headline: t('shell.header.waiting'), evidence: '', remarks: [] }
    const { key, parameters } = status.sentence
    const [whole, evidence] = [formatMessage({ key, parameters }), derivation.value?.evidence?.sentence]
    // These begin with the name of the state.
    const repeatsState = /^(state\.(unknown|stopped)|site\.)/.test(key)
    return {
      condition,
      headline: withoutStop(repeatsState ? whole.replace(/^\p{L}+(\. |。)(?=.)/u, '') : whole),
      evidence: evidence && status.writes === derivation.value?.writes ? withoutStop(formatMessage(evidence)) : '',
      remarks: remarksOf(status.sentence).map(formatMessage),
    }
  })

  function countOf(nodes: readonly TopologyNode[], now: ClusterDerivation): Pick<Field, 'value' | 'trouble'> {
    const byTrouble = Map.groupBy(nodes, (node) => {
      const condition = memberConditionOf(node, now)
      if (condition === 'healthy') return undefined
      return faultTextOf(node, t)?.toLowerCase() ?? t(`state.members.${condition}`)
    })
    const up = byTrouble.get(undefined)?.length ?? 0
    const troubles = [...byTrouble].flatMap(([what, own]) => {
      const name = own.length === 1 ? own[0]?.name : undefined
      return what === undefined
        ? []
        : name && name.length <= NAME_CHARACTERS_MAX
          ? `${name} ${what}`
          : t('state.count', { n: own.length, what })
    })
    return {
      value:
        nodes.length === 0 ? t('state.none') : up === 0 ? '' : t('state.count', { n: up, what: t('state.members.up') }),
      trouble: troubles.join(t('state.comma')),
    }
  }

  function leaderFields(members: readonly TopologyNode[], now: ClusterDerivation): Field[] {
    const leader = members.find(({ id }) => id === leaderOf(now))
    const hasPrimary = now.rule === 'primary'
    const { sinceAtMs: since, forMs } = now.sentence.rest?.find(({ key }) => key.startsWith('leads.'))?.parameters ?? {}
    const epoch = 'value' in now.fence && isOrderedEpoch(now.fence.value) ? now.fence.value : null
    const others = members.filter((each) => each !== leader)
    const role =
      hasPrimary && terms.own.value.roles?.standby
        ? 'standby'
        : hasPrimary || now.configuration
          ? 'replica'
          : 'follower'
    return [
      {
        id: 'leader',
        label: terms.role(leader?.place ?? (hasPrimary ? 'primary' : 'leader')),
        value: leader?.name ?? (now.state === 'no-quorum' ? t('state.none') : t('ui.unknown')),
        ...(typeof forMs === 'number' && { note: t('state.for', { span: format.value.duration(forMs) }) }),
        ...(typeof since === 'number' && { note: t('state.since', { when: format.value.clock(since) }) }),
      },
      {
        id: 'members',
        label:
          leader && !others.some((each) => each.role === 'primary' || each.role === 'witness')
            ? terms.roles(role)
            : t(leader ? 'state.others' : 'topology.members'),
        ...countOf(others, now),
      },
      ...(epoch ? [{ id: 'epoch', label: terms.epoch(epoch.kind), value: formatEpoch(epoch) }] : []),
    ]
  }

  const fields = useStable((): readonly Field[] => {
    const now = derivation.value
    if (now === null || ['unknown', 'stopped'].includes(state.value.condition)) return []
    const watcherIds = watcherIdsOf(now)
    const members = now.topology.nodes.filter(({ id }) => !watcherIds.has(id))
    const watchers = now.topology.nodes.filter(({ id }) => watcherIds.has(id))
    const kinds = now.totals?.kinds.filter(({ kind }) => isWritableKind(kind))
    const hasOneLeader =
      !isLeaderless(now) &&
      (kinds === undefined || (kinds.length === 1 && kinds[0]?.kind === 'data' && kinds[0].total === 1))
    const { canLose } = now.margin
    const isLowerBound = members.some(({ isUnobserved }) => isUnobserved)
    const tolerated = canLose === null ? t('ui.unknown') : t(isLowerBound ? 'state.atLeast' : 'state.failures', canLose)
    return [
      ...(hasOneLeader
        ? leaderFields(members, now)
        : [
            { id: 'members', label: t('topology.members'), ...countOf(members, now) },
            ...(kinds ?? []).map(({ kind, total }) => ({
              id: kind,
              label: formatMessage({ key: `group.nouns.${kind}`, parameters: {} }).replace(/^./, (first) =>
                first.toUpperCase(),
              ),
              value: format.value.number(total),
            })),
          ]),
      ...(watchers.length > 0 ? [{ id: 'watchers', label: terms.roles('watcher'), ...countOf(watchers, now) }] : []),
      ...((canLose ?? 0) < 0 || state.value.condition === 'down'
        ? []
        : [
            {
              id: 'tolerates',
              label: t('state.tolerates'),
              ...(state.value.condition === 'at-risk' ? { value: '', trouble: tolerated } : { value: tolerated }),
            },
          ]),
    ]
  })
  return { state, fields, terms }
}
