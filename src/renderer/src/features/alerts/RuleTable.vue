<script setup lang="ts">
/** When a condition becomes an alert. Each change is saved at once. */
import { useI18n } from 'vue-i18n'
import type { AlertRule } from '../../../../contract/health'
import { NumberInput, Switch } from '../../ui'
import { draftOf, ruleOf, type RuleDraft } from './model'

defineProps<{ rules: readonly AlertRule[]; disabled: boolean }>()
const emit = defineEmits<{ set: [rule: ReturnType<typeof ruleOf>] }>()
const { t } = useI18n()
const DURATION_SECONDS_MAX = 24 * 3600

function change(rule: AlertRule, part: Partial<RuleDraft>): void {
  emit('set', ruleOf(rule.code, { ...draftOf(rule), ...part }, rule.limit?.unit ?? null))
}
const unitText = (unit: 'ms' | 'share' | 'entries' | 'days' | 'changes'): string => (unit === 'share' ? '%' : unit === 'ms' ? 'ms' : t(`alerts.${unit}`))
</script>

<template>
  <div class="scroll">
    <table>
      <caption class="visually-hidden">{{ t('alerts.rules') }}</caption>
      <thead><tr><th v-for="column of ['condition', 'enabled', 'limit', 'pendingFor', 'resolveAfter', 'notify']" :key="column" scope="col">{{ t(`alerts.columns.${column}`) }}</th></tr></thead>
      <tbody>
        <tr v-for="rule of rules" :key="rule.code" :class="{ off: !rule.enabled }">
          <th scope="row">{{ t(`alerts.codes.${rule.code}`) }}<small>{{ t(`alerts.codeHints.${rule.code}`) }}</small></th>
          <td><Switch :model-value="rule.enabled" :label="t('alerts.columns.enabled')" :disabled="disabled" @update:model-value="change(rule, { enabled: $event })" /></td>
          <td>
            <NumberInput v-if="rule.limit" :model-value="draftOf(rule).limit ?? 0" :label="t('alerts.columns.limit')" :min="0" :unit="unitText(rule.limit.unit)" :disabled="disabled" @update:model-value="change(rule, { limit: $event })" />
            <span v-else class="faint">–</span>
          </td>
          <td><NumberInput :model-value="draftOf(rule).pendingForSeconds" :label="t('alerts.columns.pendingFor')" :min="0" :max="DURATION_SECONDS_MAX" unit="s" :disabled="disabled" @update:model-value="change(rule, { pendingForSeconds: $event })" /></td>
          <td><NumberInput :model-value="draftOf(rule).resolveAfterSeconds" :label="t('alerts.columns.resolveAfter')" :min="0" :max="DURATION_SECONDS_MAX" unit="s" :disabled="disabled" @update:model-value="change(rule, { resolveAfterSeconds: $event })" /></td>
          <td><Switch :model-value="rule.notify" :label="t('alerts.columns.notify')" :disabled="disabled" @update:model-value="change(rule, { notify: $event })" /></td>
        </tr>
      </tbody>
    </table>
    <p class="faint">{{ t('alerts.rulesHint') }}</p>
  </div>
</template>

<style scoped>
.scroll { overflow-x: auto; }
table { width: 100%; }
th, td { padding: var(--space-2) var(--space-3) var(--space-2) 0; border-bottom: 1px solid var(--line); text-align: left; vertical-align: middle; }
thead th { white-space: nowrap; }
tbody th { font-weight: var(--weight-medium); min-width: 200px; }
small { display: block; }
td { min-width: 90px; }
td > * { max-width: 160px; }
.off th { color: var(--text-3); }
.faint { margin-top: var(--space-2); font-size: var(--text-s); color: var(--text-3); }
</style>
