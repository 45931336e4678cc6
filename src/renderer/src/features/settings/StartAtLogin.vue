<script setup lang="ts">
/** Shown only in the desktop app, where the system holds the setting. */
import { ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { desktopApi } from '../../bridge'
import { Field, Switch } from '../../ui'

const { t } = useI18n()
const isOn = ref<boolean | null>(null)

async function update(wanted?: boolean): Promise<void> {
  const result = await desktopApi()?.startAtLogin(wanted)
  if (result?.ok) isOn.value = result.value
}
void update()
</script>

<template>
  <Field v-if="isOn !== null" inline :label="t('settings.startAtLogin')" :hint="t('settings.startAtLoginHint')">
    <Switch :model-value="isOn" @update:model-value="update" />
  </Field>
</template>
