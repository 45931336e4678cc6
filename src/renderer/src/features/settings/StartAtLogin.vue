<script setup lang="ts">
/** Shown only in the desktop app, where the system holds the setting. */
import { ref } from 'vue'
import { desktopApi } from '../../bridge'
import { Field, Switch } from '../../ui'
import { tr } from '../../ui/i18n'

const isOn = ref<boolean | null>(null)

async function update(wanted?: boolean): Promise<void> {
  const result = await desktopApi()?.startAtLogin(wanted)
  if (result?.ok) isOn.value = result.value
}
void update()
</script>

<template>
  <Field
    v-if="isOn !== null"
    inline
    :label="tr`Start at login`"
    :hint="tr`Quorate starts in the tray, and monitors without a window.`"
  >
    <Switch :model-value="isOn" @update:model-value="update" />
  </Field>
</template>
