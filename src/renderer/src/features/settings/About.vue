<script setup lang="ts">
/** Information about this console. */
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { useFormat, useSystem } from '../../composables'
import { AgeText, CopyButton, LoadingState, Panel } from '../../ui'
import HaPanel from './HaPanel.vue'

const { t } = useI18n()
const [system, format] = [useSystem(), useFormat()]
const status = computed(() => system.status)
</script>

<template>
  <div class="q-page narrow">
    <HaPanel v-if="status?.ha" :status="status.ha" />
    <Panel :heading="t('settings.about')">
      <LoadingState v-if="!status" :rows="3" />
      <dl v-else class="q-facts">
        <dt>{{ t('settings.version') }}</dt>
        <dd>Quorate {{ status.version }} · {{ t('settings.licence') }}</dd>
        <dt>{{ t('settings.transport') }}</dt>
        <dd>{{ t(`settings.transports.${status.transport}`) }}</dd>
        <dt>{{ t('settings.data') }}</dt>
        <dd class="mono">
          {{ status.dataDirectory }}
          <CopyButton bare :text="status.dataDirectory" :label="t('member.copy', { what: t('settings.data') })" />
        </dd>
        <dt>{{ t('settings.history') }}</dt>
        <dd>{{ status.databaseBytes === null ? t('settings.noHistory') : format.bytes(status.databaseBytes) }}</dd>
        <dt>{{ t('settings.secretStore') }}</dt>
        <dd>{{ t(`settings.secretStores.${status.secretStore}`) }}</dd>
        <dt>{{ t('settings.running') }}</dt>
        <dd><AgeText :at-ms="status.startedAtMs" plain /></dd>
      </dl>
    </Panel>
  </div>
</template>
