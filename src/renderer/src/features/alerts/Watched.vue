<script setup lang="ts">
/** Each rule of the cluster with its alerts at the moment shown: what "nothing open" covers, and what is about to fire. */
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import type { AlertState } from '../../../../contract/health'
import { useSentence, useTime } from '../../composables'
import { Badge, Panel } from '../../ui'
import { useRules } from './useRules'

const props = defineProps<{ clusterId: string; alerts: readonly AlertState[] }>()
const TONES = { firing: 'risk', pending: 'neutral', silenced: 'unknown' } as const
const { t } = useI18n()
const say = useSentence()
const time = useTime()
const { rules } = useRules(() => props.clusterId)
const rows = computed(() => (rules.value ?? []).map(({ code, enabled }) => {
  const byState = Map.groupBy(props.alerts.filter((alert) => alert.code === code), ({ phase, silencedUntilMs }) => (silencedUntilMs !== null ? 'silenced' : phase === 'pending' ? phase : 'firing'))
  return { code, byState, isOff: !enabled && time.isLive }
}))
</script>

<template>
  <Panel v-if="rows.length > 0" :heading="t('incidents.watched')">
    <ul>
      <li v-for="{ code, byState, isOff } of rows" :key="code">
        <span class="name" :title="t(`alerts.codeHints.${code}`)">{{ t(`alerts.codes.${code}`) }}</span>
        <Badge v-for="[state, own] of byState" :key="state" :tone="TONES[state]" :title="own.map(({ sentence }) => say(sentence)).join('\n')">{{ own.length }} {{ t(`incidents.alert.${state}`) }}</Badge>
        <small v-if="byState.size === 0">{{ t(isOff ? 'incidents.alert.off' : 'incidents.alert.none') }}</small>
      </li>
    </ul>
  </Panel>
</template>

<style scoped>
ul { columns: 240px; column-gap: var(--space-6); font-size: var(--text-s); }
li { display: flex; align-items: center; gap: var(--space-1); min-height: 18px; break-inside: avoid; }
.name { flex: 1; color: var(--text-2); }
</style>
