<script setup lang="ts">
/** Root component: provides the UI messages, theme and language, and renders the shell around every page. */
import { computed, provide, shallowRef, watch } from 'vue'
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
import { Toasts, UI_MESSAGES, UiRoot, type ToastMessage } from '../ui'
import { saveAppearance, loadAppearance } from './appearance'
import { setLanguage, systemLanguage, uiMessagesOf, type AppI18n } from './i18n'
import Shell from './shell/Shell.vue'

const props = defineProps<{ nonce?: string; i18n: AppI18n }>()
const system = useSystem()
const toasts = useToasts()
const formatFailure = useFailureFormatter()
function toToastMessage({ failure, ...toast }: Toast): ToastMessage {
  if (!failure) return toast
  const localized = formatFailure(failure)
  return { ...toast, text: failureText(localized), ...(localized.detail === null ? {} : { detail: localized.detail }) }
}
const messages = computed(() => toasts.messages.map(toToastMessage))
const localized = shallowRef(uiMessagesOf(props.i18n))
provide(UI_MESSAGES, localized)
watch(useEngines(), (engines) => registerRuleMessages(engines.flatMap(({ rules }) => rules)), { immediate: true })
useTheme(() => (system.settingsLoaded ? system.settings.theme : loadAppearance().theme))
watch(
  () => (system.settingsLoaded ? system.settings : null),
  async (settings) => {
    if (!settings) return
    saveAppearance(settings)
    await setLanguage(props.i18n, settings.language === 'system' ? systemLanguage() : settings.language)
    localized.value = uiMessagesOf(props.i18n)
  },
  { immediate: true },
)
</script>

<template>
  <UiRoot :nonce="nonce" :locale="localized.locale">
    <Shell />
    <Toasts :messages="messages" @gone="toasts.remove" />
  </UiRoot>
</template>
