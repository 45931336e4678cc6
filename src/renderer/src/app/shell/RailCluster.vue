<script setup lang="ts">
/** One cluster in the sidebar. Its state is spelled out unless it is healthy. */
import { computed } from 'vue'
import { BellOff } from 'lucide-vue-next'
import { fullNameOf } from '#contract/sites'
import { CONDITION_NAMES } from '#core/observe'
import { useRanking, useMessageFormatter, useHistorySubscription } from '../../composables'
import { TONES, type RankedCluster } from '../../composables/ranking/model'
import MaintenanceMark from '../../components/maintenance/MaintenanceMark.vue'
import ConditionMark from '../../components/ranking/ConditionMark.vue'
import { Tooltip } from '../../ui'
import { tr, translate } from '../../ui/i18n'
import { useRail } from './useRail'

const props = defineProps<{ ranked: RankedCluster; initials: string; current: boolean }>()
const [formatMessage, ranking, rail] = [useMessageFormatter(), useRanking(), useRail()]
const id = computed(() => props.ranked.cluster.id)
const name = computed(() => fullNameOf(props.ranked.cluster))
useHistorySubscription(id, 'row')
const summary = computed(() => {
  const sentence = ranking.shownSentenceOf(id.value)
  return sentence ? formatMessage(sentence) : tr`Waiting for the first response from the cluster’s members.`
})
const state = computed(() =>
  ranking.isLoading(id.value) ? tr`Loading…` : translate(CONDITION_NAMES[props.ranked.condition]),
)
</script>

<template>
  <Tooltip side="right">
    <RouterLink
      class="rail-entry cluster"
      :class="{ brief: !rail.isExpanded, loading: ranking.isLoading(id) }"
      :to="{ name: 'topology', params: { clusterId: id } }"
      :aria-current="current ? 'page' : undefined"
      :aria-label="rail.isExpanded ? undefined : `${name}: ${state}`"
      draggable="false"
    >
      <ConditionMark bare :condition="ranked.condition" aria-hidden="true" />
      <template v-if="rail.isExpanded">
        <span class="rail-name">{{ name }}</span><span class="visually-hidden">: </span>
        <MaintenanceMark bare :cluster-id="id" />
        <BellOff v-if="ranked.isSilenced" :size="12" role="img" :aria-label="tr`silenced`" />
        <small :class="ranked.condition === 'healthy' ? 'visually-hidden' : TONES[ranked.condition]">{{ state }}</small>
        <small v-if="ranked.cluster.isSandbox && ranked.condition === 'healthy'">{{ tr`Sandbox` }}</small>
      </template>
      <small v-else :data-text="initials" aria-hidden="true" />
    </RouterLink>
    <template #content> <strong>{{ name }}</strong><br />{{ summary }} </template>
  </Tooltip>
</template>

<style scoped>
.brief {
  --entry-gap: 2px;
  --entry-padding: 2px;
}
small {
  flex: none;
  color: var(--text-2);
}
small::before {
  content: attr(data-text);
}
small.lost {
  color: var(--state-lost);
}
small.risk {
  color: var(--state-risk);
}
</style>
