<script setup lang="ts">
/** Information about this console. */
import { computed } from 'vue'
import { desktopApi } from '../../bridge'
import PassphraseButton from '../../components/secrets/PassphraseButton.vue'
import { useFormat, useSystem } from '../../composables'
import { openErrorLog } from '../../composables/failure/error-log'
import { AgeText, Button, CopyButton, LoadingState, Panel } from '../../ui'
import { labelIn, tr } from '../../ui/i18n'
import HaPanel from './HaPanel.vue'
import { PASSWORD_STATE_LABELS, SETTING_SECRET_STORE_LABELS, SETTING_TRANSPORT_LABELS } from './labels'

const [system, format] = [useSystem(), useFormat()]
const status = computed(() => system.status)
</script>

<template>
  <HaPanel v-if="status?.ha" :status="status.ha" />
  <Panel :heading="tr`About`">
    <LoadingState v-if="!status" :rows="3" />
    <dl v-else class="q-facts">
      <dt>{{ tr`Version` }}</dt>
      <dd>Quorate {{ status.version }} · {{ tr`MIT licence` }}</dd>
      <dt>{{ tr`Window` }}</dt>
      <dd>{{ labelIn(SETTING_TRANSPORT_LABELS, status.transport) }}</dd>
      <dt>{{ tr`Data directory` }}</dt>
      <dd class="mono">
        {{ status.dataDirectory }}
        <CopyButton bare :text="status.dataDirectory" :label="tr`Copy: ${tr`Data directory`}`" />
      </dd>
      <dt>{{ tr`History` }}</dt>
      <dd>{{ status.databaseBytes === null ? tr`Not being recorded` : format.bytes(status.databaseBytes) }}</dd>
      <dt>{{ tr`Secrets` }}</dt>
      <dd class="q-row">
        <span v-if="status.keyFile && status.passphrase !== 'locked'"
          >{{ tr`Encrypted. Key file:` }} <code>{{ status.keyFile }}</code></span
        >
        <span v-else>{{
          status.passphrase === undefined || status.passphrase === 'unset'
            ? labelIn(SETTING_SECRET_STORE_LABELS, status.secretStore)
            : labelIn(PASSWORD_STATE_LABELS, status.passphrase)
        }}</span>
        <PassphraseButton />
      </dd>
      <template v-if="desktopApi()">
        <dt>{{ tr`Error log` }}</dt>
        <dd><Button size="s" @press="openErrorLog">{{ tr`Open the log` }}</Button></dd>
      </template>
      <dt>{{ tr`Uptime` }}</dt>
      <dd><AgeText :at-ms="status.startedAtMs" plain /></dd>
    </dl>
  </Panel>
</template>
