<script setup lang="ts">
/** Settings, and information about this console. */
import { computed, useTemplateRef, watchPostEffect } from 'vue'
import { useI18n } from 'vue-i18n'
import { NODE_FILE, UPDATES_URL, type Settings } from '../../../../contract/system'
import { useAccess, useFormat, useSystem, useToasts } from '../../composables'
import BrowserPermission from '../../components/incidents/BrowserPermission.vue'
import DeclaredNote from '../../components/config/DeclaredNote.vue'
import FunctionsPanel from '../../components/functions/FunctionsPanel.vue'
import { CopyButton, AgeText, Field, LoadingState, NumberInput, Panel, Segmented, Select, Switch } from '../../ui'
import ConfigPanel from './ConfigPanel.vue'
import HaPanel from './HaPanel.vue'
import MetricsPanel from './MetricsPanel.vue'
import Receivers from './Receivers.vue'
import Sites from './Sites.vue'
import Tokens from './Tokens.vue'
import TextSetting from './TextSetting.vue'

/** `section` is the panel to scroll to and focus. */
const props = defineProps<{ section?: string }>()
const access = useAccess()
const { t } = useI18n()
const system = useSystem()
const toasts = useToasts()
const format = useFormat()
const THEMES = ['system', 'light', 'dark'] as const
const LANGUAGES = ['system', 'en', 'zh-CN'] as const

async function set(part: Partial<Settings>): Promise<void> {
  const result = await system.change(part)
  if (!result.ok) toasts.fail(t('settings.saveFailed'), result.error)
}
const setting = <Key extends keyof Settings>(key: Key) =>
  computed({
    get: () => system.settings[key],
    set: (value: Settings[Key] | null) => {
      if (value !== null) void set({ [key]: value })
    },
  })
const theme = setting('theme')
const language = setting('language')
const retention = setting('retentionDays')
const poll = setting('pollIntervalMs')
const notifications = setting('notifications')
const resume = setting('resumeSandboxes')
const postQuantum = setting('requirePostQuantum')
const updatesUrl = setting('updatesUrl')
const nodeFile = setting('nodeFile')
const isAdmin = computed(() => access.canAll('admin'))
const status = computed(() => system.status)
const isDeclared = (field: keyof Settings): boolean => status.value?.declaredSettings?.includes(field) === true
/** A signed-in user's language is personal. */
const isLanguageLocked = computed(() => isDeclared('language') && !access.identity?.isSignedIn)
const sections = new Map(['receivers', 'functions', 'sites'].map((name) => [name, useTemplateRef<HTMLElement>(name)]))
watchPostEffect(() => {
  const section = sections.get(props.section ?? '')?.value
  section?.scrollIntoView()
  section?.focus({ preventScroll: true })
})
</script>

<template>
  <div class="settings">
    <h1>{{ t('settings.title') }}</h1>
    <Panel v-if="access.identity?.isSignedIn" :heading="t('access.signedIn', { name: access.identity.name })">
      <dl class="about">
        <dt>{{ t('access.role') }}</dt>
        <dd>{{ t(`access.roles.${access.identity.role}`) }}</dd>
        <dt>{{ t('access.clusters') }}</dt>
        <dd>{{ access.identity.clusters?.join(', ') ?? t('access.allClusters') }}</dd>
      </dl>
    </Panel>
    <HaPanel v-if="status?.ha" :status="status.ha" />
    <Panel :heading="t('settings.appearance')">
      <div class="fields">
        <div class="line">
          <span class="label">{{ t('settings.theme') }}</span
          ><Segmented
            v-model="theme"
            :label="t('settings.theme')"
            :options="THEMES.map((value) => ({ value, text: t(`settings.themes.${value}`) }))"
          />
        </div>
        <Field inline :label="t('settings.language')"
          ><Select
            v-model="language"
            :disabled="isLanguageLocked"
            class="select"
            :options="LANGUAGES.map((value) => ({ value, text: t(`settings.languages.${value}`) }))"
        /></Field>
        <DeclaredNote v-if="isLanguageLocked" />
      </div>
    </Panel>
    <Panel v-if="isAdmin" :heading="t('settings.recording')">
      <div class="fields">
        <Field inline :label="t('settings.retention')" :hint="t('settings.retentionHint')"
          ><NumberInput
            v-model="retention"
            :disabled="isDeclared('retentionDays')"
            class="number"
            :min="1"
            :max="730"
            :unit="t('settings.days')"
            time-unit="d"
        /></Field>
        <Field inline :label="t('settings.poll')" :hint="t('settings.pollHint')"
          ><NumberInput
            v-model="poll"
            :disabled="isDeclared('pollIntervalMs')"
            class="number"
            :min="200"
            :max="60000"
            :step="100"
            :unit="t('ui.units.ms')"
            time-unit="ms"
        /></Field>
        <DeclaredNote v-if="isDeclared('retentionDays') || isDeclared('pollIntervalMs')" />
      </div>
    </Panel>
    <Panel :heading="t('settings.behaviour')">
      <div class="fields">
        <Field inline :label="t('settings.notifications')" :hint="t('settings.notificationsHint')"
          ><Switch v-model="notifications" :disabled="!isAdmin"
        /></Field>
        <BrowserPermission />
        <Field v-if="isAdmin" inline :label="t('settings.resume')" :hint="t('settings.resumeHint')"
          ><Switch v-model="resume"
        /></Field>
        <Field v-if="isAdmin" inline :label="t('settings.postQuantum')" :hint="t('settings.postQuantumHint')"
          ><Switch v-model="postQuantum" :disabled="isDeclared('requirePostQuantum')"
        /></Field>
        <DeclaredNote v-if="isAdmin && isDeclared('requirePostQuantum')" />
      </div>
    </Panel>
    <div v-if="!access.identity?.isSignedIn" ref="sites" class="section" tabindex="-1"><Sites /></div>
    <div v-if="isAdmin" ref="receivers" class="section" tabindex="-1"><Receivers /></div>
    <div v-if="isAdmin" ref="functions" class="section" tabindex="-1"><FunctionsPanel /></div>
    <Tokens v-if="isAdmin" />
    <MetricsPanel v-if="isAdmin" />
    <ConfigPanel v-if="isAdmin" />
    <Panel v-if="isAdmin" :heading="t('settings.sources')">
      <div class="fields">
        <TextSetting
          v-model="updatesUrl"
          :label="t('settings.updatesUrl.label')"
          :hint="t('settings.updatesUrl.hint')"
          :rule="t('settings.updatesUrl.rule')"
          :pattern="UPDATES_URL"
        />
        <TextSetting
          v-if="!access.identity?.isSignedIn"
          v-model="nodeFile"
          :label="t('settings.nodeFile.label')"
          :hint="t('settings.nodeFile.hint')"
          :rule="t('settings.nodeFile.rule')"
          :pattern="NODE_FILE"
        />
      </div>
    </Panel>
    <Panel :heading="t('settings.about')">
      <LoadingState v-if="!status" :rows="3" />
      <dl v-else class="about">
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

<style scoped>
.settings {
  display: grid;
  gap: var(--space-4);
  max-width: 720px;
  margin: 0 auto;
  padding: var(--space-4);
}
.section {
  min-width: 0;
  outline: none;
  scroll-margin-top: var(--space-4);
}
.fields {
  display: grid;
  gap: var(--space-4);
}
.line {
  display: flex;
  flex-wrap: wrap;
  align-items: center;
  justify-content: space-between;
  gap: var(--space-2) var(--space-4);
}
.label {
  font-weight: var(--weight-medium);
}
.select {
  width: 150px;
}
.number {
  width: 150px;
}
.about {
  display: grid;
  grid-template-columns: auto minmax(0, 1fr);
  gap: var(--space-2) var(--space-4);
}
dt {
  color: var(--text-3);
}
dd {
  overflow-wrap: anywhere;
}
</style>
