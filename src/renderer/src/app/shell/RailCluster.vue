<script setup lang="ts">
/** One cluster in the rail. */
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { fullNameOf } from '../../../../contract/sites'
import { useIncidents, useRanking, useMessageFormatter, useHistorySubscription } from '../../composables'
import type { RankedCluster } from '../../composables/ranking/model'
import UrgencyMark from '../../components/ranking/UrgencyMark.vue'
import { Tooltip } from '../../ui'
import { useRail } from './useRail'

const props = defineProps<{ ranked: RankedCluster; initials: string; current: boolean }>()
const { t } = useI18n()
const formatMessage = useMessageFormatter()
const ranking = useRanking()
const rail = useRail()
const incidents = useIncidents()
const cluster = computed(() => props.ranked.cluster)
useHistorySubscription(() => cluster.value.id, 'row')
const status = computed(() => ranking.statusOf(cluster.value.id))
const state = computed(() => status.value?.state ?? 'unknown')
const summary = computed(() => (status.value ? formatMessage(status.value.sentence) : t('shell.header.waiting')))
const displayStatus = computed(() =>
  ranking.isLoading(cluster.value.id) ? 'loading' : props.ranked.isSilenced ? 'silenced' : props.ranked.need,
)
const open = computed(() => incidents.countOf(cluster.value.id))
const statusText = computed(() =>
  state.value === 'stopped'
    ? t('ui.states.stopped')
    : t(displayStatus.value === 'loading' ? 'page.loading' : `overview.needs.${displayStatus.value}`),
)
const label = computed(() =>
  [
    `${fullNameOf(cluster.value)}: ${statusText.value}`,
    ...(open.value > 0 ? [t('overview.open', { n: open.value }, open.value)] : []),
  ].join(', '),
)
</script>

<template>
  <Tooltip side="right">
    <RouterLink
      class="cluster"
      :class="[displayStatus, { current, critical: cluster.critical }]"
      :to="{ name: 'topology', params: { clusterId: cluster.id } }"
      :aria-label="rail.isExpanded ? undefined : label"
      :aria-current="current ? 'page' : undefined"
      draggable="false"
    >
      <span class="tile">
        <span class="initials" :data-text="initials" aria-hidden="true" />
        <UrgencyMark
          v-if="displayStatus !== 'loading'"
          class="mark"
          :need="ranked.need"
          :state="state"
          :is-silenced="ranked.isSilenced"
          :size-px="15"
        />
        <span v-if="open > 1" class="count" :data-text="open" aria-hidden="true" />
      </span>
      <span v-if="rail.isExpanded" class="names"
        ><span class="rail-name">{{ cluster.name }}</span><span class="visually-hidden">: </span
        ><small>{{ cluster.site ? `${cluster.site} · ${statusText}` : statusText }}</small
        ><span v-if="open > 0" class="visually-hidden">, {{ t('overview.open', { n: open }, open) }}</span></span
      >
    </RouterLink>
    <template #content> <strong>{{ fullNameOf(cluster) }}</strong><br />{{ summary }} </template>
  </Tooltip>
</template>

<style scoped>
.cluster {
  position: relative;
  display: flex;
  align-items: center;
  gap: var(--space-2);
  margin: 0 var(--rail-inset);
  border-radius: var(--radius-l);
  color: var(--text-1);
}
.cluster:hover {
  background: var(--surface-hover);
  text-decoration: none;
}
.cluster:focus-visible {
  border-radius: var(--radius-l);
}
.tile {
  position: relative;
  display: grid;
  flex: none;
  place-items: center;
  width: 36px;
  height: 36px;
  border: 1px solid var(--line-strong);
  border-radius: var(--radius-l);
  background: var(--surface-2);
}
.tile:hover {
  border-color: var(--line-control);
}
.names {
  display: grid;
  min-width: 0;
  line-height: 1.3;
}
.cluster.current .tile {
  border-color: var(--text-1);
}
.current::before {
  content: '';
  position: absolute;
  left: calc(-1 * var(--rail-inset));
  top: 6px;
  bottom: 6px;
  width: 3px;
  border-radius: 0 2px 2px 0;
  background: var(--text-1);
}
.cluster.needs-you .tile {
  color: var(--state-lost);
  border-color: var(--state-lost);
  background: var(--state-lost-soft);
}
.cluster.watch .tile {
  color: var(--state-risk);
  border-color: var(--state-risk);
}
.initials {
  font-size: var(--text-s);
  font-weight: var(--weight-strong);
  letter-spacing: 0.01em;
}
.initials::before,
.count::before {
  content: attr(data-text);
}
.critical .initials {
  box-shadow: 0 2px 0 var(--danger);
}
.mark {
  position: absolute;
  right: -6px;
  bottom: -5px;
  border-radius: 50%;
  padding: 1px;
  background: var(--surface-0);
}
.count {
  position: absolute;
  right: -6px;
  top: -5px;
  min-width: 15px;
  height: 15px;
  padding: 0 3px;
  border-radius: var(--radius-round);
  font-size: 0.625rem;
  font-weight: var(--weight-strong);
  line-height: 15px;
  text-align: center;
  color: var(--surface-2);
  background: var(--text-2);
}
</style>
