<script setup lang="ts">
/** What was found on the hosts. The logs and commands show at once, and the rest is folded. */
import { useI18n } from 'vue-i18n'
import type { SetupFinding } from '#contract/setup'
import { listed } from '#core/base'
import { useTranslation } from '../../composables'
import { Panel } from '../../ui'

defineProps<{ findings: readonly SetupFinding[] }>()
const PROMINENT = ['unit', 'container', 'logFiles', 'stop', 'start']
const { t } = useI18n()
const translate = useTranslation()
const rowsOf = ({ fields }: SetupFinding, isProminent: boolean) =>
  Object.entries(fields)
    .filter(([key]) => PROMINENT.includes(key) === isProminent)
    .map(([key, value]) => ({ label: t(`operations.services.${key}`), value: [value].flat().join('\n') }))
</script>

<template>
  <Panel flush :heading="t('setup.findings.title')" :note="t('setup.findings.note')">
    <ul class="q-divided">
      <li v-for="(finding, at) of findings" :key="at" class="q-stack tight q-inset">
        <h3>{{ t('setup.findings.on', { cluster: finding.cluster, hosts: translate(listed(finding.hosts)) }) }}</h3>
        <p v-if="Object.keys(finding.fields).length === 0">{{ t('setup.findings.nothing') }}</p>
        <dl v-else class="q-facts">
          <template v-for="{ label, value } of rowsOf(finding, true)" :key="label">
            <dt>{{ label }}</dt>
            <dd><code>{{ value }}</code></dd>
          </template>
        </dl>
        <details v-if="rowsOf(finding, false).length > 0" class="q-fold">
          <summary>{{ t('setup.findings.files') }}</summary>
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
