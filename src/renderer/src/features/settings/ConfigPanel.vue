<script setup lang="ts">
/** Names the configuration file, and exports one. */
import { saveFile } from '../../bridge/desktop'
import { useConsole, useFailureFormatter, useRequest, useSystem } from '../../composables'
import { Button, FailureNotice, Panel } from '../../ui'
import { tr } from '../../ui/i18n'

const client = useConsole()
const system = useSystem()
const formatFailure = useFailureFormatter()
const { run, busy, failure } = useRequest(async () => {
  const exported = await client.call('config.export', {})
  return exported.ok ? saveFile('quorate.yaml', exported.value.text) : exported
})
</script>

<template>
  <Panel :heading="tr`Configuration file`">
    <div class="config">
      <p v-if="system.status?.configFile">{{ tr`This server is using ${system.status.configFile}.` }}</p>
      <p class="faint">
        {{
          tr`Saves the attached clusters, rules and receivers as a file for quorate serve --config. Secrets are left out.`
        }}
      </p>
      <Button :busy="busy" @press="run()">{{ tr`Export…` }}</Button>
      <FailureNotice
        v-if="failure"
        :title="tr`The configuration could not be exported`"
        :words="formatFailure(failure)"
      />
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
