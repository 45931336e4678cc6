<script setup lang="ts">
/** Names the configuration file, and exports one. */
import { useI18n } from 'vue-i18n'
import { saveFile } from '../../bridge/desktop'
import { useConsole, useFailureFormatter, useRequest, useSystem } from '../../composables'
import { Button, FailureNotice, Panel } from '../../ui'

const { t } = useI18n()
const client = useConsole()
const system = useSystem()
const formatFailure = useFailureFormatter()
const { run, busy, failure } = useRequest(async () => {
  const exported = await client.call('config.export', {})
  return exported.ok ? saveFile('quorate.yaml', exported.value.text) : exported
})
</script>

<template>
  <Panel :heading="t('config.title')">
    <div class="config">
      <p v-if="system.status?.configFile">{{ t('config.inUse', { file: system.status.configFile }) }}</p>
      <p class="faint">{{ t('config.hint') }}</p>
      <Button :busy="busy" @press="run()">{{ t('config.export') }}</Button>
      <FailureNotice v-if="failure" :title="t('config.failed')" :words="formatFailure(failure)" />
    </div>
  </Panel>
</template>

<style scoped>
.config {
  display: grid;
  gap: var(--space-2);
  justify-items: start;
  overflow-wrap: anywhere;
}
</style>
