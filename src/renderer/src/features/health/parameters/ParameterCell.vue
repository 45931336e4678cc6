<script setup lang="ts">
/** A member's value of a parameter, marked if it differs from `compared`. */
import type { ParameterRow } from '#contract/readiness'
import { tr } from '#renderer/ui/i18n'

type Setting = ParameterRow['values'][number] | undefined

defineProps<{ setting: Setting; compared?: Setting; isUnread?: boolean }>()
</script>

<template>
  <td v-if="setting" :title="setting.origin" translate="no">
    <component :is="compared && compared.value !== setting.value ? 'mark' : 'span'">
      <code v-if="setting.value">{{ setting.value }}</code>
      <small v-else>{{ tr`not set` }}</small>
    </component>
    <p v-if="setting.saved !== undefined" class="faint">
      {{ tr`after a restart: ${setting.saved || tr`not set`}` }}
    </p>
  </td>
  <td v-else-if="isUnread"><small>{{ tr`Not checked` }}</small></td>
  <td v-else :title="tr`This member has no such parameter.`">–</td>
</template>

<style scoped>
td {
  min-width: 120px;
}
code {
  overflow-wrap: anywhere;
}
mark {
  margin-inline: -3px;
  padding-inline: 3px;
  border-radius: var(--radius-s);
  background: var(--surface-pressed);
  color: inherit;
  font-weight: var(--weight-strong);
}
</style>
