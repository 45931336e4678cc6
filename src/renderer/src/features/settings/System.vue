<script setup lang="ts">
/** History, metrics, the configuration file, and updates. */
import { NODE_FILE, UPDATES_URL } from '#contract/system'
import { useAccess } from '../../composables'
import { Panel } from '../../ui'
import { tr } from '../../ui/i18n'
import ConfigPanel from './ConfigPanel.vue'
import DoctorPanel from './DoctorPanel.vue'
import History from './History.vue'
import MetricsPanel from './MetricsPanel.vue'
import TextSetting from './TextSetting.vue'
import { useSettings } from './useSettings'

const { setting } = useSettings()
const updatesUrl = setting('updatesUrl')
const nodeFile = setting('nodeFile')
const access = useAccess()
</script>

<template>
  <div class="q-page narrow">
    <DoctorPanel />
    <History />
    <MetricsPanel />
    <ConfigPanel />
    <Panel :heading="tr`Updates and downloads`">
      <div class="q-fields">
        <TextSetting
          v-model="updatesUrl"
          :label="tr`Check for updates`"
          :hint="
            tr`Quorate checks this https URL once a day and shows a link to any update, but installs nothing. Leave empty to disable the check.`
          "
          :rule="tr`Enter a URL that starts with https://.`"
          :pattern="UPDATES_URL"
        />
        <TextSetting
          v-if="!access.identity?.isSignedIn"
          v-model="nodeFile"
          :label="tr`Node.js for hosts without it`"
          :hint="
            tr`Path to a Node.js binary or archive on this computer. If empty, Node.js is downloaded when a host needs it.`
          "
          :rule="tr`Enter the absolute path of the file.`"
          :pattern="NODE_FILE"
        />
      </div>
    </Panel>
  </div>
</template>
