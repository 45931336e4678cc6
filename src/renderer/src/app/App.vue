<script setup lang="ts">
/** Root component: applies the theme and language, and renders the shell around every page. */
import { computed, watch } from 'vue'
import {
  registerRuleMessages,
  failureText,
  useEngines,
  useFailureFormatter,
  useSystem,
  useTheme,
  useToasts,
  type Toast,
} from '../composables'
import { Toasts, UiRoot, type ToastMessage } from '../ui'
import { locale } from '../ui/i18n'
import { saveAppearance, loadAppearance } from './appearance'
import { setLanguage, systemLanguage } from './i18n'
import Shell from './shell/Shell.vue'

defineProps<{ nonce?: string }>()
const system = useSystem()
const toasts = useToasts()
const formatFailure = useFailureFormatter()
function toToastMessage({ failure, ...toast }: Toast): ToastMessage {
  if (!failure) return toast
  const localized = formatFailure(failure)
  return { ...toast, text: failureText(localized), ...(localized.detail === null ? {} : { detail: localized.detail }) }
}
const messages = computed(() => toasts.messages.map(toToastMessage))
watch(useEngines(), (engines) => registerRuleMessages(engines.flatMap(({ rules }) => rules)), { immediate: true })
useTheme(() => (system.settingsLoaded ? system.settings.theme : loadAppearance().theme))
watch(
  () => (system.settingsLoaded ? system.settings : null),
  async (settings) => {
    if (!settings) return
    saveAppearance(settings)
    await setLanguage(settings.language === 'system' ? systemLanguage() : settings.language)
  },
  { immediate: true },
)
</script>

<template>
  <UiRoot :nonce="nonce" :locale="locale">
    <Shell />
    <Toasts :messages="messages" @gone="toasts.remove" />
  </UiRoot>
</template>
