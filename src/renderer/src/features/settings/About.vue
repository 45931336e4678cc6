<script setup lang="ts">
/** Information about this console. */
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { desktopApi } from '../../bridge'
import PassphraseButton from '../../components/secrets/PassphraseButton.vue'
import { useFormat, useSystem } from '../../composables'
import { openErrorLog } from '../../composables/failure/error-log'
import { AgeText, Button, CopyButton, LoadingState, Panel } from '../../ui'
import HaPanel from './HaPanel.vue'

const { t } = useI18n()
const [system, format] = [useSystem(), useFormat()]
const status = computed(() => system.status)
</script>

<template>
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
      <dd class="q-row">
        <span v-if="status.keyFile && status.passphrase !== 'locked'"
          >{{ t('settings.keyFile') }} <code>{{ status.keyFile }}</code></span
        >
        <span v-else>{{
          t(
            (status.passphrase ?? 'unset') === 'unset'
              ? `settings.secretStores.${status.secretStore}`
              : `passwords.states.${status.passphrase}`,
          )
        }}</span>
        <PassphraseButton />
      </dd>
      <template v-if="desktopApi()">
        <dt>{{ t('errorLog.title') }}</dt>
        <dd><Button size="s" @press="openErrorLog">{{ t('errorLog.open') }}</Button></dd>
      </template>
      <dt>{{ t('settings.running') }}</dt>
      <dd><AgeText :at-ms="status.startedAtMs" plain /></dd>
    </dl>
  </Panel>
</template>
