/** The words of a cluster's engine, in the user's language. */
import { computed } from 'vue'
import type { EngineTerms } from '#contract/engines'
import { ROLE_PLURALS, epochLabels } from '#contract/field-labels'
import type { Translations } from '#core/base'
import { UNTESTED_SUFFIX, type Epoch, type Role } from '#core/observation'
import type { LocalizedMessage } from '#core/observe'
import { PROTOCOL_NAMES, PROTOCOLS } from '#managed'
import { labelIn, tr, translate } from '../../ui/i18n'
import { useClusters } from '../clusters/clusters'
import { useEngines } from '../clusters/useEngines'
import { roleText } from '../drawing/drawing'
import { PROTOCOL_LABELS } from '../labels/managed'
import { useMessageFormatter } from '../message/useMessageFormatter'
import { useMoments } from '../moments/moments'

function useOwnTerms(clusterId: () => string) {
  const [clusters, engines] = [useClusters(), useEngines()]
  return computed((): EngineTerms => {
    const kind = clusters.byId(clusterId())?.kind
    return engines.value.find(({ id }) => id === kind)?.terms ?? {}
  })
}

export function useOwnMessageFormatter(clusterId: () => string): (message: LocalizedMessage) => string {
  const own = useOwnTerms(clusterId)
  return useMessageFormatter(() => own.value)
}

export function useTerms(clusterId: () => string) {
  const [clusters, own] = [useClusters(), useOwnTerms(clusterId)]
  const moments = useMoments()
  const cluster = computed(() => clusters.byId(clusterId()))
  const formsOf = (text: Translations | undefined): string[] => (text ? translate(text).split(' | ') : [])
  return {
    own,
    role: (role: string): string => formsOf(own.value.roles?.[role as Role])[0] ?? roleText(role),
    roles: (role: 'follower' | 'standby' | 'replica' | 'watcher'): string =>
      formsOf(own.value.roles?.[role]).at(-1) ?? labelIn(ROLE_PLURALS, role),
    epoch: (kind: Epoch['kind']): string => labelIn(epochLabels(''), kind).trim(),
    position: computed(() => formsOf(own.value.position)[0] ?? tr`Index`),
    engine: computed(() => {
      const label = cluster.value?.engine ?? ''
      const protocol = PROTOCOL_NAMES.find((name) => PROTOCOLS[name].title === label)
      if (protocol) return labelIn(PROTOCOL_LABELS, protocol)
      if (label.endsWith(UNTESTED_SUFFIX)) return label.replace(UNTESTED_SUFFIX, ` · ${tr`untested`}`)
      const { database } = own.value
      const version = database && moments.summaryOf(clusterId()).value?.databaseVersion
      return [...(database ? [`${database} ${version ?? ''}`.trim()] : []), ...label.split(' with ')].join(' · ')
    }),
  }
}
