<script setup lang="ts">
/** Gives the whole window its words, theme and language, and the frame around every page. */
import { computed, provide, shallowRef, watch } from 'vue'
import {
  learnRules,
  sentencesOf,
  useEngines,
  useFailure,
  useSystem,
  useTheme,
  useToasts,
  type Toast,
} from '../composables'
import { Toasts, UI_WORDS, UiRoot, type ToastMessage } from '../ui'
import { recall, recalled } from './appearance'
import { setLanguage, systemLanguage, uiWords, type AppI18n } from './i18n'
import Shell from './shell/Shell.vue'

const props = defineProps<{ nonce?: string; i18n: AppI18n }>()
const system = useSystem()
const toasts = useToasts()
const tellFailure = useFailure()
function told({ failure, ...toast }: Toast): ToastMessage {
  if (!failure) return toast
  const words = tellFailure(failure)
  return { ...toast, text: sentencesOf(words), ...(words.detail === null ? {} : { detail: words.detail }) }
}
const messages = computed(() => toasts.messages.map(told))
const words = shallowRef(uiWords(props.i18n))
provide(UI_WORDS, words)
watch(useEngines(), (engines) => learnRules(engines.flatMap(({ rules }) => rules)), { immediate: true })
useTheme(() => (system.settingsLoaded ? system.settings.theme : recalled().theme))
watch(
  () => (system.settingsLoaded ? system.settings : null),
  async (settings) => {
    if (!settings) return
    recall(settings)
    await setLanguage(props.i18n, settings.language === 'system' ? systemLanguage() : settings.language)
    words.value = uiWords(props.i18n)
  },
  { immediate: true },
)
</script>

<template>
  <UiRoot :nonce="nonce" :locale="words.locale">
    <Shell />
    <Toasts :messages="messages" @gone="toasts.remove" />
  </UiRoot>
</template>
