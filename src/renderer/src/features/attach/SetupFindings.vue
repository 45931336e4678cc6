<script setup lang="ts">
/** What was found on the hosts. The logs and commands show at once, and the rest is folded. */
import type { SetupFinding } from '#contract/setup'
import { listed } from '#core/base'
import { SERVICE_FIELD_LABELS } from '../../composables/labels/operations'
import { Panel } from '../../ui'
import { findLabel, tr, translate } from '../../ui/i18n'

defineProps<{ findings: readonly SetupFinding[] }>()
const PROMINENT = ['unit', 'container', 'logFiles', 'stop', 'start']
const rowsOf = ({ fields }: SetupFinding, isProminent: boolean) =>
  Object.entries(fields)
    .filter(([key]) => PROMINENT.includes(key) === isProminent)
    .map(([key, value]) => ({ label: findLabel(SERVICE_FIELD_LABELS, key) ?? key, value: [value].flat().join('\n') }))
</script>

<template>
  <Panel flush :heading="tr`Use these logs and commands?`" :note="tr`Approval 2 of 2`">
    <ul class="q-divided">
      <li v-for="(finding, at) of findings" :key="at" class="q-stack tight q-inset">
        <h3>{{ tr`${finding.cluster} on ${translate(listed(finding.hosts))}` }}</h3>
        <p v-if="Object.keys(finding.fields).length === 0">
          {{ tr`No files or commands were found. Only the host is saved.` }}
        </p>
        <dl v-else class="q-facts">
          <template v-for="{ label, value } of rowsOf(finding, true)" :key="label">
            <dt>{{ label }}</dt>
            <dd><code>{{ value }}</code></dd>
          </template>
        </dl>
        <details v-if="rowsOf(finding, false).length > 0" class="q-fold">
          <summary>{{ tr`Directories and files` }}</summary>
          <dl class="q-facts">
            <template v-for="{ label, value } of rowsOf(finding, false)" :key="label">
              <dt>{{ label }}</dt>
              <dd><code>{{ value }}</code></dd>
            </template>
          </dl>
        </details>
      </li>
    </ul>
  </Panel>
</template>

<style scoped>
h3 {
  font-size: var(--text-m);
}
dl {
  grid-template-columns: 150px minmax(0, 1fr);
  gap: 2px var(--space-3);
  align-items: baseline;
}
dd {
  white-space: pre-wrap;
}
</style>
