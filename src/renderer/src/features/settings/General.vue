<script setup lang="ts">
/** The settings of the window, and what there is to know about its console. */
import { computed } from 'vue'
import { useAccess } from '../../composables'
import { Field, Panel, Segmented, Select, Switch } from '../../ui'
import BrowserPermission from '../../components/incidents/BrowserPermission.vue'
import DeclaredNote from '../../components/config/DeclaredNote.vue'
import { LANGUAGE_LABELS } from '../../composables/labels/languages'
import { ACCESS_ROLE_LABELS, THEME_LABELS } from '../../composables/labels/settings'
import { labelIn, tr } from '../../ui/i18n'
import About from './About.vue'
import StartAtLogin from './StartAtLogin.vue'
import { useSettings } from './useSettings'

const { setting, isDeclared } = useSettings()
const theme = setting('theme')
const language = setting('language')
const notifications = setting('notifications')
const resume = setting('resumeSandboxes')
const access = useAccess()
const THEMES = ['system', 'light', 'dark'] as const
const LANGUAGES = ['system', 'en', 'zh-CN'] as const
const isAdmin = computed(() => access.canAll('admin'))
/** A signed-in user's language is personal. */
const isLanguageLocked = computed(() => isDeclared('language') && !access.identity?.isSignedIn)
</script>

<template>
  <div class="q-page narrow">
    <Panel v-if="access.identity?.isSignedIn" :heading="tr`Signed in as ${access.identity.name}`">
      <dl class="q-facts">
        <dt>{{ tr`Role` }}</dt>
        <dd>{{ labelIn(ACCESS_ROLE_LABELS, access.identity.role) }}</dd>
        <dt>{{ tr`Clusters` }}</dt>
        <dd>{{ access.identity.clusters?.join(', ') ?? tr`All clusters` }}</dd>
        <template v-if="access.identity.sites.length > 0">
          <dt>{{ tr`Sites` }}</dt>
          <dd>{{ access.identity.sites.join(', ') }}</dd>
        </template>
      </dl>
    </Panel>
    <Panel :heading="tr`Appearance`">
      <div class="q-fields">
        <div class="line">
          <span class="label">{{ tr`Theme` }}</span
          ><Segmented
            v-model="theme"
            :label="tr`Theme`"
            :options="THEMES.map((value) => ({ value, text: labelIn(THEME_LABELS, value) }))"
          />
        </div>
        <Field inline :label="tr`Language`"
          ><Select
            v-model="language"
            :disabled="isLanguageLocked"
            class="select"
            :options="LANGUAGES.map((value) => ({ value, text: labelIn(LANGUAGE_LABELS, value) }))"
        /></Field>
        <DeclaredNote v-if="isLanguageLocked" />
      </div>
    </Panel>
    <Panel :heading="tr`Behaviour`">
      <div class="q-fields">
        <Field
          inline
          :label="tr`Desktop notifications`"
          :hint="tr`Notifies you when an incident needs attention, and when it is resolved.`"
          ><Switch v-model="notifications" :disabled="!isAdmin"
        /></Field>
        <BrowserPermission />
        <StartAtLogin />
        <Field
          v-if="isAdmin"
          inline
          :label="tr`Restart local clusters on launch`"
          :hint="tr`Clusters that were running when Quorate was closed start again when it launches.`"
          ><Switch v-model="resume"
        /></Field>
      </div>
    </Panel>
    <About />
  </div>
</template>

<style scoped>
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
</style>
