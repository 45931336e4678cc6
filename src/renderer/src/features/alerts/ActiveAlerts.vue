<script setup lang="ts">
/** Lists the rules with active alerts at the selected time, and anything that would block a notification. */
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import type { AlertState } from '#contract/health'
import { sharedRule } from '#core/observe'
import { useMessageFormatter, useTime } from '../../composables'
import BrowserPermission from '../../components/incidents/BrowserPermission.vue'
import { Badge, Panel } from '../../ui'
import { useRules } from './useRules'
import { useRuleLabels } from './useRuleLabels'

const props = defineProps<{ clusterId: string; alerts: readonly AlertState[]; isLoading: boolean }>()
const TONES = { firing: 'risk', pending: 'neutral', silenced: 'unknown' } as const
const { t } = useI18n()
const ruleLabels = useRuleLabels()
const formatMessage = useMessageFormatter()
const time = useTime()
const { rules } = useRules(() => props.clusterId)
const stateOf = ({ phase, silencedUntilMs }: AlertState): keyof typeof TONES =>
  silencedUntilMs !== null ? 'silenced' : phase === 'pending' ? phase : 'firing'
const rows = computed(() =>
  [...Map.groupBy(props.alerts, ({ code }) => code)].map(([code, own]) => ({
    code,
    byState: Map.groupBy(own, stateOf),
  })),
)
const disabledRuleNames = computed(() =>
  (rules.value ?? [])
    .filter(({ code, enabled }) => !enabled && sharedRule(code)?.enabled !== false)
    .map(({ code }) => ruleLabels.title(code))
    .join(t('incidents.comma')),
)
</script>

<template>
  <Panel :heading="t('incidents.byRule')">
    <div class="lines">
      <p v-for="{ code, byState } of rows" :key="code" class="rule">
        <span class="name" :title="ruleLabels.hint(code)">{{ ruleLabels.title(code) }}</span>
        <Badge
          v-for="[state, own] of byState"
          :key="state"
          :tone="state === 'firing' && own.some(({ severity }) => severity === 'critical') ? 'lost' : TONES[state]"
          :title="own.map(({ sentence }) => formatMessage(sentence)).join('\n')"
          >{{ own.length }} {{ t(`incidents.alert.${state}`) }}</Badge
        >
      </p>
      <p v-if="rows.length === 0" class="faint">{{ t(isLoading ? 'page.loading' : 'incidents.alert.none') }}</p>
      <p v-if="disabledRuleNames && time.isLive" class="faint">
        {{ t('incidents.alert.off', { names: disabledRuleNames }) }}
      </p>
      <BrowserPermission />
    </div>
  </Panel>
</template>

<style scoped>
.lines {
  display: grid;
  gap: var(--space-2);
}
.rule {
  display: flex;
  align-items: center;
  gap: var(--space-1);
}
.name {
  flex: 1;
}
</style>
